// java-chassis 3: `/servicecomb/registry/<environment>/<application>/<service>/<id>`.

import * as z from 'zod';
import type { Instance, InstanceStatus, Service, ServiceKey } from '../../../../model/service.ts';
import { fitVersion } from '../../../codec/fit-version.ts';
import { defaultKey, versionFrom } from '../../../codec/service-ids.ts';
import { writeCurator, type CuratorInstance } from './curator.ts';
import { nativeFrom, type Native } from './native.ts';

export const chassisClass = 'org.apache.servicecomb.registry.zookeeper.ZookeeperInstance';

/** java-chassis stores this for an application without an environment. */
const noEnvironment = 'production';
/** In bytes. Longer contracts are omitted, because a Java client cannot read a node above 1 MB. */
const maxSchemaBytes = 512 * 1_024;

const text = z.string().nullish();
const texts = z.record(z.string(), z.coerce.string()).nullish();
const payloadOf = z.object({
  environment: text,
  application: text,
  serviceName: text,
  version: text,
  alias: text,
  description: text,
  dataCenterInfo: z.object({ name: text, region: text, availableZone: text }).nullish(),
  endpoints: z.array(z.string()).nullish(),
  schemas: texts,
  properties: texts,
  status: text,
});

/** Returns `undefined` if the payload has another format. */
export function readChassis(from: CuratorInstance): Native | undefined {
  const read = payloadOf.safeParse(from.payload);
  if (!read.success) return undefined;
  const { environment, application, serviceName, version, status, endpoints, ...payload } =
    read.data;
  const dataCenter = payload.dataCenterInfo;
  const schemas = Object.entries(payload.schemas ?? {}).sort(([one], [other]) =>
    one < other ? -1 : 1,
  );
  return nativeFrom({
    key: {
      ...defaultKey,
      environment: environment === noEnvironment ? '' : (environment ?? ''),
      app: application ?? defaultKey.app,
      name: serviceName ?? from.name,
      version: versionFrom(version ?? undefined),
    },
    sinceMs: from.registrationTimeUTC ?? 0,
    service: {
      alias: payload.alias ?? '',
      description: payload.description ?? '',
      schemas: schemas.map(([id, contract]) => ({ id, summary: '', text: contract })),
    },
    instance: {
      instanceId: from.id,
      endpoints: endpoints ?? [],
      hostName: from.address ?? '',
      status: statusFrom(status),
      properties: payload.properties ?? {},
      healthCheck: undefined,
      dataCenterInfo:
        dataCenter == null
          ? undefined
          : {
              name: dataCenter.name ?? '',
              region: dataCenter.region ?? '',
              availableZone: dataCenter.availableZone ?? '',
            },
    },
  });
}

/** Returns the folders of a service. */
export function chassisFolder({ environment, app, name }: ServiceKey): readonly string[] {
  return [environment || noEnvironment, app, name];
}

/** Whether the contracts of a service are too long for the nodes of its copies. */
export function omitsContracts({ schemas }: Service): boolean {
  return (
    schemas.reduce((sum, each) => sum + Buffer.byteLength(each.text ?? ''), 0) > maxSchemaBytes
  );
}

/** Returns the node's data. */
export function writeChassis(copy: Instance, service: Service, id: string): string {
  const { name, app, version, alias, description } = service;
  const contracts = service.schemas.flatMap(({ id: schema, text: contract }) =>
    contract === undefined ? [] : [[schema, contract] as const],
  );
  return writeCurator({
    name,
    id,
    address: copy.hostName || '0.0.0.0',
    port: null,
    sslPort: null,
    uriSpec: null,
    payload: {
      '@class': chassisClass,
      serviceId: null,
      instanceId: id,
      environment: service.environment || noEnvironment,
      application: app,
      serviceName: name,
      alias: alias || null,
      // Consumers compare the versions of all instances, and fail for those of applications, too, if
      // one is no version for them.
      version: fitVersion(version),
      description: description || null,
      dataCenterInfo: copy.dataCenterInfo ?? null,
      endpoints: copy.endpoints,
      schemas: omitsContracts(service) ? {} : Object.fromEntries(contracts),
      properties: copy.properties,
      // java-chassis has no OUTOFSERVICE, and could not read the node.
      status: copy.status === 'OUTOFSERVICE' ? 'DOWN' : copy.status,
    },
  });
}

function statusFrom(status: string | null | undefined): InstanceStatus {
  switch (status) {
    case 'UP':
    case 'STARTING':
    case 'TESTING':
      return status;
    case null:
    case undefined:
      return 'UP';
    default:
      return 'DOWN';
  }
}
