// The syncer's own records contain each copy and each of our services with all fields. The nodes that
// consumers read are derived from them, so a layout need not have a field for everything.

import * as z from 'zod';
import { instanceShape } from '../../codec/instance-shape.ts';
import type { Instance, Service } from '../../../model/service.ts';

const texts = z.record(z.string(), z.string());
const serviceShape = z.object({
  domain: z.string(),
  project: z.string(),
  environment: z.string(),
  app: z.string(),
  name: z.string(),
  version: z.string(),
  serviceId: z.string(),
  alias: z.string(),
  description: z.string(),
  level: z.string(),
  status: z.string(),
  registerBy: z.string(),
  framework: z.object({ name: z.string(), version: z.string() }).optional(),
  properties: texts,
  tags: texts,
  schemas: z.array(z.object({ id: z.string(), summary: z.string(), text: z.string().optional() })),
  paths: z.array(z.object({ path: z.string(), property: texts })),
});
const shape = z.union([z.object({ copy: instanceShape }), z.object({ service: serviceShape })]);

export type OwnRecord =
  | { readonly is: 'copy'; readonly copy: Instance }
  | { readonly is: 'service'; readonly service: Service };

export function recordText(record: OwnRecord): string {
  return JSON.stringify(record.is === 'copy' ? { copy: record.copy } : { service: record.service });
}

/** Returns `undefined` if the text is not one of our records. */
export function readRecord(text: string): OwnRecord | undefined {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return undefined;
  }
  const read = shape.safeParse(value);
  if (!read.success) return undefined;
  if ('copy' in read.data) {
    const { healthCheck, dataCenterInfo, ...copy } = read.data.copy;
    return { is: 'copy', copy: { ...copy, healthCheck, dataCenterInfo } };
  }
  const { framework, schemas, ...service } = read.data.service;
  return {
    is: 'service',
    service: {
      ...service,
      framework,
      schemas: schemas.map(({ id, summary, text: schema }) => ({ id, summary, text: schema })),
    },
  };
}

/** Converts any text to a valid name for a node. */
export function nodeName(text: string): string {
  if (/^[\w-]*$/.test(text)) return text;
  return encodeURIComponent(text).replace(/^\.{1,2}$/, (dots) => dots.replaceAll('.', '%2E'));
}

const copyPrefix = 'syncer-copy-';

/** Returns the name under which consumers find a copy. No application uses this prefix. */
export function copyName(instanceId: string): string {
  return copyPrefix + nodeName(instanceId);
}
/**
 * Returns the id of the copy with this name, encoded by `nodeName`, or `undefined` for a native.
 */
export function copyNamed(name: string): string | undefined {
  return name.startsWith(copyPrefix) ? name.slice(copyPrefix.length) : undefined;
}
