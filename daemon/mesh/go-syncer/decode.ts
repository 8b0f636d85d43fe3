// Turns the answer of a Go syncer into the records that our own driver would export from the same registry. So no copy
// is written again when that Go syncer is replaced.

import {
  MicroService,
  MicroServiceInstance,
  MicroServiceSchema,
  type SyncData,
  type SyncInstance,
  type SyncService,
} from '../../../proto/gen/syncer/go/v1/sync.ts';
import { encodeInstance, encodeService } from '../../model/record-codec.ts';
import { instanceRecordKey, serviceRecordKey, type ExportRecord } from '../../model/records.ts';
import type { Instance, Schema, Service } from '../../model/service.ts';
import { readInstanceStamp, withoutStamp } from '../../model/stamp.ts';
import { contentKeys } from '../../registry/codec/metadata-keys.ts';
import { toolOf } from '../../registry/codec/other-tools.ts';
import { serviceFrom } from '../../registry/codec/service-content.ts';
import * as eureka from '../../registry/drivers/eureka/codec.ts';
import { decodeSingle } from '../../registry/drivers/eureka/wire.ts';
import { restoreService } from '../../registry/drivers/servicecenter/codec.ts';
import { isAddressable } from '../../registry/drivers/servicecenter/service-id.ts';
import * as serviceCenter from '../../registry/drivers/servicecenter/wire.ts';
import { hash52 } from '../../support/hash.ts';
import { formatOf, unwrap, type Dialect } from './dialect.ts';
import { isOfferedId } from './offered-ids.ts';

export type Content = Pick<ExportRecord, 'kind' | 'key' | 'hash' | 'payload'>;

export interface Native {
  /** Its id in the answer. */
  readonly id: string;
  readonly service: Service;
  readonly instance: Instance;
}

/**
 * Returns the instances that applications have registered. Throws if one cannot be read, because an answer without it
 * would remove its copy.
 */
export function nativesIn(data: SyncData): readonly Native[] {
  const dialect = formatOf(data)?.dialect ?? '1.4';
  const listed = new Map(data.services.map((service) => [service.serviceId, service]));
  const services = new Map<string, Service>();
  const serviceOf = (entry: SyncService): Service => {
    const service = services.get(entry.serviceId) ?? serviceCenterService(entry, dialect);
    services.set(entry.serviceId, service);
    return service;
  };
  return data.instances.flatMap((entry): readonly Native[] => {
    const parent = listed.get(entry.serviceId);
    // A Go syncer deletes a service from its store before the instances.
    if (parent === undefined) return [];
    const object = nativeObject(entry, dialect);
    const found =
      entry.pluginName === 'eureka'
        ? eurekaNative(object)
        : { service: serviceOf(parent), instance: serviceCenterInstance(object) };
    return found !== undefined && crosses(found) ? [{ id: entry.instanceId, ...found }] : [];
  });
}

/** Returns the records of these instances and their services, by key. */
export function recordsOf(natives: readonly Native[]): ReadonlyMap<string, Content> {
  const records = new Map<string, Content>();
  const put = (kind: Content['kind'], key: string, payload: Uint8Array): void =>
    void records.set(key, { kind, key, payload, hash: hash52(payload) });
  for (const { service, instance } of natives) {
    const key = serviceRecordKey(service);
    if (!records.has(key)) put('service', key, encodeService(service));
    put('instance', instanceRecordKey(instance), encodeInstance(instance));
  }
  return records;
}

function nativeObject(entry: SyncInstance | SyncService, dialect: Dialect): Buffer {
  const { object } = unwrap(entry.expansions, dialect);
  if (object === undefined) throw new Error(`an entry of '${entry.serviceId}' has no content`);
  return object;
}

/** A Go syncer that has lost the mapping of a copy exports that copy. */
function crosses({ service, instance }: Omit<Native, 'id'>): boolean {
  const { properties } = instance;
  const isCopy =
    readInstanceStamp(properties) !== undefined || isOfferedId(properties.instanceId ?? '');
  const isRegistry = service.name === 'SERVICECENTER' && service.app === 'default';
  return !isCopy && !isRegistry && isAddressable(service.serviceId);
}

function eurekaNative(object: Buffer): Omit<Native, 'id'> | undefined {
  const raw = decodeSingle({ instance: JSON.parse(object.toString()) as unknown });
  if (toolOf(raw.metadata) !== undefined) return undefined;
  const identity = eureka.identityIn(raw);
  const instance = eureka.decodeInstance(raw, identity);
  const content = raw.metadata[contentKeys.service];
  return { instance, service: serviceFrom(identity.key, instance.serviceId, content, undefined) };
}

function serviceCenterInstance(object: Buffer): Instance {
  return serviceCenter.decodeInstance(MicroServiceInstance.decode(object));
}

function serviceCenterService(entry: SyncService, dialect: Dialect): Service {
  const [domain = '', project = ''] = entry.domainProject.split('/');
  const message = MicroService.decode(nativeObject(entry, dialect));
  const { schemaIds, ...fields } = serviceCenter.decodeService(message, { domain, project });
  const texts = unwrap(entry.expansions, dialect).schemas.map((bytes) =>
    MicroServiceSchema.decode(bytes),
  );
  const schemas = schemaIds.map((id) => schemaOf(id, texts));
  const service = restoreService({ ...fields, tags: {}, schemas });
  return { ...service, properties: withoutStamp(service.properties) };
}

/** A Go syncer adds the schemas of all services that use this id. If they differ, the right one is unknown. */
function schemaOf(id: string, all: readonly MicroServiceSchema[]): Schema {
  const [first, ...others] = all.filter(({ schemaId }) => schemaId === id);
  if (first === undefined || others.some(({ schema }) => schema !== first.schema)) {
    return { id, summary: '', text: undefined };
  }
  return { id, summary: first.summary, text: first.schema === '' ? undefined : first.schema };
}
