// Answers every request of the control API.

import type {
  ControlServiceServer,
  HeldSelection as HeldSelectionMessage,
  Person,
  PauseResponse,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import { runChecks, type SharedRuns } from '../../monitor/diagnostics/run-checks.ts';
import type { GossipPool, KeyOperation } from '../../mesh/gossip/pool.ts';
import { because, type Reason } from '../../model/reason.ts';
import { longestAbsenceMs } from '../../model/records.ts';
import type { HeldSelection } from '../../sync/types.ts';
import { textArguments } from '../../../proto/health.ts';
import type { ProbeResult } from '../../../proto/probes/result.ts';
import { probeJoin } from '../../../proto/probes/join-probe.ts';
import { probeListen } from '../../../proto/probes/listen-probe.ts';
import { probeRegistry } from '../../../proto/probes/registry-probe.ts';
import { controlApi, rangesOverlap } from '../../../proto/control/api-version.ts';
import { accountName } from '../../../proto/control/caller.ts';
import { isRole, roles, suffices } from '../../../proto/control/roles.ts';
import { topologyOf } from '../../../proto/topology.ts';
import { editsOf, errorOf, viewConfig, viewOutcome, viewVerdict } from './config-view.ts';
import { closeSite } from './retire-site.ts';
import { compareSites } from './difference-list.ts';
import { findInstance, listInstances } from './instance-list.ts';
import { streamLogs } from './log-stream.ts';
import { replicasOf, viewCluster } from './cluster-view.ts';
import { createPlanner } from './planner.ts';
import type { ControlBackend } from './ports.ts';
import { runQuery } from './query.ts';
import {
  viewActivity,
  viewExplanation,
  viewIncident,
  viewInstance,
  viewInstanceDetail,
  viewService,
  viewToken,
} from './row-view.ts';
import { refusal, type Serve } from './serve.ts';
import { listServices } from './service-list.ts';
import { listMembers, viewState } from './state-view.ts';
import { watchState } from './state-watch.ts';
import { suggest } from './suggest.ts';
import { why } from './why.ts';

const usualActivityLimit = 100;
const largestActivityLimit = 1_000;

/** Returns the handlers of one daemon. */
export function createHandlers(backend: ControlBackend, serve: Serve): ControlServiceServer {
  const { engine, people, storage } = backend;
  const plan = createPlanner(backend);
  const sharedChecks: SharedRuns = new Map();
  /** Records an order that sync does not record itself. */
  const note = (by: Person, action: string, reason: Reason): void => {
    const about = { cluster: '', service: '', instance: '' };
    backend.audit.append({ timeMs: backend.clock.nowMs(), action, ...about, reason, by });
  };
  /** Records a restriction, which is in force even if it could not be stored. */
  const restrict = async <Outcome>(
    act: () => Outcome | Promise<Outcome>,
    record: () => void,
  ): Promise<Outcome> => {
    try {
      const outcome = await act();
      record();
      return outcome;
    } catch (error) {
      if (error instanceof SyncerError && error.code === 'store.not-durable') record();
      throw error;
    }
  };
  return {
    getVersion: serve.unary((request) => ({
      version: backend.identity.version,
      apiMin: controlApi.min,
      apiMax: controlApi.max,
      compatible: rangesOverlap(controlApi, { min: request.apiMin, max: request.apiMax }),
      runtime: `node ${process.version}`,
      pid: process.pid,
      startedMs: backend.identity.startedMs,
      dataDirectory: backend.identity.dataDirectory,
      user: accountName(),
    })),

    getState: serve.unary(() => viewState(backend)),
    watchState: serve.stream((request, signal, inTurn) =>
      watchState(backend, request.minIntervalMs, signal, inTurn),
    ),
    getTopology: serve.unary(() => topologyOf(viewState(backend))),

    listServices: serve.unary((request) => {
      const { rows, total } = listServices(engine, request);
      return { rows: rows.map(viewService), total };
    }),
    listInstances: serve.unary((request) => {
      const { rows, total } = listInstances(engine, request);
      return { rows: rows.map(viewInstance), total, nowMs: backend.clock.nowMs() };
    }),
    getInstance: serve.unary((request) =>
      viewInstanceDetail(findInstance(engine, request.instanceId, request.serviceId)),
    ),
    explain: serve.unary(async ({ subject }) => {
      requireText('subject', subject);
      return viewExplanation(await engine.explain(subject));
    }),
    why: serve.unary(async ({ subject }) => {
      requireText('subject', subject.trim());
      return why(backend, subject);
    }),
    suggest: serve.unary(({ text }) => ({ subjects: [...suggest(engine, text)] })),
    plan: serve.unary(({ rules }, signal, _by, inTurn) => plan(rules, signal, inTurn)),

    listDifferences: serve.unary((request) => compareSites(backend, request)),

    listHeld: serve.unary(({ cluster }) => ({
      held: engine
        .held()
        .filter((held) => cluster === '' || held.cluster === cluster)
        .map((held) => ({ ...held })),
    })),
    approve: serve.unary(async (selection, _signal, by) => ({
      count: await engine.approve(selectionOf(selection), by),
    })),
    keep: serve.unary(async ({ selection, untilMs }, _signal, by) => ({
      count: await engine.keep(selectionOf(selection), untilMs, by),
    })),
    pause: serve.unary(async ({ cluster, untilMs }, _signal, by) => {
      engine.pause(knownPeer(backend, cluster), endOfPause(untilMs, backend.clock.nowMs()), by);
      await storage.confirmOrders();
      return pausedNow(backend);
    }),
    resume: serve.unary(async ({ cluster }, _signal, by) => {
      engine.resume(knownPeer(backend, cluster), by);
      await storage.confirmOrders();
      return pausedNow(backend);
    }),

    stopWaiting: serve.unary(async (_request, _signal, by) => ({
      ended: await engine.stopWaiting(by),
    })),

    closeSite: serve.unary(async ({ cluster, action }, _signal, by) => {
      const outcome = closeSite(backend, cluster, action, by);
      if (action === 'close' || action === 'reopen') await storage.confirmOrders();
      return outcome;
    }),

    listMembers: serve.unary(({ status, cluster }) => ({
      members: listMembers(backend).filter(
        (member) =>
          (status === '' || member.status === status) &&
          (cluster === '' || member.cluster === cluster),
      ),
    })),
    query: serve.unary((request) => runQuery(backend, request)),
    leave: serve.unary(async ({ forMs }, _signal, by) => {
      poolOf(backend);
      const absence = absenceOf(forMs);
      note(by, 'left-pool', because('left-pool'));
      const shortLeases = await backend.leave(absence);
      const reason = await storage.flush();
      if (reason !== undefined) throw new SyncerError('store.left-unsaved', { reason });
      return { shortLeases };
    }),
    forceLeave: serve.unary(async ({ node, prune }, _signal, by) => {
      const pool = poolOf(backend);
      if (!pool.members().some(({ name }) => name === node)) {
        throw new SyncerError('request.not-found', { kind: 'member', name: node });
      }
      await pool.forceLeave(node, prune);
      note(by, 'member-removed', because('member-removed', { node }));
      return {};
    }),
    keys: serve.unary(async ({ operation, key }, _signal, by) => {
      const outcome = await poolOf(backend).keys(
        keyOperationOf(operation, key),
        key === '' ? undefined : key,
      );
      if (operation !== 'list') note(by, 'keys', because('keys', { operation }));
      return {
        asked: outcome.asked,
        answered: outcome.answered,
        errors: { ...outcome.errors },
        keys: { ...outcome.keys },
        primaryKeys: { ...outcome.primaryKeys },
      };
    }),

    invite: serve.unary(async (request, _signal, by) => {
      const invitation = await backend.poolDesk.invite(request);
      note(by, 'invited', because('invited'));
      return invitation;
    }),
    joinPool: serve.unary(async (request, _signal, by) => {
      const joined = await backend.poolDesk.join(request);
      note(by, 'joined-pool', because('joined-pool', { site: joined.site }));
      return joined;
    }),
    expel: serve.unary(async (request, _signal, by) => {
      requireText('site', request.site);
      const outcome = await restrict(
        () => backend.poolDesk.expel(request),
        () => note(by, 'expelled', because('expelled', { site: request.site })),
      );
      if (request.removeCopies) await storage.confirmOrders();
      return outcome;
    }),
    secure: serve.unary((request, _signal, by) =>
      restrict(
        () => backend.poolDesk.secure(request),
        () => note(by, 'secured', because('secured')),
      ),
    ),

    getCluster: serve.unary(() => viewCluster(backend)),
    transferLeader: serve.unary(async (_request, _signal, by) => {
      const moved = await replicasOf(backend).transferLeader();
      note(by, 'lead-moved', because('lead-moved', { node: moved.to }));
      return moved;
    }),
    removeReplica: serve.unary(async ({ node, rejoin }, _signal, by) => {
      requireText('node', node);
      await replicasOf(backend).remove(node, rejoin);
      note(by, 'member-removed', because('member-removed', { node }));
      return {};
    }),

    listActivity: serve.unary(async (request) => {
      const limit = Math.min(request.limit || usualActivityLimit, largestActivityLimit);
      const entries = await backend.audit.read({
        ...(request.cluster === '' ? {} : { cluster: request.cluster }),
        ...(request.service === '' ? {} : { service: request.service }),
        ...(request.instance === '' ? {} : { instance: request.instance }),
        ...(request.action === '' ? {} : { action: request.action }),
        ...(request.beforeMs === undefined ? {} : { beforeMs: request.beforeMs }),
        limit,
      });
      return { entries: entries.map(viewActivity) };
    }),
    listIncidents: serve.unary(({ cluster, limit, troubles }) => ({
      incidents: engine.incidents
        .filter(({ kind }) => !troubles || kind !== 'changes')
        .filter((incident) => cluster === '' || incident.cluster === cluster)
        .slice(0, Math.min(limit || usualActivityLimit, largestActivityLimit))
        .map(viewIncident),
    })),
    streamLogs: serve.stream((request, signal) => streamLogs(backend.logs, request, signal)),
    runDiagnostics: serve.stream(({ checks }, signal, inTurn) =>
      runChecks(backend.checkContext(), checks, signal, sharedChecks, inTurn),
    ),

    getConfig: serve.unary(() => viewConfig(backend.config.view())),
    validateConfig: serve.unary(({ changes }) =>
      viewVerdict(backend.config.validate(editsOf(changes))),
    ),
    applyConfig: serve.unary(async (request, _signal, by) => {
      const { expectedVersion, changes, unconfirmed = false, overwrite = false } = request;
      const how = { isUnconfirmed: unconfirmed, overwrites: overwrite };
      const outcome = await backend.config.apply(expectedVersion, editsOf(changes), how);
      const keys = changes.map(({ key }) => key).join(', ');
      if (outcome.problems.length === 0)
        note(by, 'configured', because('configured', { keys: keys || 'none' }));
      return viewOutcome(outcome);
    }),
    rollBackConfig: serve.unary(async ({ expectedVersion }, _signal, by) => {
      const outcome = await backend.config.rollBack(expectedVersion);
      if (outcome.problems.length === 0) note(by, 'configured', because('configured-back'));
      return viewOutcome(outcome);
    }),

    whoAmI: serve.unary((_request, _signal, by) => by),
    listTokens: serve.unary(() => ({ tokens: people.tokens.all.map(viewToken) })),
    createToken: serve.unary(({ name, role, forMs }, _signal, by) => {
      const { token, secret } = people.tokens.create({ name: name.trim(), role, forMs, by });
      note(by, 'token-made', because('token-made', { name: token.name, role }));
      return { token: viewToken(token), secret };
    }),
    withdrawToken: serve.unary(async ({ name }, _signal, by) => {
      await restrict(
        () => people.tokens.withdraw(name),
        () => note(by, 'token-withdrawn', because('token-withdrawn', { name })),
      );
      return {};
    }),

    makeUiLink: serve.unary(({ role }, _signal, by) =>
      backend.uiLink(pagePerson(by, role, backend.identity.node)),
    ),

    probeAddress: serve.unary(async ({ kind, address }) => {
      const { detail, ...found } = await probeOf(kind)(address);
      return { ...found, detail: textArguments(detail) };
    }),

    restart: serve.unary(async (_request, _signal, by) => {
      // Refuse a configuration that cannot start now, while the person can still read the reason.
      const [mistake] = backend.config.validate([]).problems;
      if (mistake !== undefined) throw errorOf(mistake);
      const reason = await storage.flush();
      if (reason !== undefined) throw new SyncerError('store.restart-unsaved', { reason });
      note(by, 'restart', because('restart-ordered'));
      setImmediate(() => backend.restart());
      return {};
    }),
    accept: serve.unary(({ dryRun }, _signal, by) => {
      const accepted = backend.accept(dryRun);
      const what = [accepted.site, accepted.registry].filter((text) => text !== '').join(', ');
      if (dryRun || what === '') return accepted;
      note(by, 'accepted', because('accepted', { what }));
      setImmediate(() => backend.restart());
      return accepted;
    }),
    shutdown: serve.unary(({ reason }, _signal, by) => {
      note(by, 'stop', because('stop-ordered'));
      // The answer must be sent first, because the server waits for open calls when it stops.
      setImmediate(() => backend.shutdown(reason));
      return {};
    }),
  };
}

/** Returns the caller with the role wanted for the page, or with their own role if it is empty. */
function pagePerson(by: Person, role: string, node: string): Person {
  if (role === '') return by;
  if (!isRole(role)) {
    throw wrongArgument('role', role, roles.join(', '));
  }
  if (!suffices(by.role, role)) throw refusal(by, role, node);
  return { ...by, role };
}

function probeOf(kind: string): (address: string) => Promise<ProbeResult> {
  if (kind === 'registry') return probeRegistry;
  if (kind === 'join') return probeJoin;
  if (kind === 'listen') return probeListen;
  throw wrongArgument('kind', kind, 'registry, join, listen');
}

function requireText(argument: string, value: string): void {
  if (value !== '') return;
  throw wrongArgument(argument, "''", 'a name or id');
}

function absenceOf(forMs: number | undefined): number | undefined {
  if (forMs === undefined || (forMs > 0 && forMs <= longestAbsenceMs)) return forMs;
  throw wrongArgument('for_ms', String(forMs), '1s … 365d');
}

function endOfPause(untilMs: number | undefined, nowMs: number): number | undefined {
  if (untilMs === undefined || (untilMs > nowMs && untilMs <= nowMs + longestAbsenceMs)) {
    return untilMs;
  }
  throw wrongArgument(
    'until_ms',
    Number.isFinite(untilMs) ? new Date(untilMs).toISOString() : String(untilMs),
    'a time to come, within 365d',
  );
}

function poolOf(backend: ControlBackend): GossipPool {
  if (backend.pool === undefined) throw new SyncerError('control.no-pool');
  return backend.pool;
}

/** Throws for an unknown cluster, so that a typing mistake does not look like a success. */
function knownPeer({ engine }: ControlBackend, cluster: string): string | undefined {
  if (cluster === '') return undefined;
  const status = engine.status();
  if (status.peers.some((peer) => peer.cluster === cluster)) return cluster;
  throw new SyncerError('request.not-found', { kind: 'cluster', name: cluster });
}

function pausedNow({ engine }: ControlBackend): PauseResponse {
  const status = engine.status();
  return {
    pausedAll: status.pausedAll,
    pausedClusters: status.peers.filter((peer) => peer.paused).map((peer) => peer.cluster),
  };
}

function selectionOf(message: HeldSelectionMessage | undefined): HeldSelection {
  const which = message?.which;
  switch (which?.$case) {
    case 'ids':
      return { ids: which.ids.ids };
    case 'cluster':
      return { cluster: which.cluster };
    case 'all':
      if (which.all) return { all: true };
      break;
    case undefined:
      break;
  }
  throw wrongArgument('selection', 'nothing', 'ids, a cluster, or all');
}

const keyOperations: readonly string[] = ['list', 'install', 'use', 'remove'];
const keyLengths: readonly number[] = [16, 24, 32];

/** Keys are base64 of 16, 24 or 32 bytes (serf.md, keyring). */
function keyOperationOf(operation: string, key: string): KeyOperation {
  if (!keyOperations.includes(operation)) {
    throw wrongArgument('operation', operation, keyOperations.join(', '));
  }
  if (operation !== 'list' && !keyLengths.includes(Buffer.from(key, 'base64').length)) {
    // The key is a secret, so it is not repeated.
    throw wrongArgument('key', '(hidden)', 'base64 of 16, 24 or 32 bytes');
  }
  return operation as KeyOperation;
}
