// Problems of the pool: joining, names, members of our own site, invalid data from others.

import type { JoinState } from '../../mesh/membership/join-loop.ts';
import type { SharedRegistry, IdentityConflict } from '../../mesh/membership/peers.ts';
import { isTooOld, oldestVersion } from '../../model/oldest-version.ts';
import { condition, type Condition } from './condition.ts';
import { goConditions } from './go-conditions.ts';
import { isCutOff } from '../../mesh/directory/routes.ts';
import type { HealthInput } from './input.ts';
import { waitingFacts } from '../../mesh/waiting-facts.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';
import { isWorkstation } from '../../../proto/status/workstation.ts';

/** Anybody can join an open pool, under any number of names. */
const maxWaiting = 20;

/** Returns the conditions of the pool; none when the daemon runs without one. */
export function poolConditions(input: HealthInput): readonly Condition[] {
  if (input.members === undefined) return [];
  // It is meant to reach nobody, so failed joins say nothing.
  if (input.pool?.standing === 'waiting') {
    return [
      condition('pool-waiting', {
        values: waitingFacts(input.storage?.markers ?? [], input.storage?.isReplica === true),
      }),
    ];
  }
  return [
    ...joinConditions(input),
    ...waitingConditions(input),
    ...(input.view?.conflicts ?? []).map(nameConflict),
    ...(input.view?.sharedRegistries ?? []).map((shared) =>
      sameRegistry(shared, input.sync.cluster),
    ),
    ...cloneConditions(input),
    ...replicaConditions(input),
    ...(isWorkstation(input.sync) ? [] : goConditions(input)),
    ...expulsion(input),
    ...recoveryConditions(input),
    ...input.problems
      // A closed pool is supposed to keep out members without its key.
      .filter(({ code }) => code !== 'key-mismatch' || input.pool?.standing !== 'closed')
      .map((problem) =>
        condition(`pool-${problem.code}`, {
          subject: problem.source,
          values: { detail: problem.detail, count: problem.count },
        }),
      ),
  ];
}

/** Returns one condition for each site, also our own, that runs syncers which are too old. */
export function tooOldConditions({
  members = [],
  admissions,
  node,
  sync,
}: HealthInput): readonly Condition[] {
  const others = members.filter(
    ({ name, info }) => name !== node && admissions?.get(info?.cluster ?? '')?.state !== 'expelled',
  );
  const old = others.flatMap(({ name, status, info }) =>
    status === 'alive' && info !== undefined && isTooOld(info) ? { name, site: info.cluster } : [],
  );
  return [...Map.groupBy(old, ({ site }) => site)].map(([subject, syncers]) => {
    const values = { nodes: syncers.map(({ name }) => name).join(', '), oldest: oldestVersion };
    return condition('peer-too-old', {
      subject,
      values: { ...values, own: String(subject === sync.cluster) },
    });
  });
}

function waitingConditions({ waiting = [], sync }: HealthInput): readonly Condition[] {
  const isConnected = (site: string): boolean =>
    sync.peers.some(({ cluster, link }) => cluster === site && link === 'connected');
  const shown = waiting.filter(
    ({ site, isOnlyAnnounced = false }) => !isOnlyAnnounced || !isConnected(site),
  );
  return shown.slice(0, maxWaiting).map(({ site: subject, hosts, why }) => {
    const values = { addresses: hosts.join(', '), why, word: shellWord(subject) };
    return condition('member-waits', { subject, values });
  });
}

function expulsion({ pool }: HealthInput): readonly Condition[] {
  const by = pool?.expelledBy ?? '';
  return by === '' ? [] : [condition('pool-expelled', { values: { by } })];
}

function recoveryConditions({ pool }: HealthInput): readonly Condition[] {
  const { state } = pool?.recovery ?? {};
  if (state === 'waiting') return [condition('takeover-waits')];
  return state === 'needed' ? [condition('no-recovery-file')] : [];
}

function joinConditions({
  join,
  members,
  node,
  pool,
  routes,
  sync,
  waiting = [],
}: HealthInput): readonly Condition[] {
  const company =
    waiting.length > 0 ||
    (members ?? []).some((one) => one.name !== node && one.info?.isWorkstation !== true) ||
    (pool?.sites?.length ?? 0) > (isWorkstation(sync) ? 0 : 1);
  if (pool?.standing === 'local' && !company) return [condition('pool-local')];
  if (join === undefined || join.state === 'joined' || join.state === 'alone') {
    return company ? [] : [condition('no-peers')];
  }
  // A site that dials out does not gossip with other sites.
  if (routes?.dialsOut === true && !isCutOff(routes)) return [];
  return join.failures.map(joinFailure);
}

function joinFailure(failure: JoinState['failures'][number]): Condition {
  return condition(`join-${failure.reason}`, {
    subject: failure.address,
    values: { address: failure.address, detail: failure.detail },
  });
}

/** Leaves out the sites whose second machine another condition names. */
function cloneConditions({ routes, view }: HealthInput): readonly Condition[] {
  const named = [...(view?.conflicts ?? []), ...(view?.sharedRegistries ?? [])];
  return (routes?.clones ?? [])
    .filter(({ site }) => !named.some(({ cluster }) => cluster === site))
    .map(({ site, addresses }) =>
      condition('member-cloned', {
        subject: site,
        values: { site, addresses: addresses.join(', ') },
      }),
    );
}

export function nameConflict(conflict: IdentityConflict): Condition {
  return condition(conflict.own ? 'name-taken' : 'name-shared', {
    subject: conflict.cluster,
    values: {
      cluster: conflict.cluster,
      kept: conflict.keptMembers.join(', '),
      refused: conflict.refusedMembers.join(', '),
    },
  });
}

/** `own` is the name of our site. */
export function sameRegistry({ cluster, beside, members }: SharedRegistry, own: string): Condition {
  return condition(beside === own ? 'same-registry' : 'peers-same-registry', {
    subject: cluster,
    values: { cluster: beside, members: members.join(', ') },
  });
}

function replicaConditions({ view, node }: HealthInput): readonly Condition[] {
  return (view?.replicas ?? [])
    .filter((member) => member.status === 'failed' && member.name !== node)
    .map((member) =>
      condition('replica-failed', { subject: member.name, sinceMs: member.sinceMs }),
    );
}
