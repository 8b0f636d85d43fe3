// Reads the tags, schema texts and access list of a service, and the dump, which shows where they have changed.

import {
  accessRuleText,
  type AccessRule,
  type Service,
  type StringMap,
} from '../../../model/service.ts';
import { compareStrings } from '../../../support/compare-strings.ts';
import { listIn, objectOf } from '../../http/json.ts';
import type { Result } from '../../result.ts';
import type { ServiceCenterApi } from './api.ts';
import type { Tenant } from './options.ts';
import { decodeAccessRule, type ListedService } from './wire.ts';

export type Details = Pick<Service, 'tags' | 'schemas'>;

/** Reads tags and schemas of one service. */
export async function readDetails(
  api: ServiceCenterApi,
  tenant: Tenant,
  service: Pick<ListedService, 'serviceId' | 'schemaIds'>,
  signal?: AbortSignal,
): Promise<Result<Details>> {
  const tags = await api.tags(tenant, service.serviceId, signal);
  if (!tags.ok) return tags;
  if (service.schemaIds.length === 0) return { ok: true, value: { tags: tags.value, schemas: [] } };
  const schemas = await api.schemas(tenant, service.serviceId, service.schemaIds, signal);
  if (!schemas.ok) return schemas;
  return { ok: true, value: { tags: tags.value, schemas: schemas.value } };
}

export type Access = Pick<Service, 'accessList'>;

export async function readAccess(
  api: ServiceCenterApi,
  tenant: Tenant,
  serviceId: string,
): Promise<Result<Access>> {
  const read = await api.accessRules(tenant, serviceId);
  if (read.ok) return { ok: true, value: accessOf(read.value) };
  // The servers of a registry are upgraded one by one.
  const lacksRoute = read.error.kind === 'refused' && read.error.status === 404;
  return lacksRoute ? { ok: true, value: {} } : read;
}

function accessOf(all: readonly AccessRule[]): Access {
  const rules = all
    .map(({ type, attribute, pattern }) => ({ type, attribute, pattern }))
    .sort((left, right) => compareStrings(accessRuleText(left), accessRuleText(right)));
  return rules.length === 0 ? {} : { accessList: { rules, isOptional: false } };
}

/** The content of a dump for one tenant (servicecenter.md §8). */
export interface DumpedTenant {
  readonly tags: ReadonlyMap<string, StringMap>;
  /** By service, the keys and revisions of its summaries as one text. */
  readonly summaries: ReadonlyMap<string, string>;
  /** `serviceId/instanceId` of every instance. */
  readonly instances: ReadonlySet<string>;
  /** By service. */
  readonly access: ReadonlyMap<string, Access>;
}

/**
 * Returns the part of a dump that belongs to `tenant`. Throws an `AnswerError` if its shape is
 * wrong.
 */
export function readDump(cache: Readonly<Record<string, unknown>>, tenant: Tenant): DumpedTenant {
  const tags = new Map<string, StringMap>();
  const summaries = new Map<string, string>();
  const instances = new Set<string>();
  for (const { parts, value } of elements(cache.serviceTags, 'tags', tenant, 1)) {
    // The dump omits the value of an empty map.
    tags.set(parts[0] ?? '', objectOf(value ?? {}, 'dumped tags') as StringMap);
  }
  const revs = new Map<string, string[]>();
  for (const { parts, rev } of elements(cache.summaries, 'schema-sum', tenant, 2)) {
    const list = revs.get(parts[0] ?? '') ?? [];
    list.push(`${parts[1] ?? ''}@${rev}`);
    revs.set(parts[0] ?? '', list);
  }
  for (const [serviceId, list] of revs) summaries.set(serviceId, list.sort().join(' '));
  for (const { parts } of elements(cache.instances, 'files', tenant, 2)) {
    instances.add(parts.join('/'));
  }
  const rules = Map.groupBy(
    elements(cache.serviceRules, 'rules', tenant, 2),
    ({ parts }) => parts[0] ?? '',
  );
  const access = new Map<string, Access>();
  for (const [serviceId, list] of rules) {
    access.set(serviceId, accessOf(list.map(({ value }) => decodeAccessRule(value))));
  }
  return { tags, summaries, instances, access };
}

/**
 * Returns whether a 2.x that stores its data in a MongoDB made this dump. It contains only services and instances, with
 * ids of the database instead of their own.
 */
export function isOfMongo(cache: Readonly<Record<string, unknown>>): boolean {
  return cache.services !== undefined && cache.serviceIndexes === undefined;
}

/** Keys are `/cse-sr/{inst|ms}/{kind}/{domain}/{project}/...`. A domain may contain `/`. */
function* elements(
  list: unknown,
  kind: string,
  tenant: Tenant,
  depth: number,
): Generator<{ parts: readonly string[]; rev: string; value: unknown }> {
  const head = `/${kind}/${tenant.domain}/${tenant.project}/`;
  for (const element of listIn(list, 'dump list')) {
    const { key, rev, value } = objectOf(element, 'dump element');
    if (typeof key !== 'string') continue;
    const start = key.indexOf(head);
    if (start < 0) continue;
    const parts = key.slice(start + head.length).split('/');
    if (parts.length === depth) yield { parts, rev: String(rev), value };
  }
}
