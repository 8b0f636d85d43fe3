// Writes tags and schemas of a service that we created, by the rules of its environment
// (servicecenter.md §4). A write of schemas stores the whole service, so it bypasses the cache, where a console may have
// removed the properties (§10).

import type { Schema, StringMap } from '../../../model/service.ts';
import type { WriteResult } from '../../driver.ts';
import { codes, isRefusal, type ServiceCenterApi } from './api.ts';
import { equalMaps } from './content.ts';
import type { Details } from './details.ts';
import type { ListedService } from './wire.ts';
import { done } from '../../write-failure.ts';
import { failedBy } from './write-failure.ts';

/**
 * Largest set of schemas in one body. Larger ones are written one by one. The server accepts 2 MiB,
 * and etcd 1.5 MiB (§14).
 */
const largestSetBytes = 1_000_000;

/** Writes the details of a service that was just created. It has none yet, so nothing is read. */
export async function writeFirstDetails(
  api: ServiceCenterApi,
  created: ListedService,
  { tags, schemas }: Details,
  signal: AbortSignal,
): Promise<WriteResult<void>> {
  const tagged = Object.keys(tags).length === 0 ? done : await putTags(api, created, tags, signal);
  const described = await putSchemas(api, created, schemas, schemas, [], signal);
  return described.ok ? tagged : described;
}

/** Replaces the tags if they differ. `{}` removes all tags. */
export async function writeTags(
  api: ServiceCenterApi,
  existing: ListedService,
  tags: StringMap,
  signal: AbortSignal,
): Promise<WriteResult<void>> {
  const now = await api.tags(existing, existing.serviceId, signal);
  if (!now.ok) return failedBy(now.error, `read tags of service ${existing.name}`);
  return equalMaps(now.value, tags) ? done : putTags(api, existing, tags, signal);
}

async function putTags(
  api: ServiceCenterApi,
  existing: ListedService,
  tags: StringMap,
  signal: AbortSignal,
): Promise<WriteResult<void>> {
  const answer = await api.raw(
    existing,
    'POST',
    `${pathOf(existing)}/tags`,
    JSON.stringify({ tags }),
    signal,
  );
  return answer.kind === 'ok' ? done : failedBy(answer, `write tags of service ${existing.name}`);
}

const written = { ok: true, value: 'written' } as const;

/**
 * Writes the ids, texts and summaries in `wanted`. Returns `remake` if the ids of this service are
 * fixed and other ones are wanted.
 */
export async function writeSchemas(
  api: ServiceCenterApi,
  existing: ListedService,
  wanted: readonly Schema[],
  isFixed: boolean,
  signal: AbortSignal,
): Promise<WriteResult<'written' | 'remake'>> {
  const what = `write schemas of service ${existing.name}`;
  const read = await api.schemas(existing, existing.serviceId, existing.schemaIds, signal);
  if (!read.ok) return failedBy(read.error, what);
  const present = new Map(read.value.map((schema) => [schema.id, schema]));
  const differing = wanted.filter((schema) => !equalSchemas(present.get(schema.id), schema));
  const surplus = read.value.filter(({ id }) => !wanted.some((schema) => schema.id === id));
  if (differing.length === 0 && surplus.length === 0) return written;
  // The first set is accepted in any environment.
  if (isFixed && present.size > 0) {
    if (surplus.length > 0 || differing.some(({ id }) => !present.has(id))) {
      return { ok: true, value: 'remake' };
    }
    // A text can be written only once, so an existing one is removed first.
    for (const { id, text } of differing) {
      if (text === undefined || present.get(id)?.text === undefined) continue;
      const removed = await removeSchema(api, existing, id, signal);
      if (!removed.ok) return removed;
    }
  }
  const put = await putSchemas(api, existing, wanted, differing, surplus, signal);
  return put.ok ? written : put;
}

/** Writes all schemas at once, if possible. With `SCHEMA_DISABLE`, a server refuses single ones. */
async function putSchemas(
  api: ServiceCenterApi,
  existing: ListedService,
  wanted: readonly Schema[],
  differing: readonly Schema[],
  surplus: readonly Schema[],
  signal: AbortSignal,
): Promise<WriteResult<void>> {
  const entries = wanted.map(({ id, summary, text }) => ({ schemaId: id, schema: text, summary }));
  const body = JSON.stringify({ schemas: entries });
  // A set needs summaries, but a single schema does not.
  const isComplete = ({ text, summary }: Schema): boolean => text !== undefined && summary !== '';
  const whole = wanted.length > 0 && wanted.every(isComplete);
  if (whole && Buffer.byteLength(body) <= largestSetBytes) {
    // This replaces the whole set, including its ids. If these are fixed, it adds what is missing.
    const answer = await api.raw(
      existing,
      'POST',
      `${pathOf(existing)}/schemas?noCache=1`,
      body,
      signal,
    );
    return answer.kind === 'ok' ? done : failedBy(answer, `write schemas of ${existing.name}`);
  }
  for (const schema of differing) {
    if (schema.text === undefined) continue;
    const put = await putSchema(api, existing, schema, signal);
    if (!put.ok) return put;
  }
  // The id stays in the service's list (§4), but consumers read only the text.
  for (const { id, text } of surplus) {
    if (text === undefined) continue;
    const removed = await removeSchema(api, existing, id, signal);
    if (!removed.ok) return removed;
  }
  return done;
}

async function putSchema(
  api: ServiceCenterApi,
  existing: ListedService,
  { id, summary, text }: Schema,
  signal: AbortSignal,
): Promise<WriteResult<void>> {
  const path = `${pathOf(existing)}/schemas/${encodeURIComponent(id)}?noCache=1`;
  const body = JSON.stringify({ schema: text, summary });
  const answer = await api.raw(existing, 'PUT', path, body, signal);
  return answer.kind === 'ok' ? done : failedBy(answer, `write schema ${id} of ${existing.name}`);
}

async function removeSchema(
  api: ServiceCenterApi,
  existing: ListedService,
  id: string,
  signal: AbortSignal,
): Promise<WriteResult<void>> {
  const path = `${pathOf(existing)}/schemas/${encodeURIComponent(id)}`;
  const answer = await api.raw(existing, 'DELETE', path, undefined, signal);
  if (answer.kind === 'ok' || isRefusal(answer, codes.schemaMissing)) return done;
  return failedBy(answer, `remove schema ${id} of ${existing.name}`);
}

function equalSchemas(left: Schema | undefined, right: Schema): boolean {
  return left?.id === right.id && left.text === right.text && left.summary === right.summary;
}

function pathOf({ serviceId }: ListedService): string {
  return `/registry/microservices/${encodeURIComponent(serviceId)}`;
}
