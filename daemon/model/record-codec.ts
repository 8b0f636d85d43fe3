// Encodes and decodes the content of records (proto/syncer/replication/v1/replication.proto). Equal content
// gives equal bytes: maps are written sorted by key.

import { BinaryReader } from '@bufbuild/protobuf/wire';
import {
  Instance as InstanceMessage,
  Service as ServiceMessage,
  type Pair,
} from '../../proto/gen/syncer/replication/v1/replication.ts';
import { sharedText, textWithin, unpackBytes } from '../support/compact-strings.ts';
import type { HealthCheck, Instance, InstanceStatus, Service, StringMap } from './service.ts';
import { uncopiedKey, withoutUncopied } from './stamp.ts';
import { setPair } from './string-map.ts';

/** Thrown for an invalid payload; `message` names the field and its value. */
export class RecordError extends Error {
  override readonly name = 'RecordError';
}

const statuses: readonly InstanceStatus[] = ['UP', 'DOWN', 'STARTING', 'OUTOFSERVICE', 'TESTING'];

/** Returns the bytes of a service. */
export function encodeService(service: Service): Uint8Array {
  return ServiceMessage.encode(
    ServiceMessage.fromPartial({
      ...service,
      framework: service.framework,
      properties: pairs(withoutUncopied(service.properties)),
      notCopied: service.properties[uncopiedKey],
      accessList: service.accessList && {
        ...service.accessList,
        rules: [...service.accessList.rules],
      },
      tags: pairs(service.tags),
      schemas: [...service.schemas],
      paths: service.paths.map(({ path, property }) => ({ path, property: pairs(property) })),
    }),
  ).finish();
}

/** Returns the service in `payload`; throws `RecordError`. */
export function decodeService(payload: Uint8Array): Service {
  const { notCopied, accessList, ...message } = parse('service', () =>
    ServiceMessage.decode(payload),
  );
  if (message.serviceId === '' || message.name === '') {
    throw new RecordError(`service record without ${message.serviceId === '' ? 'id' : 'name'}`);
  }
  return {
    ...message,
    properties: properties(message.properties, notCopied),
    tags: map(message.tags),
    schemas: message.schemas.map(({ id, summary, text }) => ({ id, summary, text })),
    paths: message.paths.map(({ path, property }) => ({ path, property: map(property) })),
    framework: message.framework,
    ...(accessList && { accessList }),
  };
}

/** Returns the bytes of an instance. */
export function encodeInstance(instance: Instance): Uint8Array {
  const { serviceId, instanceId, endpoints, hostName, status, version } = instance;
  // Without `fromPartial`, because its copy would take as long as the encoding.
  return InstanceMessage.encode({
    serviceId,
    instanceId,
    hostName,
    status,
    version,
    endpoints: endpoints as string[],
    properties: pairs(withoutUncopied(instance.properties)),
    notCopied: instance.properties[uncopiedKey],
    healthCheck: instance.healthCheck,
    dataCenterInfo: instance.dataCenterInfo,
  }).finish();
}

/**
 * Returns the instance in `payload`; throws `RecordError`. If that is a text of `packBytes`, the long texts of the
 * instance refer to it, and take no memory of their own.
 */
export function decodeInstance(payload: Uint8Array | string): Instance {
  const input = typeof payload === 'string' ? new PackedReader(payload) : payload;
  const message = parse('instance', () => InstanceMessage.decode(input));
  if (message.serviceId === '' || message.instanceId === '') {
    throw new RecordError(
      `instance record without ${message.serviceId === '' ? 'service id' : 'instance id'}`,
    );
  }
  return {
    serviceId: sharedText(message.serviceId),
    instanceId: message.instanceId,
    endpoints: message.endpoints,
    hostName: message.hostName,
    status: instanceStatus(message.status),
    properties: properties(message.properties, message.notCopied),
    healthCheck: message.healthCheck === undefined ? undefined : healthCheck(message.healthCheck),
    dataCenterInfo: message.dataCenterInfo,
    version: sharedText(message.version),
  };
}

/** Reads a text of `packBytes`, and takes the texts of the fields out of that. */
class PackedReader extends BinaryReader {
  readonly #packed: string;
  readonly #bytes: Buffer;

  constructor(packed: string, bytes = unpackBytes(packed)) {
    super(bytes);
    this.#packed = packed;
    this.#bytes = bytes;
  }

  override string(): string {
    const length = this.uint32();
    this.pos += length;
    if (this.pos > this.len) throw new RangeError('a text ends after the record');
    return textWithin(this.#packed, this.#bytes, this.pos - length, this.pos);
  }
}

function instanceStatus(text: string): InstanceStatus {
  const status = statuses.find((each) => each === text);
  if (status === undefined) throw new RecordError(`instance record with status '${text}'`);
  return status;
}

function healthCheck(message: Omit<HealthCheck, 'mode'> & { mode: string }): HealthCheck {
  const { mode } = message;
  if (mode !== 'push' && mode !== 'pull') {
    throw new RecordError(`instance record with health check mode '${mode}'`);
  }
  return { ...message, mode };
}

function parse<T>(kind: string, decode: () => T): T {
  try {
    return decode();
  } catch (cause) {
    throw new RecordError(`${kind} record that is not protobuf`, { cause });
  }
}

function pairs(values: StringMap): Pair[] {
  return Object.keys(values)
    .sort()
    .map((key) => ({ key, value: values[key] ?? '' }));
}

function properties(list: readonly Pair[], notCopied: string | undefined): StringMap {
  return map(notCopied === undefined ? list : [...list, { key: uncopiedKey, value: notCopied }]);
}

function map(list: readonly Pair[]): StringMap {
  const values = {};
  for (const { key, value } of list) setPair(values, key, sharedText(value));
  return values;
}
