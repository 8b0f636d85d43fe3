// The guided way from one syncer to three: invitations, arrivals, checks, and the switch last (docs/guides/high-availability.md).

import { rmSync } from 'node:fs';
import { waitForDaemon } from '../../../proto/actions/wait.ts';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import type {
  JoinPoolRequest,
  JoinPoolResponse,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import type {
  CancelReplicasRequest,
  CancelReplicasResponse,
  InviteReplicasRequest,
  InviteReplicasResponse,
  NewMachine,
  ReplicaSetup,
  SyncerPlace,
} from '../../../proto/gen/syncer/control/v1/replicas.ts';
import { checkText } from '../../../proto/status/replica-checks.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { applyEdits } from '../../config/live/edit.ts';
import { mayHaveOlderMembers } from '../../mesh/older-members.ts';
import type { Routes } from '../../mesh/directory/types.ts';
import type { ClosedPool } from '../../mesh/trust/closed-pool.ts';
import { dataPath } from '../../store/data-dir/table.ts';
import { grpcReason } from '../../support/grpc-reason.ts';
import { newMachines, switchChecks } from './checks.ts';
import { joinSite, leaveSite, standbyService } from './new-machine.ts';
import { restartSoon, type GuideParts } from './parts.ts';
import { callMachine, createProbe, findMachines } from './probe.ts';
import {
  ruleSettingsOf,
  siteSettingsOf,
  withoutSecrets,
  withRulesInForce,
} from './site-settings.ts';
import { replicaCheck, switchFailure } from './switch.ts';

export interface ReplicaGuide {
  setup(): Promise<ReplicaSetup>;
  /** Rejects with `replicas.complete`, or like `PoolAdmin.invite`. */
  invite(request: InviteReplicasRequest, isByManager: boolean): Promise<InviteReplicasResponse>;
  /** Joins with any invitation: as a site, or as a replica of the inviting site. */
  join(request: JoinPoolRequest): Promise<JoinPoolResponse>;
  /** Restarts as a replica. Rejects with `replicas.not-ready`, `replicas.hand-over-failed` or `replicas.switched`. */
  switchMode(): Promise<void>;
  cancel(request: CancelReplicasRequest): Promise<CancelReplicasResponse>;
  /** Takes another replica out of the site for good, whether it runs or not. Rejects like `ClusterOperations.remove`. */
  dismiss(node: string): Promise<void>;
  /** Deletes this machine's key, and the credentials of its site. */
  leaveSite(): Promise<void>;
}

const english = createTranslator('en');
/** Short, because the next leader makes the remaining writes. */
const drainMs = 500;
const stopTimeoutMs = 30_000;

/**
 * Answers the other machines from now on, and completes or undoes a switch that is under way. Call `stop` before this
 * syncer leaves the pool.
 */
export function startReplicaGuide(parts: GuideParts): ReplicaGuide & { stop(): Promise<void> } {
  const { config, configAccess, closedPool, poolAdmin, modeSwitch, gossip, logger } = parts;
  const isSingle = config.mode === 'single';
  const probe = createProbe(parts);
  const settings = () => withRulesInForce(configAccess.view().values, parts.rules?.values);
  const handedOut = (isByManager: boolean) => {
    const all = siteSettingsOf(settings(), config);
    return isByManager ? withoutSecrets(all, settings()) : { settings: all, withheld: [] };
  };
  let isSwitching = false;
  let stopped: Promise<void> | undefined;

  if (closedPool !== undefined)
    closedPool.siteService = {
      settings: (isByManager) => ({
        ...handedOut(isByManager),
        registryIdentity: parts.registry,
      }),
      needsEtcd: config.cluster.etcd.length === 0,
      standby: standbyService(parts),
    };

  const failure =
    modeSwitch.record?.undone?.isRecorded === false && switchFailure(modeSwitch.record);
  if (failure)
    logger.error({ ...failure }, `the switch to cluster mode was undone: ${failure.detail}`);
  const check = replicaCheck(() => parts.cluster?.view(), parts.clock);
  const watch = modeSwitch.watch(check, (hasPassed) => {
    if (hasPassed) {
      logger.info({}, 'the switch to cluster mode is complete');
      withdraw('all');
    } else parts.restart();
  });
  const setMode = (value: string) => applyEdits(configAccess, [{ key: 'mode', value }]);

  function withdraw(which: 'open' | 'all'): void {
    closedPool?.inviter.withdrawReplicaInvitations(which);
  }

  const obstacle = (): string => {
    const { standing } = poolAdmin.view();
    if (standing === 'own') return 'own';
    const hasOthers = parts.directory
      .syncers()
      .some((one) => one.name !== gossip.node && one.status !== 'left');
    return standing === 'closing' || (standing === 'open' && hasOthers) ? 'open' : '';
  };

  // A replica that is only cut off must not write by itself.
  const isStranded = (): boolean =>
    parts.cluster?.view().etcd.state === 'forming' &&
    parts.coordinator.preferredHost === undefined &&
    findMachines(parts).length === 0 &&
    closedPool?.neighbours.some(({ site }) => site === config.clusterName) !== true;

  const setup = async (): Promise<ReplicaSetup> => {
    const facts = {
      machines: findMachines(parts),
      openInvitations: closedPool?.inviter.replicaInvitations.open ?? [],
      checks: [],
      failure: switchFailure(modeSwitch.record),
      obstacle: obstacle(),
      place: closedPool && placeOf(closedPool, parts.directory.routes()),
    };
    if (isSwitching || (!isSingle && modeSwitch.record?.texts !== undefined))
      return { ...facts, phase: 'switching' };
    if (!isSingle)
      return { ...facts, failure: undefined, phase: 'replica', stranded: isStranded() };
    if (facts.machines.length + facts.openInvitations.length === 0)
      return { ...facts, phase: 'alone' };
    if (closedPool === undefined) return { ...facts, phase: 'preparing' };
    const checks = switchChecks(await probe());
    const phase = checks.every(({ state }) => state === 'ok') ? 'ready' : 'preparing';
    return { ...facts, checks, phase };
  };

  /** The machines get what has changed since their invitation, because one of them leads before this one has joined. */
  const handOver = async (machine: NewMachine): Promise<void> => {
    if (closedPool === undefined) return;
    const rules = ruleSettingsOf(settings());
    const heldJson = JSON.stringify(await parts.coordinator.store.loadHeld());
    await callMachine(closedPool, machine, 'handOver', { rules, heldJson }).catch(
      (cause: unknown) => {
        const parameters = { node: machine.node, reason: grpcReason(cause) };
        throw new SyncerError('replicas.hand-over-failed', parameters, cause);
      },
    );
  };

  const dismiss = async (machine: NewMachine, forGood: boolean): Promise<boolean> => {
    try {
      if (closedPool === undefined || machine.state !== 'arrived') throw new Error(machine.state);
      await callMachine(closedPool, machine, 'dismiss', { forGood });
      return true;
    } catch (error) {
      const { node } = machine;
      logger.warn({ node, error: errorMessage(error) }, `${node} could not be dismissed`);
      if (machine.state === 'away') await gossip.forceLeave(node, true).catch(() => undefined);
      return false;
    }
  };

  /** A waiting machine leads as soon as this syncer has left the pool, at the switch as at any other stop. */
  const stop = async (): Promise<void> => {
    watch.cancel();
    const machines = isSingle ? findMachines(parts) : [];
    if (machines.length === 0) return;
    const waiting = machines.filter(({ state }) => state === 'arrived');
    for (const outcome of await Promise.allSettled(waiting.map(handOver))) {
      if (outcome.status === 'rejected') logger.warn({}, errorMessage(outcome.reason));
    }
    await parts.engine.stopWriting(drainMs);
  };

  return {
    setup,

    async invite(request, isByManager) {
      const missing = newMachines - findMachines(parts).length;
      if (missing <= 0) throw new SyncerError('replicas.complete', { site: config.clusterName });
      if (obstacle() === 'open' && closedPool !== undefined) {
        throw new SyncerError('pool.others-are-open', { sites: poolAdmin.view().waiting.join() });
      }
      // Files that cannot be read are reported here, and not at the new machine.
      const { withheld } = handedOut(isByManager);
      const kind = { isForReplica: true, isByManager };
      withdraw('open');
      const first = await poolAdmin.invite(request, kind);
      const { expiresMs, addresses, restarts } = first;
      const made = [first];
      if (missing > 1) made.push(await poolAdmin.invite({ ...request, addresses }, kind));
      const [codes, ids] = [made.map(({ code }) => code), made.map(({ id }) => id ?? '')];
      return {
        codes,
        ids,
        expiresMs,
        addresses,
        restarts,
        ...(withheld.length > 0 && { withheld: withheld.join(', ') }),
      };
    },

    async join(request) {
      try {
        return await poolAdmin.join(request);
      } catch (error) {
        if (!(error instanceof SyncerError) || error.code !== 'invite.for-replica') throw error;
        const { site, etcd } = error.parameters;
        return joinSite(parts, request.code, { site: String(site), needsEtcd: etcd === 'own' });
      }
    },

    async switchMode() {
      const { phase, checks, machines } = await setup();
      if (isSwitching || !isSingle) throw new SyncerError('replicas.switched');
      if (phase !== 'ready') {
        const open = checks.filter(({ state }) => state !== 'ok');
        const check = open.find(({ state }) => state === 'failed') ?? open[0];
        const finding = check === undefined ? 'none' : checkText(check, english);
        throw new SyncerError('replicas.not-ready', { finding });
      }
      isSwitching = true;
      try {
        for (const machine of machines) await handOver(machine);
        // It is from an earlier cluster or attempt. The two others admit a new member in its place.
        rmSync(dataPath(config.dataDir, 'etcd'), { recursive: true, force: true });
        modeSwitch.begin({
          by: '',
          keys: ['mode'],
          former: 'mode: single',
          candidate: 'mode: cluster',
        });
        await setMode('cluster');
      } catch (error) {
        if (modeSwitch.record?.undone === undefined) modeSwitch.store(undefined);
        isSwitching = false;
        throw error;
      }
      restartSoon(parts);
    },

    async cancel({ forGood = false }) {
      const machines = findMachines(parts);
      if (isSwitching) throw new SyncerError('replicas.switched');
      if (!isSingle) {
        const isStuck = isStranded();
        const isOpen = (closedPool?.inviter.replicaInvitations.open.length ?? 0) > 0;
        if (!isStuck && !isOpen) throw new SyncerError('replicas.switched');
        withdraw('open');
        if (isStuck) await setMode('single');
        if (isStuck) restartSoon(parts);
        return { dismissed: [], unreached: [], restarts: isStuck };
      }
      withdraw('all');
      modeSwitch.store(undefined);
      const outcomes = await Promise.all(machines.map((one) => dismiss(one, forGood)));
      const named = (isDismissed: boolean): string[] =>
        machines.filter((_, at) => outcomes[at] === isDismissed).map(({ node }) => node);
      const result = { dismissed: named(true), unreached: named(false), restarts: false };
      if (!forGood || closedPool === undefined) return result;
      closedPool.dismissReplicas(() => true);
      closedPool.confirm();
      return { ...result, areExpelled: true };
    },

    async dismiss(node) {
      const find = () => findMachines(parts).find((one) => one.node === node);
      const machine = find();
      if (machine?.state === 'arrived' && (await dismiss(machine, true))) {
        const hasStopped = async () => find()?.state !== 'arrived' || undefined;
        await waitForDaemon(parts, hasStopped, stopTimeoutMs);
      }
      if (config.cluster.etcd.length > 0) await gossip.forceLeave(node, true);
      else await parts.cluster?.remove(node, false).catch(unlessGone);
      closedPool?.dismissReplicas(
        (name) => name === node,
        mayHaveOlderMembers(closedPool, parts.directory),
      );
      closedPool?.confirm();
    },

    leaveSite: () => leaveSite(parts),

    stop: () => (stopped ??= stop()),
  };
}

/** An earlier attempt may have got that far. */
function unlessGone(error: unknown): void {
  if (!(error instanceof SyncerError) || error.code !== 'request.not-found') throw error;
}

function placeOf({ roster, site: own }: ClosedPool, { links = [], sites }: Routes): SyncerPlace {
  const members = roster.sites.find(({ name }) => name === own)?.members ?? [];
  const [first] = members.toSorted((a, b) => a.atMs - b.atMs);
  const edges = links.filter(
    ({ site, direction }) =>
      direction === 'in' && site !== own && sites.get(site)?.dialsOut !== false,
  );
  return { original: first?.node ?? '', dialledBy: [...new Set(edges.map(({ site }) => site))] };
}
