// Turns measurements into conditions. A pure function of the status of sync, the members of the pool, and the
// state of joining. Missing measurements count neither as good nor as bad.

import type { Condition as ConditionMessage } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOfProblem } from '../../config/problems.ts';
import { unreadExports } from './export-conditions.ts';
import type { HealthInput } from './input.ts';
import type { ConfigStatus } from '../../config/live/types.ts';
import type { MissingData } from '../../registry/driver.ts';
import type { SyncStatus } from '../../sync/types.ts';
import type { TextValue } from '../../../proto/status/health.ts';
import type { Severity } from '../../../proto/status/condition-facts.ts';
import { isAway } from '../../sync/local/condition.ts';
import { callConditions, withCallOffer, withoutCalled } from './call-conditions.ts';
import { certificateConditions } from './certificate-conditions.ts';
import { leadConditions } from './cluster-conditions.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';
import { notAdmitted } from '../../model/not-admitted.ts';
import { condition, type Condition } from './condition.ts';
import { grantConditions, secondDaemonConditions } from './move-conditions.ts';
import { notifyConditions } from './notify-conditions.ts';
import {
  changedKeys,
  unprovenNames,
  mergedServices,
  barredServices,
  ownNameRefused,
  refusedPeerNames,
} from './name-conditions.ts';
import { outageConditions } from './outage-conditions.ts';
import { pauseConditions } from './pause-conditions.ts';
import { linksBetween, peerConditions } from './peer-conditions.ts';
import { poolConditions, tooOldConditions } from './pool-conditions.ts';
import { privateCopiesConditions, withCause } from './route-conditions.ts';
import { mappingConditions, storageConditions } from './storage-conditions.ts';
import { rulesConditions } from './rules-conditions.ts';
import {
  backlogConditions,
  balancerIn,
  driverConditions,
  heldThereConditions,
  selfReplication,
} from './sync-conditions.ts';
import { viewConditions } from './view-conditions.ts';
import { visibilityConditions } from './visibility-conditions.ts';
import { workstationConditions } from './workstation.ts';
import { triedVersion, upgradeConditions } from './upgrade-conditions.ts';

/** Below this share of leases renewed in time, copies are about to expire. */
const leasesInTimeShare = 0.99;
const refused = { state: 'refused', sinceMs: 0 } as const;

/** Returns all conditions, the worst first, then the oldest. */
export function assess(input: HealthInput): readonly Condition[] {
  const refusedName = ownNameRefused(input);
  const replication = selfReplication(input.sync.registry);
  // The others do not answer a site that they have expelled, or whose name they refuse. That is not a problem of their own.
  const answering =
    (input.pool?.expelledBy ?? '') === '' && refusedName === undefined ? input.sync.peers : [];
  // A site that is too old gets that one condition. While it is not connected, its copies need their countdown too.
  const tooOld = tooOldConditions(input);
  const peers = answering.filter(
    ({ cluster, link }) =>
      link !== 'connected' || !tooOld.some(({ subject }) => subject === cluster),
  );
  const unlisted = input.pool?.standing === 'closed' ? refused : undefined;
  return [
    ...registryConditions(input.sync),
    ...workstationConditions(input),
    ...tooOld,
    ...peers.flatMap((peer) =>
      peer.link !== 'connected' && peer.linkReason === notAdmitted
        ? condition('peer-not-admitting', {
            subject: peer.cluster,
            values: { word: shellWord(input.sync.cluster) },
          })
        : peerConditions(
            withoutCalled(peer, input),
            input.nowMs,
            input.admissions?.get(peer.cluster) ?? unlisted,
            peer.link === 'connected' ? undefined : triedVersion(peer.cluster, input.members),
          ).map((found) => withCause(found, peer, input)),
    ),
    ...outageConditions(input.outages ?? []),
    ...visibilityConditions(input.sync.invisible ?? []),
    ...linksBetween(peers),
    ...heldThereConditions(peers),
    ...unreadExports(peers, input),
    ...privateCopiesConditions(input.privateCopies ?? []),
    ...callConditions(input),
    ...pauseConditions(peers, input),
    ...(input.refusedThere ?? []).map((subject) => condition('refused-there', { subject })),
    ...backlogConditions(input.sync.queue, input.exportStatuses ?? [], input.sync.refusedWrites),
    ...viewConditions(input.sync, peers, input.exportStatuses ?? []),
    ...driverConditions(input.sync.registry),
    ...mergedServices(input.sync),
    ...barredServices(input.sync),
    ...(replication === undefined ? [] : [replication]),
    // The two ends of a replication have the same instances, so they look like one registry.
    ...poolConditions(input).filter(({ code }) => code !== 'same-registry' || !replication),
    ...(refusedName === undefined ? refusedPeerNames(input) : [refusedName]),
    ...(input.lead === undefined ? [] : leadConditions(input.lead, input.nowMs)),
    ...syncConditions(
      input.sync,
      (input.view?.sharedRegistries ?? []).length > 0 || replication !== undefined,
    ),
    ...storageConditions(input.storage ?? {}, input.sync.storeProblem, input.nowMs),
    ...mappingConditions(input.storage ?? {}),
    ...certificateConditions(input.certificates, input.nowMs),
    ...(input.config === undefined ? [] : configConditions(input.config)),
    ...upgradeConditions(input),
    ...secondDaemonConditions(input.secondDaemon),
    ...changedKeys(input),
    ...unprovenNames(input),
    ...grantConditions('successor-not-granted', input.sync.awaitedGrants),
    ...grantConditions('successor-cannot-call', input.sync.awaitedCalls),
    ...grantConditions('successor-without-rules', input.sync.uninheritedRules),
    ...notifyConditions(input.webhooks ?? []),
    ...(input.config?.rules === undefined ? [] : rulesConditions(input.config.rules)),
  ]
    .map((found) => withCallOffer(found, input))
    .sort(worstFirst);
}

const severities: readonly string[] = ['error', 'warning', 'info'] satisfies Severity[];

type Ranked = Pick<ConditionMessage, 'code' | 'severity' | 'subject' | 'sinceMs'>;

export function worstFirst(a: Ranked, b: Ranked): number {
  const bySeverity = severities.indexOf(a.severity) - severities.indexOf(b.severity);
  if (bySeverity !== 0) return bySeverity;
  const aSince = a.sinceMs ?? Number.MAX_SAFE_INTEGER;
  const bSince = b.sinceMs ?? Number.MAX_SAFE_INTEGER;
  if (aSince !== bSince) return aSince - bSince;
  return `${a.code} ${a.subject}` < `${b.code} ${b.subject}` ? -1 : 1;
}

function registryConditions(sync: SyncStatus): readonly Condition[] {
  const state = sync.condition;
  if (state.state === 'answering') return [];
  return [
    condition(`registry-${state.reason}`, {
      subject: sync.registry.address,
      sinceMs: sync.conditionSinceMs,
      values: {
        detail: state.detail,
        ...ownerValues(state.owner),
        ...lossOf(state.missing),
        ...balancerIn(state.detail, sync.registry.address),
      },
    }),
  ];
}

/** The values of `registry.replaced` that say whose registry it is. */
export function ownerValues(owner: string | undefined) {
  return {
    whose: owner === undefined ? 'none' : owner === '' ? 'unknown' : 'site',
    owner: owner ?? '',
  };
}

/** What is missing (`known`: nothing is known of it, `counted`, or `told` in `detail`), and until when it may return. */
function lossOf(missing: MissingData | undefined): Readonly<Record<string, TextValue>> {
  const { instances, services = 0, untilMs } = missing ?? {};
  const known = instances === undefined ? 'nothing' : 'counted';
  return {
    known: missing === undefined ? 'told' : known,
    instances: instances ?? 0,
    services,
    ends: untilMs === undefined ? 'never' : 'then',
    left: untilMs === undefined ? '' : { remainingUntilMs: untilMs },
  };
}

/**
 * Returns the conditions of the synchronisation. `isShared` means that another site uses our
 * registry, which causes all conflicts.
 */
function syncConditions(sync: SyncStatus, isShared: boolean): readonly Condition[] {
  const found: Condition[] = [];
  const held = sync.peers.reduce((sum, peer) => sum + peer.held, 0);
  if (held > 0) {
    const sites = sync.peers.filter((peer) => peer.held > 0).map((peer) => peer.cluster);
    found.push(
      condition('held-removals', {
        subject: sites.join(', '),
        values: { count: held, clusters: sites.join(', ') },
      }),
    );
  }
  if (sync.withdrawn === true) {
    const values = { count: sync.foreignInstances };
    found.push(condition('withdrawn', { values }));
  }
  const share = sync.leases.inTimeShare;
  if (share !== undefined && share < leasesInTimeShare) {
    found.push(
      condition('leases-late', {
        // Rounded down: 98.99 % must not read as 99 %.
        values: {
          percent: Math.floor(share * 100),
          count: sync.leases.renewed ?? sync.leases.kept,
        },
      }),
    );
  }
  if (sync.leases.failing !== undefined && !isAway(sync.condition)) {
    found.push(condition('renewals-failing', { values: sync.leases.failing }));
  }
  for (const { cluster: subject, ...values } of sync.refusedWrites ?? []) {
    found.push(condition('writes-refused', { subject, values }));
  }
  // Servers that differ look like a program that undoes our writes.
  const serversDiffer =
    sync.condition.state === 'unknown' && sync.condition.reason === 'differing-nodes';
  if (sync.contested !== undefined && !serversDiffer) {
    const { copies: count, times, service, sinceMs } = sync.contested;
    const values = { count, times, service };
    found.push(condition('copies-contested', { subject: service, sinceMs, values }));
  }
  const { ownCopies = 0 } = sync;
  if (ownCopies > 0 && !isShared) {
    found.push(condition('own-copies', { values: { count: ownCopies } }));
  }
  if (sync.conflicts > 0 && !isShared) {
    found.push(condition('service-conflicts', { values: { count: sync.conflicts } }));
  }
  if (sync.storeProblem !== undefined) {
    found.push(condition('store-trouble', { values: { detail: sync.storeProblem } }));
  }
  return found;
}

function configConditions({
  problems,
  restartKeys,
  waiting,
  undone,
  missing,
}: ConfigStatus): readonly Condition[] {
  // The others are often a consequence of the first.
  const [configError] = problems;
  return [
    ...(configError === undefined
      ? []
      : [condition('config-mistake', { values: { detail: textOfProblem(configError) } })]),
    ...(waiting === 0 ? [] : [condition('config-waits', { values: { count: waiting } })]),
    ...(undone ? [condition('config-undone', { values: { detail: undone } })] : []),
    ...(missing ? [condition('config-sites-missing', { values: missing })] : []),
    ...(restartKeys.length === 0
      ? []
      : [condition('config-restart', { values: { keys: restartKeys.join(', ') } })]),
  ];
}
