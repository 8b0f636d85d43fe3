// Schemas for request bodies. Like the JSON reader of a real server, they drop unknown fields, treat
// null as missing and reject wrong types.

import * as z from 'zod';
import { invalid } from './errors.ts';

const text = z.string().nullish();
const integer = z.int().nullish();
const strings = z.array(z.string()).nullish();
const stringMap = z.record(z.string(), z.string()).nullish();

/** Older clients write the fields as `Path` and `Property` (§4). */
const path = z.preprocess(
  (value) => {
    if (typeof value !== 'object' || value === null) return value;
    const { Path, Property, ...rest } = value as Record<string, unknown>;
    return { path: Path, property: Property, ...rest };
  },
  z.object({ path: text, property: stringMap }),
);

const service = z.object({
  serviceId: text,
  appId: text,
  serviceName: text,
  version: text,
  description: text,
  level: text,
  schemas: strings,
  paths: z.array(path).nullish(),
  status: text,
  properties: stringMap,
  alias: text,
  environment: text,
  registerBy: text,
  framework: z.object({ name: text, version: text }).nullish(),
});
export type ServiceBody = z.infer<typeof service>;

const instance = z.object({
  instanceId: text,
  endpoints: strings,
  hostName: text,
  status: text,
  properties: stringMap,
  healthCheck: z
    .object({ mode: text, port: integer, interval: integer, times: integer, url: text })
    .nullish(),
  dataCenterInfo: z.object({ name: text, region: text, availableZone: text }).nullish(),
});
export type InstanceBody = z.infer<typeof instance>;

const schema = z.object({ schemaId: text, summary: text, schema: text });
export type SchemaBody = z.infer<typeof schema>;

const key = z.object({ environment: text, appId: text, serviceName: text, version: text });
export type KeyBody = z.infer<typeof key>;

const pair = z.object({ serviceId: text, instanceId: text });

export const createServiceBody = z.object({
  service: service.nullish(),
  tags: stringMap,
  instances: z.array(instance).nullish(),
});
export const deleteServicesBody = z.object({ serviceIds: strings, force: z.boolean().nullish() });
export const propertiesBody = z.object({ properties: stringMap });
export const tagsBody = z.object({ tags: stringMap });
export const schemaBody = schema;
export const schemasBody = z.object({ schemas: z.array(schema).nullish() });
export const registerInstanceBody = z.object({ instance: instance.nullish() });
export const heartbeatsBody = z.object({ instances: z.array(pair).nullish() });
export const batchFindBody = z.object({
  services: z.array(z.object({ service: key.nullish(), rev: text })).nullish(),
  instances: z.array(z.object({ instance: pair.nullish(), rev: text })).nullish(),
});
export type BatchFindBody = z.infer<typeof batchFindBody>;
export const dependenciesBody = z.object({
  dependencies: z
    .array(z.object({ consumer: key.nullish(), providers: z.array(key).nullish() }))
    .nullish(),
});
export type DependencyBody = NonNullable<z.infer<typeof dependenciesBody>['dependencies']>[number];

/** Returns the parsed body. Throws 400001 with `detail`, or with the parser's message if there is none. */
export function readBody<T extends z.ZodType>(body: string, shape: T, detail?: string): z.infer<T> {
  let value: unknown;
  try {
    value = JSON.parse(body);
  } catch (error) {
    // The message of Go's JSON reader for an empty body.
    const message = body === '' ? 'unexpected end of JSON input' : (error as Error).message;
    throw invalid(detail ?? message);
  }
  const read = shape.safeParse(value ?? {});
  if (!read.success) throw invalid(detail ?? z.prettifyError(read.error).slice(0, 500));
  return read.data;
}
