// Requests about the daemon itself: its version, its configuration, restart and stop.

import type { ControlServiceServer } from '../../../../proto/gen/syncer/control/v1/control.ts';
import { SyncerError, wrongArgument } from '../../../../proto/errors.ts';
import { errorOf } from '../../../config/live/errors.ts';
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
import { editsOf, viewConfig, viewApplyResult, viewValidation } from '../config-view.ts';
import type { ControlBackend } from '../ports.ts';
import { type Serve } from '../serve.ts';
import { audit } from './audit.ts';

export function daemonHandlers(backend: ControlBackend, serve: Serve) {
  const { storage } = backend;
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
    getConfig: serve.unary(() => viewConfig(backend.config.view())),
    validateConfig: serve.unary(({ changes, withValues }) =>
      viewValidation(backend.config.validate(editsOf(changes), { withValues })),
    ),
    applyConfig: serve.unary(async (request, _signal, by) => {
      const { expectedVersion, changes, unconfirmed = false, overwrite = false } = request;
      const keys = changes.map(({ key }) => key).join(', ');
      const requester = { by, reason: because('configured', { keys: keys || 'none' }) };
      const how = { isUnconfirmed: unconfirmed, overwrites: overwrite, requester };
      return viewApplyResult(await backend.config.apply(expectedVersion, editsOf(changes), how));
    }),
    rollBackConfig: serve.unary(async ({ expectedVersion }, _signal, by) => {
      const requester = { by, reason: because('configured-back') };
      return viewApplyResult(await backend.config.rollBack(expectedVersion, requester));
    }),
    probeAddress: serve.unary(async ({ kind, address }) => {
      const { detail, ...found } = await probeOf(kind)(address);
      return { ...found, detail: textArguments(detail) };
    }),
    testWebhooks: serve.unary(async ({ changes }) => {
      const edits = editsOf(changes);
      const notify = backend.config.withEdits(edits)?.notify;
      // A daemon without a file refuses every change, but can test what its flags name.
      const isChecked = edits.length > 0 || notify === undefined;
      const [problem] = isChecked ? backend.config.validate(edits).problems : [];
      if (problem !== undefined) throw errorOf(problem);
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
      const [configError] = backend.config.validate([]).problems;
      if (configError !== undefined) throw errorOf(configError);
      const reason = await storage.flush();
      if (reason !== undefined) throw new SyncerError('store.restart-unsaved', { reason });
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
        return { site: '', registry: '', peer: isNew ? peer : '' };
      }
      const accepted = backend.accept(dryRun);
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

function probeOf(kind: string): (address: string) => Promise<ProbeResult> {
  if (kind === 'registry') return findRegistry;
  if (kind === 'join') return probeJoin;
  if (kind === 'listen') return probeListen;
  if (kind === 'invitation') return probeInvitation;
  throw wrongArgument('kind', kind, 'registry, join, listen, invitation');
}
