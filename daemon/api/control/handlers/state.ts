// Requests that read the state, the lists and the history.

import type { ControlServiceServer } from '../../../../proto/gen/syncer/control/v1/control.ts';
import { runChecks, type SharedRuns } from '../../../monitor/diagnostics/run-checks.ts';
import { deriveTopology } from '../../../../proto/status/topology.ts';
import { listActivity, listIncidents } from '../activity-list.ts';
import { openCallsWith, requestedBy, siteCalls } from '../calls/state.ts';
import { compareSites } from '../difference-list.ts';
import { explain } from '../explain.ts';
import { viewSiteState } from '../follower-state.ts';
import { assessImpact } from '../impact.ts';
import { findInstance, listInstances } from '../instance-list.ts';
import { streamLogs } from '../../../../proto/log/log-stream.ts';
import type { ControlBackend } from '../ports.ts';
import { viewInstance, viewInstanceDetail, viewService } from '../row-view.ts';
import { inSlices, type InTurn } from '../scheduler.ts';
import { type Serve } from '../serve.ts';
import { listServices } from '../services/service-list.ts';
import { serviceMatrix } from '../services/service-matrix.ts';
import { presenceOf } from '../services/service-state.ts';
import { serviceUse } from '../services/service-use.ts';
import { watchState } from '../state-watch.ts';
import { suggest } from '../suggest.ts';
import { why } from '../why.ts';
import { requireRegistry, requireText } from './arguments.ts';

export function stateHandlers(backend: ControlBackend, serve: Serve) {
  const { engine } = backend;
  const sharedChecks: SharedRuns = new Map();
  const prepare = (what: 'presence' | 'search', inTurn: InTurn) =>
    inSlices(engine.prepare(what), inTurn);
  return {
    getState: serve.unary(() => viewSiteState(backend)),
    watchState: serve.stream((request, signal, inTurn) =>
      watchState(backend, request, signal, inTurn),
    ),
    getCalls: serve.unary(() => siteCalls(backend)),
    getRequestedCalls: serve.unary(async ({ site }) => ({
      serviceIds: await requestedBy(backend, site),
    })),
    getTopology: serve.unary(async () => deriveTopology(await viewSiteState(backend))),
    listServices: serve.unary(async (request, _signal, _by, inTurn) => {
      await prepare('presence', inTurn);
      const { rows, total } = await inSlices(
        listServices(engine, presenceOf(backend), request),
        inTurn,
      );
      return { rows: rows.map(viewService), total };
    }),
    getServiceMatrix: serve.unary(async (request, _signal, _by, inTurn) => {
      await prepare('presence', inTurn);
      const matrix = await inTurn(() =>
        serviceMatrix(presenceOf(backend), backend.exportStatuses(), request),
      );
      const byId = new Map(engine.outages()?.map((outage) => [outage.id, outage]));
      for (const row of matrix.rows) {
        const { sinceMs, formerHomes } = byId.get(row.id) ?? {};
        row.downSinceMs = sinceMs;
        if (formerHomes === undefined || request.id === '') continue;
        row.former = {
          homes: formerHomes.map((home) => ({ ...home, addresses: [...home.addresses] })),
        };
      }
      return matrix;
    }),
    listInstances: serve.unary(async (request, _signal, _by, inTurn) => {
      if (request.text !== '') await prepare('search', inTurn);
      const { rows, total, notUp } = await inSlices(listInstances(engine, request), inTurn);
      return inTurn(() => ({
        rows: rows.map(viewInstance),
        total,
        notUp,
        nowMs: backend.clock.nowMs(),
      }));
    }),
    getInstance: serve.unary(async ({ instanceId, serviceId }, _signal, _by, inTurn) => {
      await prepare('search', inTurn);
      return viewInstanceDetail(findInstance(engine, instanceId, serviceId));
    }),
    explain: serve.unary((request, _signal, _by, inTurn) => {
      requireRegistry(backend);
      requireText('subject', request.subject.trim());
      return explain(backend, request, inTurn);
    }),
    why: serve.unary((request, _signal, _by, inTurn) => {
      requireRegistry(backend);
      requireText('subject', request.subject.trim());
      return why(backend, request.subject, request, inTurn);
    }),
    getImpact: serve.unary(async (request, signal, _by, inTurn) => {
      requireRegistry(backend);
      // Not forwarded as a whole, because the leader asks no other replica on behalf of one.
      const { replicaCalls } = backend;
      const leader = replicaCalls?.otherLeader();
      const leading =
        leader === undefined
          ? undefined
          : await replicaCalls?.call(leader, 'getImpact', request).catch(() => undefined);
      const impact = leading ?? (await assessImpact(backend, request, { signal, inTurn }));
      return { ...impact, openCalls: await openCallsWith(backend, request.cluster) };
    }),
    getServiceUse: serve.unary(({ id }, signal) => {
      requireText('id', id);
      return serviceUse(backend, id, signal);
    }),
    tryAddresses: serve.unary(async ({ services, site }, signal) => {
      requireText('services', services.join(''));
      const tried = await engine.tryAddresses(services, site === '' ? undefined : site, signal);
      return { ...tried, atMs: backend.clock.nowMs() };
    }),
    suggest: serve.unary(async ({ text }, _signal, _by, inTurn) => {
      await prepare('search', inTurn);
      return inTurn(() => ({ subjects: [...suggest(engine, text)] }));
    }),
    listDifferences: serve.unary((request, _signal, _by, inTurn) => {
      requireRegistry(backend);
      return inSlices(compareSites(backend, request), inTurn);
    }),
    listActivity: serve.unary((request) => listActivity(backend, request)),
    listIncidents: serve.unary((request) => listIncidents(backend, request)),
    streamLogs: serve.stream((request, signal) => {
      const { previous = true } = request;
      return streamLogs(backend.logs, { ...request, previous }, signal);
    }),
    runDiagnostics: serve.stream(({ checks }, signal, inTurn) =>
      runChecks(backend.checkContext(), checks, signal, sharedChecks, inTurn),
    ),
  } satisfies Partial<ControlServiceServer>;
}
