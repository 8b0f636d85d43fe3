// Answers the daemon's contract for one scenario. Lists are filtered, sorted and paged by the
// daemon's own code, so that the page meets the real behaviour; orders change what is shown next.

import { setTimeout as sleep } from 'node:timers/promises';
import { listInstances, findInstance } from '../../../daemon/api/control/instance-list.ts';
import {
  viewInstance,
  viewInstanceDetail,
  viewKey,
  viewService,
} from '../../../daemon/api/control/row-view.ts';
import { listServices } from '../../../daemon/api/control/service-list.ts';
import { serviceMatrix } from '../../../daemon/api/control/service-matrix.ts';
import { serviceKeyText, withoutVersion } from '../../../daemon/model/service.ts';
import type { InstanceFilter, InstanceRow } from '../../../daemon/sync/types.ts';
import { impactOf } from '../../../daemon/api/control/impact.ts';
import { suggest } from '../../../daemon/api/control/suggest.ts';
import { why } from '../../../daemon/api/control/why.ts';
import type {
  HeldRemoval,
  PauseResponse,
  PlanItem,
  State,
  Token,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonHandlers } from '../../../proto/ipc/contract.ts';
import { topologyOf } from '../../../proto/topology.ts';
import { FakeConfiguration } from './configuration.ts';
import type { Role } from '../../../proto/control/roles.ts';
import { breakAll, failure } from './broken.ts';
import { explain } from './explanation.ts';
import { fakeHeld } from './held.ts';
import { proposalFor } from '../../../daemon/api/control/rewrite-proposal.ts';
import { createFakePool } from './pool.ts';
import { fakeProbes } from './probes.ts';
import { makeInstances, makeServices } from './instances.ts';
import { fakeMove } from './move.ts';
import { createFakeRules } from './rules.ts';
import type { Scenario } from './scenario.ts';
import { fakeRetire, siteHistoryOf } from './site-history.ts';
import { makePresence, makeReports } from './services.ts';
import { ownCluster, privateCopiesOf, sitesOf } from './sites.ts';
import { makeState, pausesAtStart, serviceCounts } from './state.ts';
import { fakeReplicas } from './replicas.ts';
import { recordOf } from './record.ts';
import { makeActivity } from './story.ts';
import { whySources } from './why-sources.ts';

export interface FakeDaemonOptions {
  readonly scenario: Scenario;
  /** Stands still when given: for pictures that are compared. */
  readonly frozenMs?: number;
  /** Of who looks at the page. */
  readonly role?: Role;
  /** Who may take part in the pool. */
  readonly standing?: 'open' | 'closed';
}

/** Returns the handlers of a daemon that is as the scenario says. */
export function createFakeDaemon({
  scenario,
  frozenMs,
  role = 'administrator',
  standing = 'closed',
}: FakeDaemonOptions): DaemonHandlers {
  const startMs = frozenMs ?? Date.now();
  const now = (): number => frozenMs ?? Date.now();
  let tokens: readonly Token[] = [];
  const configuration = new FakeConfiguration();
  /** The empty name stands for all. */
  const paused = pausesAtStart(scenario, startMs);
  let rows: readonly InstanceRow[] = makeInstances(scenario, startMs);
  let held: readonly HeldRemoval[] = rows
    .filter(({ state }) => state === 'held')
    .map((row) => ({
      id: row.instance.instanceId,
      cluster: row.originCluster,
      originServiceId: row.instance.serviceId,
      originInstanceId: row.originInstanceId,
      heldSinceMs: startMs - 780_000,
      reason: row.stateReason,
      decision: 'waiting',
      service: row.key.name,
      endpoint: row.instance.endpoints[0] ?? '',
    }));
  let isWaiting = scenario === 'wiped';
  const pool = createFakePool(scenario, standing);
  const activity = [...makeActivity(scenario, rows, startMs)];

  const engine = {
    instances: (filter: InstanceFilter): Iterable<InstanceRow> => filtered(rows, filter),
    services: () => makeServices(rows),
    presence: () => makePresence(scenario, rows),
    status: () => ({ cluster: ownCluster }) as never,
  };
  const state = (): State => {
    const waiting = new Map<string, number>();
    for (const { cluster } of held.filter(({ decision }) => decision === 'waiting'))
      waiting.set(cluster, (waiting.get(cluster) ?? 0) + 1);
    return makeState(scenario, startMs, now(), {
      paused,
      held: waiting,
      isWaiting,
      restartKeys: configuration.waiting,
      pool: pool.view(),
      ...serviceCounts(rows),
    });
  };
  const pauseAnswer = (): PauseResponse => ({
    pausedAll: paused.has(''),
    pausedClusters: [...paused.keys()].filter((cluster) => cluster !== ''),
  });
  const review = fakeHeld(
    () => rows,
    () => held,
    activity,
  );
  const select = (selection: Selection): readonly HeldRemoval[] =>
    'group' in selection
      ? select({ ids: [...review.idsOf(selection.group)] })
      : held.filter(({ id, cluster }) =>
          'ids' in selection
            ? selection.ids.includes(id)
            : 'cluster' in selection
              ? cluster === selection.cluster
              : true,
        );
  const broken = scenario === 'error';
  const sources = whySources({ rows: () => rows, instances: engine.instances, state, activity });

  const handlers: DaemonHandlers = {
    version: async () => ({
      version: '0.1.0',
      apiMin: 1,
      apiMax: 1,
      compatible: true,
      runtime: 'node v24.21.0',
      pid: 4_242,
      startedMs: startMs - 7_320_000,
      dataDirectory: '/var/lib/syncer',
      user: 'syncer',
    }),
    async *watchState({ minIntervalMs }, signal) {
      while (!signal.aborted) {
        yield state();
        if (broken) throw failure();
        await sleep(Math.max(250, minIntervalMs), undefined, { signal }).catch(() => undefined);
      }
    },
    topology: async () => topologyOf(state()),
    services: async (request) => {
      const { rows: page, total } = listServices(engine, request);
      return { rows: page.map(viewService), total };
    },
    serviceMatrix: async (request) =>
      serviceMatrix(engine.presence(), makeReports(scenario), request),
    instances: async (request) => {
      const { rows: page, total, notUp } = listInstances(engine, request);
      return { rows: page.map(viewInstance), total, notUp, nowMs: now() };
    },
    instance: async ({ instanceId, serviceId }) =>
      viewInstanceDetail(findInstance(engine, instanceId, serviceId)),
    explain: async ({ subject }) => explain(rows, subject, activity),
    why: async ({ subject }) => why(sources, subject),
    impact: (request) =>
      impactOf(
        {
          engine: { ...sources.engine, services: () => [] },
          importLinks: () => [],
          consumersOf: async ({ serviceId }) =>
            serviceId.length % 2 === 0 ? [{ name: 'checkout' }] : [],
        },
        request,
        new AbortController().signal,
      ),
    suggest: async ({ text }) => ({ subjects: [...suggest(sources.engine, text)] }),
    plan: async () => ({
      items: held.map((removal) => planItem(rows, removal)),
      unchanged: rows.length - held.length,
      leftOut: [],
      idleRules: [],
      offers: [],
      problems: [],
      effects: undefined,
    }),
    ...createFakeRules(scenario, () => rows),
    differences: async ({ cluster }) => {
      const gone = held.filter((removal) => removal.cluster === cluster);
      const differences = gone.map((removal) => ({
        kind: 'held',
        cluster,
        service: planItem(rows, removal).service,
        instanceId: removal.id,
        originInstanceId: removal.originInstanceId,
        endpoints: ['rest://10.0.0.7:8080'],
        reason: removal.reason,
        sinceMs: removal.heldSinceMs,
      }));
      const proposals = privateCopiesOf(scenario).map((one) => ({
        ...proposalFor(one.cluster, one.networks),
        inferred: true,
      }));
      return { nowMs: now(), sites: [], differences, total: differences.length, proposals };
    },
    held: async ({ cluster }) => ({
      held: held.filter((removal) => cluster === '' || removal.cluster === cluster),
    }),
    ...review.handlers,
    approve: async ({ selection }) => {
      const gone = new Set(select(selection).map(({ id }) => id));
      held = held.filter(({ id }) => !gone.has(id));
      rows = rows.filter(({ instance }) => !gone.has(instance.instanceId));
      return { count: gone.size };
    },
    keep: async ({ selection }) => {
      const kept = new Set(select(selection).map(({ id }) => id));
      held = held.map((one) => (kept.has(one.id) ? { ...one, decision: 'keep' } : one));
      return { count: kept.size };
    },
    pause: async ({ cluster, untilMs }) => {
      paused.set(cluster, { sinceMs: paused.get(cluster)?.sinceMs ?? now(), untilMs });
      return pauseAnswer();
    },
    resume: async ({ cluster }) => {
      if (cluster === '') paused.clear();
      else paused.delete(cluster);
      return pauseAnswer();
    },
    siteHistory: async ({ site }) => siteHistoryOf(state(), site),
    retire: async (request) => fakeRetire(rows, request),
    stopWaiting: async () => {
      const ended = isWaiting;
      isWaiting = false;
      return { ended };
    },
    query: async ({ service }) => ({
      asked: sitesOf(scenario).length + 1,
      answers: engine
        .services()
        .filter(({ name }) => name === service)
        .slice(0, 1)
        .map((found) => ({
          cluster: 'shanghai',
          node: 'shanghai-1',
          hits: [
            {
              service: viewKey(found),
              serviceId: found.serviceId,
              instances: rows
                .filter(
                  ({ key, originCluster }) => key.name === service && originCluster === 'shanghai',
                )
                .slice(0, 3)
                .map(({ instance }) => ({
                  instanceId: instance.instanceId,
                  endpoints: [...instance.endpoints],
                  hostName: instance.hostName,
                  status: instance.status,
                })),
            },
          ],
          total: 4,
          truncated: false,
          error: '',
        })),
      silent: sitesOf(scenario)
        .filter(({ link }) => link !== 'connected')
        .map(({ name }) => name),
    }),
    leave: async () => ({ shortLeases: 0 }),
    forceLeave: async () => ({}),
    ...pool.handlers,
    ...fakeReplicas(state),
    ...fakeMove(scenario, now),
    ...recordOf(scenario, activity, startMs, frozenMs !== undefined),
    config: async () => configuration.view(),
    validateConfig: async ({ changes }) => configuration.validate(changes),
    applyConfig: async ({ expectedVersion, changes }) =>
      configuration.apply(expectedVersion, changes),
    rollBackConfig: async ({ expectedVersion }) => configuration.rollBack(expectedVersion),
    whoAmI: async () => ({ name: role === 'administrator' ? '' : 'li', via: 'token', role }),
    tokens: async () => ({ tokens: [...tokens] }),
    async createToken({ name, role: given, forMs }) {
      const expiresMs = forMs === undefined ? undefined : now() + forMs;
      const by = { name: 'li', via: 'local', role: 'administrator' };
      const token = { name, role: given, createdMs: now(), expiresMs, by };
      tokens = [...tokens, token];
      return { token, secret: `syncer_${'x'.repeat(43)}` };
    },
    async withdrawToken({ name }) {
      tokens = tokens.filter((token) => token.name !== name);
      return {};
    },
    restart: async () => {
      configuration.waiting = [];
      return null;
    },
    ...fakeProbes,
  };
  return broken ? breakAll(handlers) : handlers;
}

type Selection = Parameters<DaemonHandlers['approve']>[0]['selection'];

function* filtered(rows: readonly InstanceRow[], filter: InstanceFilter): Iterable<InstanceRow> {
  const text = filter.text?.toLowerCase() ?? '';
  for (const row of rows) {
    if (filter.cluster !== undefined && row.originCluster !== filter.cluster) continue;
    if (filter.state !== undefined && row.state !== filter.state) continue;
    if (filter.service !== undefined && withoutVersion(serviceKeyText(row.key)) !== filter.service)
      continue;
    if (text === '' || holds(row, text)) yield row;
  }
}

function holds({ key, instance, originInstanceId }: InstanceRow, text: string): boolean {
  return (
    key.name.includes(text) ||
    instance.instanceId.includes(text) ||
    originInstanceId.includes(text) ||
    instance.hostName.includes(text) ||
    instance.endpoints.some((endpoint) => endpoint.toLowerCase().includes(text))
  );
}

function planItem(rows: readonly InstanceRow[], removal: HeldRemoval): PlanItem {
  const row = rows.find(({ instance }) => instance.instanceId === removal.id);
  return {
    action: 'remove',
    cluster: removal.cluster,
    service: row === undefined ? undefined : viewInstance(row).key,
    originInstanceId: removal.originInstanceId,
    instanceId: removal.id,
    reason: removal.reason,
    held: true,
    changes: [],
    endpoints: [],
    endpointsBefore: [],
  };
}
