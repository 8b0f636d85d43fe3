// `syncer sites`: the sites of the pool, with their replicas and their state.

import type {
  ManagedSite,
  Topology,
  TopologyCluster,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import type { CommandSpec } from '../command.ts';
import { markOf } from '../style.ts';
import { fetchManagedSites } from './targets.ts';

export const sitesCommand: CommandSpec = {
  name: 'sites',
  alias: 'clusters',
  about: 'cli.about.sites',
  examples: ['syncer sites', 'syncer sites --json'],
  list: true,
  async run(session) {
    const client = await session.connect();
    const topology = await client.call('getTopology', {});
    const managed = session.target === undefined ? await fetchManagedSites(session) : [];
    if (session.json) {
      session.printJson({ ...topology, clusters: withReports(topology, managed) });
      return;
    }
    const { t, words } = session;
    const count = (value: number | undefined): string =>
      value === undefined ? t('cli.say.unknown') : words.count(value);
    session.table(topology.clusters, [
      {
        title: t('cli.column.cluster'),
        cell: ({ name, self }) => (self ? t('cli.say.own', { name }) : name),
      },
      {
        title: t('cli.column.registry'),
        cell: ({ registryKind }) => registryKind ?? t('cli.say.unknown'),
      },
      { title: t('cli.column.replicas'), cell: replicas },
      {
        title: t('cli.column.services'),
        align: 'right',
        cell: ({ services }) => count(services),
      },
      {
        title: t('cli.column.instances'),
        align: 'right',
        cell: ({ instances }) => count(instances),
      },
    ]);
  },
};

/** A managed site stays listed after the pool has forgotten its syncers. */
function withReports({ clusters, nowMs }: Topology, managed: readonly ManagedSite[]): object[] {
  const byName = new Map<string, object>(clusters.map((one) => [one.name, one]));
  for (const { name, report, ...facts } of managed) {
    const site = byName.get(name) ?? { name, self: false, replicas: [] };
    const ageMs = Math.max(0, nowMs - facts.seenMs);
    byName.set(name, { ...site, report: { ...report, ...facts, ageMs } });
  }
  return [...byName.values()];
}

/** Each replica with its mark. */
function replicas({ replicas: list }: TopologyCluster): string {
  return list
    .map(
      ({ node, status, leader }) => `${markOf(status).mark}${leader === true ? '*' : ''} ${node}`,
    )
    .join(', ');
}
