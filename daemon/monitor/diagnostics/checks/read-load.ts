// Reports what reading costs the registry, and names a cheaper way if the driver's findings show one.

import type { Text } from '../../../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../../../proto/status/health.ts';
import { readLoadValues } from '../../../../proto/status/read-load.ts';
import { inOneReason } from '../../../model/reason.ts';
import type { RegistryFacts } from '../../../registry/driver.ts';
import { ok, skipped, type Check, type CheckFinding } from '../check.ts';

type Findings = RegistryFacts['findings'];

export const readLoad: Check = {
  id: 'read-load',
  run: ({ running }) =>
    Promise.resolve(
      running === undefined
        ? skipped('doctor.text.read-load-no-daemon')
        : findingOf(running.sync.registry, running.sync.condition.state === 'answering'),
    ),
};

/** A registry that is read in a costlier way still works, so the check passes, with advice. */
function findingOf(facts: RegistryFacts, isAnswering: boolean): CheckFinding {
  const { kind, findings, readLoad: load, maxReadShare } = facts;
  const isExternal = findings.driver !== undefined;
  const values = readLoadValues({
    readShare: load?.share,
    maxReadShare,
    readDelayMs: load?.delayMs,
    readCapped: load?.capped,
  });
  if (load === undefined) {
    return isExternal && isAnswering
      ? skipped('doctor.text.read-load-unreported', values)
      : skipped('doctor.text.read-load-unknown');
  }
  const advice = isExternal ? [] : [...(cheaperWays[kind]?.(findings) ?? [])];
  if (load.capped) advice.push(textOf('doctor.remedy.read-load-capped'));
  return { ...ok('doctor.text.read-load', values), remedy: inOneReason(advice) };
}

const cheaperWays: Readonly<Record<string, (findings: Findings) => Iterable<Text>>> = {
  *servicecenter({ cache, etcd, database, 'change-feed': feed, 'batch-heartbeat': release }) {
    const hasNoCache = cache?.startsWith('off') === true;
    if (hasNoCache) yield textOf('doctor.remedy.cheaper.cache');
    // With MongoDB, there is no etcd to watch.
    if (feed !== 'polling' || database !== undefined) return;
    if (etcd === 'away') yield textOf('doctor.remedy.cheaper.etcd-away');
    if (etcd === 'other') yield textOf('doctor.remedy.cheaper.etcd-other');
    // The metrics count the events of the cache.
    if (release === '2.x' && !hasNoCache) yield textOf('doctor.remedy.cheaper.metrics');
    if (etcd === undefined) yield textOf('doctor.remedy.cheaper.etcd');
  },
  *nacos({ push = '', 'beyond-push-limit': excess = '0' }) {
    if (!/^(from |not connected yet$|$)/.test(push)) {
      yield textOf('doctor.remedy.cheaper.push', { detail: push });
    } else if (excess !== '0') {
      yield textOf('doctor.remedy.cheaper.push-limit', { count: Number(excess) });
    }
  },
  *eureka({ deltas }) {
    if (deltas === 'refused') yield textOf('doctor.remedy.cheaper.deltas');
  },
  *consul({ feed, summary }) {
    if (feed === 'rounds') yield textOf('doctor.remedy.cheaper.blocking-queries');
    if (summary === 'refused') yield textOf('doctor.remedy.cheaper.summary');
  },
  *zookeeper({ watching }) {
    if (watching === 'a watch for each node') yield textOf('doctor.remedy.cheaper.tree-watches');
  },
};
