// Reads the contents of a ServiceCenter, bypassing its caches. It shares no code with the
// product, because it would then share the mistakes of the driver.

import { commonContent, sortedJson } from './common-words.ts';
import { httpCall } from './http-call.ts';

export { sortedJson } from './common-words.ts';

export interface FoundInstance {
  readonly serviceId: string;
  readonly instanceId: string;
  readonly endpoints: readonly string[];
  readonly hostName: string;
  readonly status: string;
  readonly properties: Readonly<Record<string, string>>;
  readonly healthCheck: Readonly<Record<string, unknown>>;
  readonly dataCenterInfo: Readonly<Record<string, string>> | undefined;
  /** Changes with every write except renewals. Some registries have none. */
  readonly revision?: string;
}

export interface FoundService {
  readonly serviceId: string;
  /** environment|app|name|version */
  readonly key: string;
  /**
   * Everything that an application can say about the service, as JSON with sorted keys. `undefined` if the
   * registry does not store services.
   */
  readonly content: string | undefined;
  /** The part that every kind of registry can express (`commonContent`). */
  readonly common: string;
  readonly properties: Readonly<Record<string, string>>;
}

export interface RegistryContent {
  readonly services: ReadonlyMap<string, FoundService>;
  readonly instances: readonly FoundInstance[];
  readonly isConsul?: boolean;
}

type Json = Record<string, any>;

/** ServiceCenter's code for a service that does not exist. */
const unknownService = '"errorCode":"400012"';

/** Thrown if the registry does not answer as expected. `status` is 0 if it does not answer at all. */
export class RegistryReadError extends Error {
  override readonly name = 'RegistryReadError';
  readonly status: number;
  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/**
 * Reads all instances of a domain and project, and all services with schemas and tags. `instancesAlone` reads no
 * services, which takes only a third of the requests.
 */
export async function readRegistry(
  url: string,
  scope: {
    readonly domain?: string;
    readonly project?: string;
    readonly instancesAlone?: boolean;
    /** Reads only the services whose names begin with this. */
    readonly prefix?: string;
  } = {},
): Promise<RegistryContent> {
  const base = `${url}/v4/${scope.project ?? 'default'}/registry`;
  const headers = { 'x-domain-name': scope.domain ?? 'default' };
  const get = (path: string): Promise<Json> => getJson(`${base}${path}`, headers);
  const listed: Json[] = (await get('/microservices?noCache=1')).services ?? [];
  const services = new Map<string, FoundService>();
  const instances: FoundInstance[] = [];
  const readService = async (service: Json): Promise<void> => {
    const id: string = service.serviceId;
    if (service.serviceName === 'SERVICECENTER') return;
    if (!String(service.serviceName).startsWith(scope.prefix ?? '')) return;
    const reading = get(`/microservices/${id}/instances?noCache=1`);
    if (scope.instancesAlone === true) {
      for (const instance of (await reading).instances ?? [])
        instances.push(foundInstance(instance));
      return;
    }
    const [found, schemas, tags] = await Promise.all([
      reading,
      get(`/microservices/${id}/schemas?withSchema=1&noCache=1`),
      get(`/microservices/${id}/tags?noCache=1`),
    ]);
    services.set(id, foundService(service, schemas, tags));
    for (const instance of found.instances ?? []) instances.push(foundInstance(instance));
  };
  for (let at = 0; at < listed.length; at += 16) {
    await Promise.all(
      listed.slice(at, at + 16).map((service) =>
        readService(service).catch((error: unknown) => {
          // It was removed after the list was read.
          if (!(error instanceof RegistryReadError && error.message.includes(unknownService)))
            throw error;
        }),
      ),
    );
  }
  return { services, instances };
}

function foundService(service: Json, schemas: Json, tags: Json): FoundService {
  const { serviceId, timestamp, modTimestamp, properties, ...rest } = service;
  const texts = (schemas.schemas ?? []).map((one: Json) => ({
    id: one.schemaId,
    summary: one.summary ?? '',
    text: one.schema ?? '',
  }));
  return {
    serviceId,
    key: [service.environment ?? '', service.appId, service.serviceName, service.version].join('|'),
    content: sortedJson({
      ...rest,
      schemas: (schemas.schemas ?? []).map((one: Json) => [
        one.schemaId,
        one.summary ?? '',
        one.schema ?? '',
      ]),
      tags: tags.tags ?? {},
    }),
    common: commonContent({ ...rest, tags: tags.tags ?? {}, schemas: texts }),
    properties: properties ?? {},
  };
}

function foundInstance(instance: Json): FoundInstance {
  return {
    serviceId: instance.serviceId,
    instanceId: instance.instanceId,
    endpoints: instance.endpoints ?? [],
    hostName: instance.hostName ?? '',
    status: instance.status ?? '',
    properties: instance.properties ?? {},
    healthCheck: instance.healthCheck ?? {},
    dataCenterInfo: instance.dataCenterInfo,
    revision: String(instance.modTimestamp),
  };
}

/** Returns the JSON of an answer. Throws a `RegistryReadError` if the status is not 200. */
export async function getJson(
  url: string,
  headers: Readonly<Record<string, string>>,
): Promise<Json> {
  let status: number;
  let text: string;
  try {
    ({ status, text } = await httpCall('GET', url, { headers }));
  } catch (error) {
    throw new RegistryReadError(0, `${url}: ${String(error)}`);
  }
  if (status !== 200)
    throw new RegistryReadError(status, `${url}: ${status} ${text.slice(0, 200)}`);
  return text === '' ? {} : (JSON.parse(text) as Json);
}
