// Requests about the daemon itself: its version, its configuration, restart and stop.

import type { ControlServiceServer } from '../../../../proto/gen/syncer/control/v1/control.ts';
import { codeOf } from '../../../../proto/actions/action.ts';
import { SyncerError, wrongArgument } from '../../../../proto/errors.ts';
import { errorOf } from '../../../config/live/errors.ts';
import { rulesOf } from '../../../config/rule-values.ts';
import { because } from '../../../model/reason.ts';
import { probeInvitation } from '../../../mesh/trust/invitation-probe.ts';
import { sendTest } from '../../../monitor/notify/notifier.ts';
import { textArguments } from '../../../../proto/status/health.ts';
import type { ProbeResult } from '../../../../proto/probes/result.ts';
import { probeJoin } from '../../../../proto/probes/join-probe.ts';
import { probeListen } from '../../../../proto/probes/listen-probe.ts';
import { findRegistry } from '../../../../proto/probes/find-registry.ts';
import { controlApi, rangesOverlap } from '../../../../proto/control/api-version.ts';
import { accountName } from '../../../../proto/control/caller.ts';
import { demoActions } from '../../../../proto/control/demo.ts';
import {
  editsOf,
  forManager,
  refuse,
  viewConfig,
  viewApplyResult,
  viewValidation,
} from '../config-view.ts';
import type { ControlBackend } from '../ports.ts';
import { lossesUnder } from '../rules-change.ts';
import { inSlices } from '../scheduler.ts';
import { type Serve } from '../serve.ts';
import { audit } from './audit.ts';
import { reservedProblem } from '../../../config/live/remote-change.ts';
import type { Requester, RollBackTo } from '../../../config/live/types.ts';
import { isManager, type Person } from '../../../model/person.ts';
import { prepareRestart } from '../durability-check.ts';
import { checkAddresses, takenRegistry } from '../fleet/address-checks.ts';

export function daemonHandlers(
  backend: Pick<
    ControlBackend,
    | 'identity'
    | 'engine'
    | 'storage'
    | 'audit'
    | 'config'
    | 'clock'
    | 'demo'
    | 'shutdown'
    | 'accept'
    | 'registryProblem'
    | 'admission'
    | 'restart'
    | 'upgrades'
  >,
  serve: Serve,
) {
  const { config } = backend;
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
    getConfig: serve.unary((_request, _signal, by) => {
      const state = viewConfig(config.view());
      return isManager(by) ? forManager(state) : state;
    }),
    validateConfig: serve.unary(async (request, _signal, by, inTurn) => {
      const { changes, withValues, withChecks } = request;
      const [edits, backTo] = [editsOf(changes), rollBackTo(request)];
      const isPlan = withChecks === true || withValues === true;
      await config.prepare(edits);
      const verdict = config.validate(edits, {
        withValues,
        withNotices: edits.length === 0 && !isPlan,
        backTo,
        requester: requesterOf(by, edits),
      });
      const taken = isPlan ? await takenRegistry(backend, edits, requesterOf(by, edits)) : [];
      if (taken.length > 0) return viewValidation({ ...verdict, problems: taken });
      const isTried = withChecks === true && verdict.problems.length === 0;
      const problems = await config.tryStart(edits, { requester: requesterOf(by, edits) });
      if (problems.length > 0) return viewValidation({ problems, restartKeys: [] });
      const after = isTried ? config.withEdits(edits) : undefined;
      const checks = after && (await checkAddresses(config.withEdits([]), after, backend.clock));
      const rules = verdict.rulesAfter && rulesOf(verdict.rulesAfter);
      const losses = rules && (await inSlices(lossesUnder(backend.engine, rules), inTurn));
      return viewValidation(verdict, losses, checks);
    }),
    applyConfig: serve.unary(async (request, _signal, by) => {
      const { expectedVersion, changes, unconfirmed = false, overwrite = false } = request;
      const requester = requesterOf(by, changes);
      const problems = await takenRegistry(backend, editsOf(changes), requester);
      if (problems.length > 0)
        return viewApplyResult({ problems, restartKeys: [], version: config.view().version });
      const how = { isUnconfirmed: unconfirmed, overwrites: overwrite, requester };
      return viewApplyResult(await config.apply(expectedVersion, editsOf(changes), how));
    }),
    rollBackConfig: serve.unary(async (request, _signal, by) => {
      const requester = { by, reason: because('configured-back') };
      return viewApplyResult(
        await config.rollBack(request.expectedVersion, requester, rollBackTo(request)),
      );
    }),
    dismissTrial: serve.unary(() => {
      config.dismissTrial();
      backend.upgrades.dismissUndone();
      return {};
    }),
    probeAddress: serve.unary(async ({ kind, address }, _signal, by) => {
      if (isManager(by)) refuse(reservedProblem('address', address));
      const { detail, ...found } = await probeOf(kind)(address);
      return { ...found, detail: textArguments(detail) };
    }),
    testWebhooks: serve.unary(async ({ changes }, _signal, by) => {
      const edits = editsOf(changes);
      // A daemon without a file refuses every change, but can test what its flags name.
      const isChecked = edits.length > 0 || config.withEdits([]) === undefined;
      const requester = requesterOf(by, edits);
      const [problem] = isChecked ? config.validate(edits, { requester }).problems : [];
      if (problem !== undefined) throw errorOf(problem);
      const notify = config.withEdits(edits)?.notify;
      const results = notify
        ? await sendTest(notify, { ...backend.identity, clock: backend.clock })
        : [];
      if (results.length === 0) throw new SyncerError('notify.no-receiver');
      return {
        receivers: results.map(({ receiver: { name: host, form, key }, result }) => ({
          host,
          form,
          key,
          ok: result.ok,
          why: result.ok ? '' : result.why,
          retry: !result.ok && result.retry,
        })),
      };
    }),
    restart: serve.unary(async (_request, _signal, by) => {
      // Refuse a configuration that cannot start now, while the person can still read the reason.
      const [configError] = config.validate([]).problems;
      if (configError !== undefined) throw errorOf(configError);
      await prepareRestart(backend);
      audit(backend, by, 'restart', because('restart-ordered'));
      setImmediate(() => backend.restart());
      return {};
    }),
    accept: serve.unary(async ({ dryRun, peer }, _signal, by) => {
      if (peer !== undefined) {
        const isNew = backend.engine.status().newKeys?.includes(peer) === true;
        if (isNew && !dryRun) {
          backend.engine.acceptKey(peer);
          audit(backend, by, 'configured', because('key-accepted', { site: peer }));
          await backend.storage.confirmOverrides();
        }
        const waiting = backend.admission.meantBy(peer);
        const addresses = waiting.map(({ host }) => host);
        if (waiting.length > 0 && !dryRun) {
          backend.admission.admit(waiting);
          audit(backend, by, 'accepted', because('accepted', { what: addresses.join(', ') }));
          await backend.storage.confirmOverrides().catch((error: unknown) => {
            // Replicas have no etcd to share it in before they have admitted each other.
            const isOwn = waiting.every(({ site }) => site === backend.identity.cluster);
            if (!isOwn || codeOf(error) !== 'store.not-shared') throw error;
          });
        }
        return { site: '', registry: '', peer: isNew ? peer : '', addresses };
      }
      const accepted = backend.accept(dryRun);
      if (!dryRun && accepted.suspended !== undefined) {
        audit(backend, by, 'configured', because('state-confirmed'));
        await backend.storage.confirmOverrides();
      }
      const what = [accepted.site, accepted.registry].filter((text) => text !== '').join(', ');
      if (dryRun || what === '') return accepted;
      audit(backend, by, 'accepted', because('accepted', { what }));
      setImmediate(() => backend.restart());
      return accepted;
    }),
    changeDemo: serve.unary(async (request) => {
      if (backend.demo === undefined) throw new SyncerError('demo.not-running');
      const action = demoActions.find((known) => known === request.action);
      if (action === undefined)
        throw wrongArgument('action', request.action, demoActions.join(', '));
      await backend.demo.change(action);
      return { demo: backend.demo.view() };
    }),
    shutdown: serve.unary(({ reason }, _signal, by) => {
      audit(backend, by, 'stop', because('stop-ordered'));
      // The answer must be sent first, because the server waits for open calls when it stops.
      setImmediate(() => backend.shutdown(reason));
      return {};
    }),
  } satisfies Partial<ControlServiceServer>;
}

function requesterOf(by: Person, changes: readonly { readonly key: string }[]): Requester {
  const keys = changes.map(({ key }) => key).join(', ');
  return { by, reason: because('configured', { keys: keys || 'none' }) };
}

function rollBackTo({ backTo }: { readonly backTo?: string | undefined }): RollBackTo | undefined {
  if (backTo === undefined || backTo === 'previous' || backTo === 'running') return backTo;
  throw wrongArgument('backTo', backTo, 'previous, running');
}

function probeOf(kind: string): (address: string) => Promise<ProbeResult> {
  if (kind === 'registry') return findRegistry;
  if (kind === 'join') return probeJoin;
  if (kind === 'listen') return probeListen;
  if (kind === 'invitation') return probeInvitation;
  throw wrongArgument('kind', kind, 'registry, join, listen, invitation');
}
