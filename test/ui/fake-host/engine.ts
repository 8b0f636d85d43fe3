// What the sync engine would know in a scenario, and what the commands of people change of it.

import { serviceOf } from '../../../daemon/move/report/report.fixture.ts';
import { because } from '../../../daemon/model/reason.ts';
import { serviceKeyText, withoutVersion } from '../../../daemon/model/service.ts';
import { Incidents } from '../../../daemon/sync/history/incidents.ts';
import type {
  HeldSelection,
  InstanceFilter,
  InstanceRow,
  SyncEngine,
  SyncStatus,
} from '../../../daemon/sync/types.ts';
import { instanceSteps } from './explanation.ts';
import { heldOf } from './held.ts';
import { makeServices, oncePerRows, servicesDown } from './instances.ts';
import { heardSites, peerOf } from './peers.ts';
import { knownServices, makePresence } from './services.ts';
import { nativeCount, ownSiteName, ownKindOf } from './sites.ts';
import type { Situation } from './situation.ts';

/** `changed` is called after each command. */
export function engineOf(situation: Situation, changed: () => void) {
  const { activity, pauses, kept, clock } = situation;
  const incidents = new Incidents();
  for (const entry of activity.toReversed()) incidents.take(entry);
  const dismissed = new Set<string>();
  const outages = () => countsOf(situation.rows).down.filter(({ id }) => !dismissed.has(id));
  const heldRows = () => situation.rows.filter(({ state }) => state === 'held');
  const idsOf = (selection: HeldSelection): readonly string[] =>
    heldOf(situation)
      .filter(({ id }) => !('ids' in selection) || selection.ids.includes(id))
      .filter(({ cluster }) => !('cluster' in selection) || selection.cluster === cluster)
      .map(({ id }) => id);

  return {
    incidents: incidents.all,
    status: () => statusOf(situation),
    instances: (filter) => filtered(situation.rows, filter),
    services: () => makeServices(situation.rows),
    presence: () => makePresence(situation),
    knownServices: () => knownServices(situation.rows),
    outages: () => (situation.isWaiting ? undefined : outages()),
    dismissServices(ids) {
      const chosen = outages().filter(({ id }) => ids?.includes(id) ?? true);
      for (const { id } of chosen) dismissed.add(id);
      changed();
      return chosen.map(({ key }) => `${key.app}/${key.name}`);
    },
    originalEndpoints: (site) =>
      situation.sites.flatMap(({ name, privateEndpoint = [] }) =>
        name === site ? privateEndpoint : [],
      ),
    lookupOffered(site, name) {
      const found = [...filtered(situation.rows, { cluster: site })].filter(
        ({ key }) => key.name === name,
      );
      return found.slice(0, 1).map(({ key, instance: { serviceId } }) => ({
        service: serviceOf(name, { ...key, serviceId }),
        instances: found.map(({ instance }) => instance),
      }));
    },
    instanceSteps,
    /** Opens no connection: only the addresses of connected sites answer. */
    tryAddresses: async (services, siteName) => ({
      omitted: 0,
      addresses: services.flatMap((service) =>
        [...filtered(situation.rows, { service, ...(siteName && { cluster: siteName }) })].flatMap(
          ({ originCluster: site, instance }) => {
            const isAway = situation.sites.some(
              ({ name, link }) => name === site && link !== 'connected',
            );
            const result = isAway ? 'silent' : instance.status === 'UP' ? 'open' : 'refused';
            return instance.endpoints.map(
              (endpoint) => ({ service, site, endpoint, result }) as const,
            );
          },
        ),
      ),
    }),
    held: () => heldOf(situation),
    differences: (site) =>
      heldRows()
        .filter(({ originCluster }) => site === undefined || originCluster === site)
        .map((row) => ({ kind: 'held', row, reason: reasonOf(row), sinceMs: row.sinceMs })),
    *planInSteps(rules) {
      yield;
      const dropped = situation.rows.filter(
        ({ key, originCluster }) =>
          rules?.absence.kind === 'drop' && key.name === 'orders' && originCluster === 'shanghai',
      );
      const rows = [...heldRows(), ...dropped];
      return {
        items: rows.map((row) => ({
          action: 'remove',
          cluster: row.originCluster,
          service: row.key,
          originInstanceId: row.originInstanceId,
          instanceId: row.instance.instanceId,
          reason: reasonOf(row),
          held: row.state === 'held',
          changes: [],
        })),
        unchanged: situation.rows.length - rows.length,
        leftOut: [],
      };
    },
    closing(site) {
      const copies = situation.rows.filter(({ originCluster }) =>
        site === undefined ? originCluster !== ownSiteName : originCluster === site,
      );
      return Array.from(Map.groupBy(copies, ({ key }) => key.name).values(), (group) => ({
        ...group[0]!.key,
        copies: group.length,
        isRemoved: true,
      }));
    },
    async approve(selection) {
      const gone = new Set(idsOf(selection));
      situation.rows = situation.rows.filter(({ instance }) => !gone.has(instance.instanceId));
      changed();
      return gone.size;
    },
    async keep(selection) {
      const ids = idsOf(selection);
      for (const id of ids) kept.add(id);
      changed();
      return ids.length;
    },
    pause(site = '', untilMs, _by, direction) {
      const stopsExport =
        direction === undefined ? pauses.get(site)?.stopsExport : direction === 'both' || undefined;
      pauses.set(site, {
        sinceMs: pauses.get(site)?.sinceMs ?? clock.nowMs(),
        untilMs,
        stopsExport,
      });
      changed();
    },
    resume(site) {
      if (site === undefined) pauses.clear();
      else pauses.delete(site);
      changed();
    },
    quarantine(site, isOn) {
      situation.quarantined[isOn ? 'add' : 'delete'](site);
      changed();
    },
    quarantineEffect(site) {
      const names = Array.from(filtered(situation.rows, { cluster: site }), ({ key }) => key.name);
      return { copies: names.length, losing: [...new Set(names)].slice(0, 2), unlisted: 0 };
    },
    async stopWaiting() {
      const wasWaiting = situation.isWaiting;
      situation.isWaiting = false;
      changed();
      return wasWaiting;
    },
  } satisfies Partial<SyncEngine>;
}

function statusOf(situation: Situation): SyncStatus {
  const { scenario, startMs, pauses, isWaiting } = situation;
  const waiting = heldOf(situation).filter(({ decision }) => decision === 'waiting');
  const held = Map.groupBy(waiting, ({ cluster }) => cluster);
  const peers = heardSites(situation).map((site) =>
    peerOf(site, situation, held.get(site.name)?.length ?? 0),
  );
  const natives = nativeCount(scenario);
  const copies = peers.reduce((sum, peer) => sum + peer.copies, 0);
  const missing = { instances: 12, services: 1, untilMs: startMs + 95_000 };
  return {
    cluster: ownSiteName,
    role: 'leader',
    registry: {
      kind: ownKindOf(scenario),
      address: 'http://127.0.0.1:30100',
      version: '2.3.0',
      findings: {},
      roundMs: 12,
      intervalMs: 50,
      readLoad: { share: 0.094, delayMs: 62, capped: false },
    },
    condition: isWaiting
      ? { state: 'unknown', reason: 'waiting-for-owners', detail: '', missing }
      : { state: 'answering' },
    conditionSinceMs: startMs - (isWaiting ? 25_000 : 7_318_000),
    pausedAll: pauses.has(''),
    exportPaused: pauses.get('')?.stopsExport,
    pausedSinceMs: pauses.get('')?.sinceMs,
    pausedUntilMs: pauses.get('')?.untilMs,
    serviceNames: countsOf(situation.rows).names,
    nativeServices: Math.ceil(natives / 12),
    nativeInstances: natives,
    foreignServices: Math.ceil(copies / 12),
    foreignInstances: copies,
    exportedServices: Math.ceil(natives / 12),
    exportedInstances: natives,
    exportEpoch: '01JDFB3Z8W',
    exportRevision: 48_213,
    queue: { waiting: 0, inFlight: 0, writesPerSecond: 0, etaMs: undefined },
    leases: {
      kept: copies,
      inTimeShare: copies === 0 ? undefined : 1,
      lastRoundMs: copies === 0 ? undefined : startMs - 4_000,
    },
    peers,
    conflicts: 0,
    moves: situation.move === undefined ? [] : [situation.move],
    storeProblem: undefined,
  };
}

const countsOf = oncePerRows((rows) => ({
  names: new Set(rows.map(({ key }) => key.name)).size,
  down: servicesDown(rows),
}));

const reasonOf = ({ originCluster: site }: InstanceRow) => because('absent', { cluster: site });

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
