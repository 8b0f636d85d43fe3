// What a cell of the matrix says, what can be done with it, and the same facts for an export.

import { foundText } from '../../proto/control/service-health.ts';
import type { MatrixCell, MatrixRow } from '../../proto/gen/syncer/control/v1/service_matrix.ts';
import type { Translate } from '../../proto/text/translate.ts';
import type { ExportColumn } from '../components/export-list.ts';

const unknown: MatrixCell = { kind: 'unknown', instances: 0, up: 0, sources: [] };

export function cellAt({ cells }: Pick<MatrixRow, 'cells'>, site: string): MatrixCell {
  // A site may be called `constructor`.
  return (Object.hasOwn(cells, site) ? cells[site] : undefined) ?? unknown;
}

export function cellText({ kind, instances: count, up }: MatrixCell, t: Translate): string {
  switch (kind) {
    case 'copies':
      return t(`ui.services.cell.${up === 0 ? 'copies-down' : kind}`, { count });
    case 'home':
    case 'kept':
    case 'held':
    case 'held-kept':
    case 'held-approved':
    case 'some-copies':
    case 'left-out':
    case 'none':
      return t(`ui.services.cell.${kind}`, { count, up });
    default:
      return t('ui.services.cell.unknown');
  }
}

/** Only instances that their own registry lists as UP, all of them, get a tick. */
export function homeTone({ instances, up }: MatrixCell): 'good' | 'warn' | 'bad' {
  return up === 0 ? 'bad' : up < instances ? 'warn' : 'good';
}

/** Joins the sources of a cell by their kind, across homes and versions. */
export function sourceGroups({ sources }: MatrixCell) {
  return Array.from(
    Map.groupBy(sources, ({ kind }) => kind),
    ([kind, group]) => ({
      kind,
      count: group.reduce((sum, { instances }) => sum + instances, 0),
      up: group.reduce((sum, { up }) => sum + up, 0),
      sites: [...new Set(group.map(({ site }) => site))],
    }),
  );
}

/** A change of the rules here that a cell offers. */
export interface Sharing {
  readonly site: string;
  readonly direction: 'export' | 'import';
  readonly share: boolean;
  /** The site that would be left without any instance; empty if there is none, or that is not known. */
  readonly leavesNoneAt: string;
}

/** More would make the menu longer than the window. Each is also offered in the row of its site. */
const maxImports = 3;

/** `row` must have its sources. A site only has rules for its own instances and its own registry. */
export function sharingsOf(row: Pick<MatrixRow, 'cells'>, site: string, own: string): Sharing[] {
  const between = (from: string, to: string): Sharing[] => {
    const { kind, sources } = cellAt(row, to);
    const source = sources.find((each) => each.site === from);
    if (source === undefined) return [];
    const isLast =
      kind === 'copies' && sources.every((each) => each.site === from || each.instances === 0);
    return [
      {
        site: from === own ? to : from,
        direction: from === own ? 'export' : 'import',
        share: source.kind === 'left-out',
        leavesNoneAt: isLast && source.instances > 0 ? to : '',
      },
    ];
  };
  if (site !== own) return [...between(own, site), ...between(site, own)];
  const homes = [...new Set(cellAt(row, own).sources.map((source) => source.site))];
  return homes.length > maxImports ? [] : homes.flatMap((home) => between(home, own));
}

/** Returns the id of a site's column, for the order and the export. */
export const siteColumn = (site: string): string => `site:${site}`;

export function exportColumns(sites: readonly string[], t: Translate): ExportColumn<MatrixRow>[] {
  return [
    { id: 'service', title: t('ui.column.service'), value: (row) => row.name },
    { id: 'app', title: t('ui.column.app'), value: (row) => row.app },
    { id: 'environment', title: t('ui.column.environment'), value: (row) => row.environment },
    {
      id: 'tenant',
      title: t('ui.instance.tenant'),
      value: (row) => `${row.domain}/${row.project}`,
    },
    {
      id: 'versions',
      title: t('ui.column.version'),
      value: (row) => row.versions.map(({ version }) => version),
    },
    {
      id: 'health',
      title: t('ui.services.health'),
      value: ({ health }) => t('ui.services.health-word', { health: health.replace('-', '_') }),
      json: (row) => row.health,
    },
    { id: 'found', title: t('ui.services.found-here'), value: (row) => foundText(row, t) },
    { id: 'instances', title: t('ui.column.instances'), value: (row) => row.instances },
    { id: 'up', title: t('ui.services.up'), value: (row) => row.up },
    { id: 'kept', title: t('ui.state.kept'), value: (row) => row.kept },
    { id: 'homes', title: t('ui.services.homes'), value: (row) => row.homes },
    ...sites.map((site) => ({
      id: siteColumn(site),
      title: site,
      value: (row: MatrixRow) => cellText(cellAt(row, site), t),
    })),
  ];
}
