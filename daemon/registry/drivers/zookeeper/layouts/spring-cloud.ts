// Spring Cloud Zookeeper: `/services/<name>/<id>`.

import * as z from 'zod';
import type { Instance, InstanceStatus } from '../../../../model/service.ts';
import { announcedEndpoints } from '../../../codec/announced-protocol.ts';
import { dialOf, endpointAt } from '../../../codec/endpoints.ts';
import { defaultKey, versionFrom } from '../../../codec/service-ids.ts';
import { uncopiedProperty } from '../../../codec/uncopied-fields.ts';
import { writeCurator, type CuratorInstance } from './curator.ts';
import { nativeFrom, type Native } from './native.ts';

export const springClass = 'org.springframework.cloud.zookeeper.discovery.ZookeeperInstance';

const statusKey = 'instance_status';
const metadataOf = z.record(z.string(), z.coerce.string()).catch({});

/** Returns `undefined` without an address or a port. */
export function readSpring(from: CuratorInstance): Native | undefined {
  const { [statusKey]: status = 'UP', ...properties } = metadataOf.parse(from.payload?.metadata);
  // If there is an `sslPort`, consumers use only that one (ZookeeperServiceInstance.java).
  const port = from.sslPort ?? from.port;
  if (!from.address || !port) return undefined;
  const secure = typeof from.sslPort === 'number';
  // With `spring.cloud.zookeeper.prefix`, the name begins with a slash, which consumers can omit.
  const name = from.name.replace(/^\/+/, '');
  const uri = from.uriSpec?.parts.map(({ value }) => value).join('');
  // Clients that use Curator directly read these.
  const uncopied = uncopiedProperty({
    port: (from.port ?? port) !== port,
    uriSpec: uri !== undefined && uri !== 'scheme://address:port',
    enabled: from.enabled === false,
  });
  return nativeFrom({
    key: { ...defaultKey, name, version: versionFrom(properties.version) },
    sinceMs: from.registrationTimeUTC ?? 0,
    service: {},
    instance: {
      instanceId: from.id,
      endpoints: announcedEndpoints({
        endpoints: [endpointAt({ host: from.address, port, secure })],
        properties,
      }),
      hostName: from.address,
      status: statusFrom(status),
      properties: { ...properties, ...uncopied },
      healthCheck: undefined,
      dataCenterInfo: undefined,
    },
  });
}

/** Returns the node's data, or `undefined` if there is no endpoint to call. */
export function writeSpring(copy: Instance, name: string, id: string): string | undefined {
  const dial = dialOf(copy.endpoints);
  if (dial === undefined) return undefined;
  const { host: address, port, secure } = dial;
  const metadata = { ...copy.properties, [statusKey]: statusNames[copy.status] };
  return writeCurator({
    name,
    id,
    address,
    port,
    sslPort: secure ? port : null,
    payload: { '@class': springClass, id: name, name, metadata },
    uriSpec: {
      parts: [
        { value: 'scheme', variable: true },
        { value: '://', variable: false },
        { value: 'address', variable: true },
        { value: ':', variable: false },
        { value: 'port', variable: true },
      ],
    },
  });
}

/** Spring Cloud has UP and OUT_OF_SERVICE. Any other text means that the instance is not UP. */
const statusNames: Readonly<Record<InstanceStatus, string>> = {
  UP: 'UP',
  DOWN: 'DOWN',
  STARTING: 'STARTING',
  TESTING: 'TESTING',
  OUTOFSERVICE: 'OUT_OF_SERVICE',
};

function statusFrom(text: string): InstanceStatus {
  // Consumers call an instance without a status.
  const upper = text.trim().toUpperCase() || 'UP';
  const found = Object.entries(statusNames).find(([, word]) => word === upper);
  return found === undefined ? 'DOWN' : (found[0] as InstanceStatus);
}
