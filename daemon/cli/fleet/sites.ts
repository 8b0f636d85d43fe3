// `syncer sites`: the sites of the pool, with their replicas. At a manager, with their own reports.

import type {
  ManagedSite,
  SiteReport,
  Topology,
  TopologyCluster,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import { failuresOf, fleetSites, judgeFleet, syncerVersions } from '../../../proto/status/fleet.ts';
import type { FleetSite } from '../../../proto/status/fleet-site.ts';
import { failureIncident } from '../../../proto/status/incidents.ts';
import { harmless } from '../../../proto/text/harmless.ts';
import type { CommandSpec } from '../command.ts';
import type { Session } from '../session.ts';
import { printCondition, printGroup, siteCell } from '../status-view.ts';
import { markOf } from '../style.ts';
import { removeCommand, replaceCommand } from './machines.ts';
import { fetchManagedSites } from './targets.ts';

const listCommand: CommandSpec = {
  name: 'list',
  about: 'cli.about.sites-list',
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
    const state = await client.call('getState', { strict: true });
    if (managed.length > 0) {
      printFleet(session, fleetSites(managed, state));
      return;
    }
    const versions = syncerVersions(state);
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
      {
        title: t('cli.column.version'),
        spare: true,
        cell: ({ name }) => (versions.get(name) ?? '') || '–',
      },
    ]);
  },
};

export const sitesCommand: CommandSpec = {
  name: 'sites',
  about: 'cli.about.sites',
  examples: [],
  subcommands: [listCommand, removeCommand, replaceCommand],
  defaultSubcommand: 'list',
};

/** A managed site stays listed after the pool has forgotten its syncers. */
function withReports({ clusters, nowMs }: Topology, managed: readonly ManagedSite[]) {
  const reports = new Map(
    managed.map(({ name, report, ...facts }) => [
      name,
      report && { ...report, ...facts, ageMs: Math.max(0, nowMs - facts.seenMs) },
    ]),
  );
  const forgotten = [...reports.keys()]
    .filter((name) => !clusters.some((one) => one.name === name))
    .map((name): TopologyCluster => ({ name, self: false, replicas: [] }));
  return [...clusters, ...forgotten].map((site) => ({ ...site, report: reports.get(site.name) }));
}

/** The verdict, the sites with trouble first, and their problems. */
function printFleet(session: Session, sites: readonly FleetSite[]): void {
  const { t, words, style } = session;
  const { headline, detail } = judgeFleet(sites);
  session.line(style.paint(session.renderText(headline), 'strong'));
  if (detail.length > 0) session.paragraph(detail.map(session.renderText).join(' '));
  session.line();
  const reported =
    (read: (report: SiteReport) => string) =>
    ({ managed }: FleetSite) =>
      (managed?.report === undefined ? '' : read(managed.report)) || '–';
  const seenCell = ({ seen }: FleetSite): string =>
    seen === 'now'
      ? t('cli.fleet.now')
      : seen === undefined
        ? '–'
        : words.ago(seen, session.nowMs());
  session.table(sites, [
    {
      title: t('cli.column.cluster'),
      cell: ({ name, isOwn }) => (isOwn ? t('cli.say.own', { name }) : name),
    },
    {
      title: t('cli.column.state'),
      cell: ({ tone, text }) => siteCell(session, { tone, word: text }),
    },
    { title: t('cli.column.registry'), spare: true, cell: reported((one) => one.registryKind) },
    { title: t('cli.column.address'), wide: true, cell: reported((one) => one.registryAddress) },
    {
      title: t('cli.column.replicas'),
      wide: true,
      cell: reported((one) => replicas({ replicas: one.syncers })),
    },
    {
      title: t('cli.column.version'),
      cell: ({ version, isBehind, isOnTrial }) =>
        isOnTrial || isBehind
          ? t(isOnTrial ? 'cli.fleet.on-trial' : 'cli.fleet.behind', { version })
          : version || '–',
    },
    { title: t('cli.column.role'), wide: true, cell: ({ managed }) => managed?.role ?? '–' },
    { title: t('cli.fleet.seen'), cell: seenCell },
  ]);
  // The verdict has already said all about a single one.
  for (const failure of failuresOf(sites).filter(({ remedy }) => !detail.includes(remedy))) {
    session.line();
    printGroup(session, [failureIncident(failure)], session.nowMs());
  }
  for (const { name, isOwn, problems } of sites.filter((one) => one.problems.length > 0)) {
    session.line(`\n${style.paint(harmless(name), 'strong')}`);
    const there = isOwn ? session : session.at({ site: name });
    for (const problem of problems) printCondition(there, problem, session.nowMs());
  }
}

/** Each replica with its mark. */
function replicas({ replicas: list }: Pick<TopologyCluster, 'replicas'>): string {
  return list
    .map(
      ({ node, status, leader }) => `${markOf(status).mark}${leader === true ? '*' : ''} ${node}`,
    )
    .join(', ');
}
