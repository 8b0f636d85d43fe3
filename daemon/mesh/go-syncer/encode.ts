// Turns our export into the answer for a Go syncer. It registers the native object of an entry as it is, so that object
// is a complete copy: with our stamp, our lease, and values that its registry accepts.

import {
  MicroService,
  MicroServiceInstance,
  MicroServiceSchema,
  SyncData,
  type SyncInstance,
  type SyncService,
} from '../../../proto/gen/syncer/go/v1/sync.ts';
import { maxAnswerBytes } from '../../model/go-site.ts';
import { decodeInstance, decodeService } from '../../model/record-codec.ts';
import type { ExportRecord } from '../../model/records.ts';
import { serviceKeyText, type Instance, type Service } from '../../model/service.ts';
import { stampService } from '../../model/stamp.ts';
import { endpointPartsOf } from '../../registry/codec/endpoints.ts';
import { contentTextOf } from '../../registry/codec/service-content.ts';
import { encodeInstance } from '../../registry/drivers/eureka/codec.ts';
import { identityFor, parseServiceId } from '../../registry/drivers/eureka/service-id.ts';
import { encodeRegistration } from '../../registry/drivers/eureka/wire.ts';
import { fitInstance, fitService } from '../../registry/drivers/servicecenter/codec.ts';
import { buildCopy } from '../../sync/rules/copy.ts';
import { wrap, type Format } from './dialect.ts';
import type { InheritedIds } from './inherited.ts';
import { leaseSeconds } from './limits.ts';
import { offeredId } from './offered-ids.ts';

/** The site whose export it is. */
export interface Origin {
  readonly cluster: string;
  readonly registryKind: string;
  readonly inherited: InheritedIds;
}

export interface Answer {
  /** `undefined` if it would be larger than a Go syncer accepts. */
  readonly bytes: Buffer | undefined;
  /** In bytes. Estimated if it is too large. */
  readonly size: number;
}

/** The entry of a service, and how the entries of its instances are made. */
interface ServiceEntry {
  readonly entry: SyncService;
  nativeOf(copy: Instance): Uint8Array;
}

const up = 1;
const down = 2;

/** Like a Go syncer, it lists only instances that are up, and only their services. */
export function buildAnswer(
  records: readonly ExportRecord[],
  format: Format,
  origin: Origin,
): Answer {
  const services = new Map(
    records
      .filter(({ kind }) => kind === 'service')
      .map(({ payload }) => decodeService(payload))
      .map((service) => [service.serviceId, service]),
  );
  const instances = records.filter(({ kind }) => kind === 'instance');
  const entries = new Map<Service, ServiceEntry>();
  const head: Uint8Array[] = [];
  const tail: Uint8Array[] = [];
  let size = 0;
  const add = (parts: Uint8Array[], data: Partial<SyncData>): void => {
    const part = SyncData.encode({ services: [], instances: [], ...data }).finish();
    parts.push(part);
    size += part.length;
  };
  for (const [index, record] of instances.entries()) {
    const instance = decodeInstance(record.payload);
    const service = services.get(instance.serviceId);
    if (service === undefined || instance.status !== 'UP') continue;
    let parent = entries.get(service);
    if (parent === undefined) {
      parent = (format.plugin === 'eureka' ? forEureka : forServiceCenter)(service, format, origin);
      entries.set(service, parent);
      add(head, { services: [parent.entry] });
    }
    const { entry } = parent;
    // Not `serviceKeyText`, which escapes bars. If an id changes, Go syncers replace the copy.
    const { domain, project, environment, app, name, version } = service;
    const key = [domain, project, environment, app, name, version].join('|');
    const content = [origin.cluster, record.hash, key, format.plugin];
    const copy = buildCopy(instance, {
      cluster: origin.cluster,
      endpoints: [],
      leaseSeconds,
      quarantined: false,
      epoch: 0,
      localServiceId: entry.serviceId,
      copyId: origin.inherited(record, service) ?? offeredId(instance.instanceId, content),
    });
    const expansions = wrap(parent.nativeOf(copy), [], format.dialect);
    add(tail, { instances: [{ ...commonFields(copy), pluginName: format.plugin, expansions }] });
    if (size > maxAnswerBytes) {
      return { bytes: undefined, size: Math.round((size * instances.length) / (index + 1)) };
    }
  }
  return { bytes: Buffer.concat([...head, ...tail]), size };
}

/** A Go syncer with the other plugin makes its copy from these. */
function commonFields(copy: Instance): Omit<SyncInstance, 'pluginName' | 'expansions'> {
  const { instanceId, serviceId, hostName, version } = copy;
  const endpoints = copy.endpoints.map((endpoint) =>
    endpoint.replace(/^rest:/, endpointPartsOf(endpoint)?.secure === true ? 'https:' : 'http:'),
  );
  return {
    instanceId,
    serviceId,
    hostName,
    version,
    endpoints,
    status: up,
    healthCheck: undefined,
  };
}

function commonServiceFields(service: Service): Omit<SyncService, 'pluginName' | 'expansions'> {
  const { serviceId, app, name, version, environment, domain, project } = service;
  const status = service.status === 'DOWN' ? down : up;
  const domainProject = `${domain}/${project}`;
  return { serviceId, app, name, version, environment, status, domainProject };
}

function forServiceCenter(exported: Service, { dialect }: Format, origin: Origin): ServiceEntry {
  const named = origin.registryKind === 'eureka' ? asGoSyncerNames(exported) : exported;
  const service = fitService({
    ...named,
    properties: stampService(named.properties, origin.cluster),
  });
  const object = MicroService.fromPartial({
    ...service,
    appId: service.app,
    serviceName: service.name,
    schemas: service.schemas.map(({ id }) => id),
    paths: [...service.paths],
  });
  const schemas = service.schemas.flatMap(({ id: schemaId, summary, text: schema }) =>
    schema === undefined ? [] : [MicroServiceSchema.encode({ schemaId, summary, schema }).finish()],
  );
  const expansions = wrap(MicroService.encode(object).finish(), schemas, dialect);
  return {
    entry: { ...commonServiceFields(service), pluginName: 'servicecenter', expansions },
    nativeOf(copy) {
      const fitted = fitInstance(copy);
      return MicroServiceInstance.encode({ ...fitted, endpoints: [...fitted.endpoints] }).finish();
    },
  };
}

/** Consumers at a Go site ask for a Eureka's application by the name that a Go syncer gives it, unless a rule renames it. */
function asGoSyncerNames(service: Service): Service {
  const identity = parseServiceId(service.serviceId);
  const isRenamed =
    identity === undefined || serviceKeyText(identity.key) !== serviceKeyText(service);
  if (isRenamed || service.app !== 'default') return service;
  return { ...service, app: 'eureka', name: identity.app.toLowerCase(), version: '0.0.1' };
}

function forEureka(service: Service, _format: Format, { cluster }: Origin): ServiceEntry {
  const identity = identityFor(service, service.serviceId);
  const content = contentTextOf({ from: cluster, service });
  return {
    // The name is the application in the URL of a registration.
    entry: {
      ...commonServiceFields(service),
      name: identity.app,
      pluginName: 'eureka',
      expansions: [],
    },
    nativeOf(copy) {
      // With the lowest `lastDirty`, a syncer of ours may write this copy later.
      const registration = encodeInstance(copy, identity, content, 1);
      const { instance } = JSON.parse(encodeRegistration(registration)) as { instance: object };
      // The Go syncer reads only a number here.
      const countryId = Number(registration.countryId) || undefined;
      return Buffer.from(JSON.stringify({ ...instance, countryId }));
    },
  };
}
