// Converts the content of a service to a text that each of its copies carries, for registries that cannot store it
// elsewhere. The text is short, because every client reads it with each instance.

import * as z from 'zod';
import type { Service, ServiceKey, StringMap } from '../../model/service.ts';
import { readServiceStamp, stampService, withoutStamp } from '../../model/stamp.ts';

/** The current or desired content of one of our services. */
export interface ServiceContent {
  /** The site that it was made from; `undefined`: it carries no stamp. */
  readonly from: string | undefined;
  /** Without the stamp. */
  readonly service: Service;
}

/**
 * Longest text, in bytes. What does not fit is left out in this order: schema texts, schemas and
 * paths, everything but the origin.
 */
const maxContentBytes = 2_048;

const map = z.record(z.string(), z.string());
const shape = z.object({
  from: z.string().optional(),
  alias: z.string().prefault(''),
  description: z.string().prefault(''),
  level: z.string().prefault('BACK'),
  status: z.string().prefault('UP'),
  registerBy: z.string().prefault(''),
  framework: z.object({ name: z.string(), version: z.string() }).optional(),
  properties: map.prefault({}),
  tags: map.prefault({}),
  schemas: z
    .array(z.object({ id: z.string(), summary: z.string(), text: z.string().optional() }))
    .prefault([]),
  paths: z.array(z.object({ path: z.string(), property: map })).prefault([]),
});
type Content = z.output<typeof shape>;
const defaultContent: Content = shape.parse({});

/** Each copy of a service asks for the same content. */
const fullTexts = new WeakMap<ServiceContent, string>();

/** Returns the text that copies of the service carry; `maxBytes` is for registries with less room. */
export function contentTextOf(content: ServiceContent, maxBytes = maxContentBytes): string {
  const fullText = fullTexts.get(content) ?? serialize(contentOf(content));
  if (Buffer.byteLength(fullText) <= maxBytes) {
    fullTexts.set(content, fullText);
    return fullText;
  }
  const full = contentOf(content);
  const { from } = full;
  const withoutTexts = full.schemas.map(({ id, summary }) => ({ id, summary }));
  const candidates: readonly Content[] = [
    { ...full, schemas: withoutTexts },
    { ...full, schemas: [], paths: [] },
  ];
  for (const each of candidates) {
    const text = serialize(each);
    if (Buffer.byteLength(text) <= maxBytes) return text;
  }
  return serialize({ ...defaultContent, from });
}

/**
 * Returns the service with this key and id, and the content in `text`, which is from one of its instances. `origin` is
 * the site that this instance was copied from. Without it the service is native, whatever the text contains.
 */
export function serviceFrom(
  key: ServiceKey,
  serviceId: string,
  text: string | undefined,
  origin: string | undefined,
): Service {
  const { from: stated, properties, framework, schemas, ...rest } = parse(text);
  const from = origin === undefined ? undefined : (stated ?? origin);
  return {
    ...key,
    serviceId,
    ...rest,
    framework,
    properties: from === undefined ? properties : stampService(properties, from),
    schemas: schemas.map(({ id, summary, text: schema }) => ({ id, summary, text: schema })),
  };
}

/** Separates the content of a cached service from its stamp. */
export function contentIn(service: Service): ServiceContent {
  return {
    from: readServiceStamp(service.properties),
    service: { ...service, properties: withoutStamp(service.properties) },
  };
}

function contentOf({ from, service }: ServiceContent): Content {
  const { alias, description, level, status, registerBy, framework, properties, tags } = service;
  return {
    from,
    alias,
    description,
    level,
    status,
    registerBy,
    framework,
    properties: { ...properties },
    tags: { ...tags },
    schemas: service.schemas.map(({ id, summary, text }) =>
      text === undefined ? { id, summary } : { id, summary, text },
    ),
    paths: service.paths.map(({ path, property }) => ({ path, property: { ...property } })),
  };
}

/** Leaves out defaults, and sorts the keys of maps, so that equal content gives equal texts. */
function serialize(content: Content): string {
  const defaults: Readonly<Record<string, unknown>> = defaultContent;
  const entries = Object.entries(content).filter(
    ([key, value]) =>
      value !== undefined && JSON.stringify(value) !== JSON.stringify(defaults[key]),
  );
  return json(Object.fromEntries(entries));
}

function json(value: unknown): string {
  return JSON.stringify(value, (_key, each: unknown) =>
    typeof each === 'object' && each !== null && !Array.isArray(each)
      ? Object.fromEntries(Object.entries(each as StringMap).sort(([a], [b]) => (a < b ? -1 : 1)))
      : each,
  );
}

function parse(text: string | undefined): Content {
  if (text === undefined) return defaultContent;
  try {
    const read = shape.safeParse(JSON.parse(text));
    return read.success ? read.data : defaultContent;
  } catch {
    // Written by somebody else: the service has no content that we can read.
    return defaultContent;
  }
}
