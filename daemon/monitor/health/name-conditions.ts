// Conditions of names. A closed pool knows each site by the name that it joined with, and refuses it under another one.
// Services that are apart at home may get one name here.

import { textArgument } from '../../../proto/status/health.ts';
import { condition, type Condition } from './condition.ts';
import type { HealthInput } from './input.ts';

/** A site that has just joined may appear in gossip before its admission is known here. */
const admissionDelayMs = 5_000;
/** `syncer diff` lists the others. */
const maxMerges = 10;

/** Returns the condition of a site that runs under another name than the pool knows it by. */
export function ownNameRefused({ sync, poolSite }: HealthInput): Condition | undefined {
  if (poolSite === undefined || poolSite === sync.cluster) return undefined;
  return condition('name-refused', { subject: poolSite, values: { cluster: sync.cluster } });
}

/** Returns a condition for each name that a running member has although no site was admitted with it. */
export function refusedPeerNames({
  pool,
  members = [],
  sync,
  nowMs,
}: HealthInput): readonly Condition[] {
  if (pool?.standing !== 'closed' || pool.sites === undefined) return [];
  const known = new Set([
    ...pool.sites,
    ...(pool.workstations?.names ?? []),
    ...pool.expelled,
    sync.cluster,
  ]);
  return members.flatMap((member) => {
    const site = member.info?.cluster;
    const isRunning = member.status === 'alive' && nowMs - member.sinceMs >= admissionDelayMs;
    if (site === undefined || known.has(site) || !isRunning) return [];
    known.add(site);
    return [condition('peer-name-refused', { subject: site, values: { member: member.name } })];
  });
}

/** Returns a condition for each member that rules name, and whose new key nobody has accepted. */
export function changedKeys({ sync, pool }: HealthInput): readonly Condition[] {
  return (sync.newKeys ?? [])
    .filter((site) => pool?.expelled.includes(site) !== true)
    .map((subject) => condition('peer-key-changed', { subject }));
}

/** Returns a condition for each member that rules know by a former name, of which the pool has no proof. */
export function unprovenNames({ sync, pool }: HealthInput): readonly Condition[] {
  return (sync.unprovenNames ?? [])
    .filter(({ site }) => pool?.expelled.includes(site) !== true)
    .map(({ site, name }) => condition('peer-name-unproven', { subject: site, values: { name } }));
}

/** Returns a condition for each name under which consumers here get services that are apart at home. */
export function mergedServices({ merges = [] }: HealthInput['sync']): readonly Condition[] {
  return merges.slice(0, maxMerges).map((merge, index) => {
    const values = { ...merge, count: merges.length };
    const found = condition('services-merged', { subject: merge.name, values });
    // The summary counts them all in one clause.
    return index === 0 ? found : { ...found, clause: undefined };
  });
}

/** Returns a condition for each name under which consumers here never get some copies. */
export function barredServices({ barred = [] }: HealthInput['sync']): readonly Condition[] {
  return barred.slice(0, maxMerges).map((reason, index) => {
    const [subject = '', rule = ''] = ['name', 'rule'].map((name) => textArgument(reason, name));
    const values = { reason, rule, count: barred.length };
    const found = condition('services-barred', { subject, values });
    return index === 0 ? found : { ...found, clause: undefined };
  });
}
