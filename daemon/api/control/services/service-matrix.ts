// The matrix of services by site: filtered, sorted and paged by the daemon. Only the rows of the page get their cells.

import { isDeepStrictEqual } from 'node:util';
import { compactCells } from '../../../../proto/control/compact-matrix.ts';
import { compareNames } from '../../../../proto/text/compare-names.ts';
import { wrongArgument } from '../../../../proto/errors.ts';
import type {
  HealthCount,
  MatrixCell,
  MatrixRow,
  ServiceMatrix,
  ServiceMatrixRequest,
} from '../../../../proto/gen/syncer/control/v1/service_matrix.ts';
import { versionlessKey, type ServiceKey } from '../../../model/service.ts';
import {
  foundHere,
  serviceHealths,
  type Found,
  type OriginCounts,
  type Presence,
  type ServicePresence,
} from '../../../model/service-presence.ts';
import { compareStrings } from '../../../support/compare-strings.ts';
import { finish } from '../../../support/steps.ts';
import { takePage } from '../page.ts';
import { pageOf, takeSortedPage, type Columns } from '../page-request.ts';
import { ServiceCells } from './service-cells.ts';
import { ruleDecisions } from './service-rules.ts';

/** All versions of a service. */
interface Row {
  readonly id: string;
  readonly key: ServiceKey;
  readonly versions: readonly ServicePresence[];
  readonly origins: readonly OriginCounts[];
  readonly found: Found;
  /** The position of its health in `serviceHealths`. */
  readonly rank: number;
  readonly lowerName: string;
  readonly lowerApp: string;
  readonly serviceIds: readonly string[];
}

/** What does not depend on the request. */
interface Overview extends Pick<ServiceMatrix, 'healths' | 'sites' | 'hasEnvironments' | 'apps'> {
  readonly presence: Presence;
  readonly all: readonly Row[];
}

const namesShown = 3;
const siteColumn = 'site:';
const attentionRanks = serviceHealths.indexOf('kept');
/** Somebody who types a filter asks many times between two changes. Weak, because nobody may ask again. */
let last: WeakRef<Overview> | undefined;

export function serviceMatrix(
  presence: Presence,
  streams: ConstructorParameters<typeof ServiceCells>[1],
  request: ServiceMatrixRequest,
): ServiceMatrix {
  const cells = new ServiceCells(presence, streams);
  const views: Readonly<Record<string, (row: Row) => boolean>> = {
    all: () => true,
    attention: ({ rank }) => rank < attentionRanks,
    single: ({ origins }) => cells.homesOf(origins).length === 1,
    'left-out': ({ origins }) => cells.isLeftOutSomewhere(origins),
  };
  const view = Object.entries(views).find(([name]) => name === (request.view || 'all'));
  if (view === undefined) throw wrongArgument('view', request.view, Object.keys(views).join(', '));
  const { offset, limit, sortBy = '', descending = false } = request;
  const page = pageOf({ offset, limit, sortBy, descending });
  const columns: Columns<Row> = {
    service: ({ key }) => key.name,
    found: ({ found }) => found.up,
    homes: ({ origins }) => {
      const homes = cells.homesOf(origins);
      return `${homes.length} ${homes.toSorted(compareStrings).join()}`;
    },
    // Any name is accepted, so that a link still opens after its site is gone.
    [sortBy.startsWith(siteColumn) ? sortBy : `${siteColumn}NAME`]: ({ origins, id }: Row) =>
      sizeOf(cells.cellOf(sortBy.slice(siteColumn.length), origins, id)),
  };

  const { all, sites, healths, hasEnvironments, apps } = buildOverview(presence);
  const matching = all.filter(filterOf(request, cells));
  const shown = matching.filter(view[1]);
  const { rows } = finish(
    sortBy === ''
      ? takePage(shown, worstFirst, page)
      : takeSortedPage(shown, page, columns, worstFirst),
  );
  return {
    rows: rows.map((row) => ({
      ...viewRow(row, sites, cells, request),
      ...(request.id !== '' && { rules: { decisions: ruleDecisions(row.versions, presence) } }),
    })),
    total: shown.length,
    groups: countHealths(shown),
    views: Object.fromEntries(
      Object.entries(views).map(([name, has]) => [name, matching.filter(has).length]),
    ),
    healths,
    sites,
    hasEnvironments,
    apps,
  };
}

function buildOverview(presence: Presence): Overview {
  const known = last?.deref();
  const changes = known && changesBetween(known.presence, presence);
  if (known !== undefined && changes?.size === 0) return known;
  const all =
    known === undefined || changes === undefined
      ? Array.from(Map.groupBy(presence.services, idOf), ([id, all]) => rowOf(id, all, presence))
      : known.all.map((row) => updated(row, changes, presence));
  const overview = {
    presence,
    all,
    healths: countHealths(all),
    sites: sitesOf(presence, all),
    hasEnvironments: all.some(({ key }) => key.environment !== all[0]?.key.environment),
    apps: [...new Set(all.map(({ key }) => key.app))].sort(compareStrings),
  };
  last = new WeakRef(overview);
  return overview;
}

/** The services that have changed, as they were and as they are. */
type Changes = ReadonlyMap<ServicePresence, ServicePresence>;

/** Returns `undefined` if sites have changed, or services have come or gone. One that has not changed keeps its object. */
function changesBetween(
  { services, ...sites }: Presence,
  { services: servicesNow, ...sitesNow }: Presence,
): Changes | undefined {
  if (services.length !== servicesNow.length || !isDeepStrictEqual(sites, sitesNow)) {
    return undefined;
  }
  const changes = new Map<ServicePresence, ServicePresence>();
  const hasSameRows = services.every((service, at) => {
    const now = servicesNow[at] ?? service;
    if (now === service) return true;
    changes.set(service, now);
    return idOf(now) === idOf(service);
  });
  return hasSameRows ? changes : undefined;
}

function updated(row: Row, changes: Changes, presence: Presence): Row {
  if (!row.versions.some((version) => changes.has(version))) return row;
  const versions = row.versions.map((version) => changes.get(version) ?? version);
  return rowOf(row.id, versions, presence);
}

function rowOf(id: string, versions: readonly ServicePresence[], presence: Presence): Row {
  const [first, second] = versions as [ServicePresence, ...ServicePresence[]];
  const origins = second === undefined ? first.origins : versions.flatMap((each) => each.origins);
  const found = foundHere(origins, presence);
  return {
    id,
    key: first.key,
    versions,
    origins,
    found,
    rank: serviceHealths.indexOf(found.health),
    lowerName: first.key.name.toLowerCase(),
    lowerApp: first.key.app.toLowerCase(),
    serviceIds: versions.map(({ serviceId }) => serviceId),
  };
}

function idOf({ key }: ServicePresence): string {
  return versionlessKey(key);
}

function filterOf(request: ServiceMatrixRequest, cells: ServiceCells): (row: Row) => boolean {
  const { id, app, site, text } = request;
  const lower = text.toLowerCase();
  const name = request.name?.toLowerCase();
  return (row) =>
    (id === '' || row.id === id || row.serviceIds.includes(id)) &&
    (name === undefined || row.lowerName === name) &&
    (app === '' || row.key.app === app) &&
    (row.lowerName.includes(lower) ||
      row.lowerApp.includes(lower) ||
      row.serviceIds.includes(text)) &&
    (site === '' || cells.homesOf(row.origins).includes(site));
}

/** Includes sites of which only copies are left. */
function sitesOf({ site, peers }: Presence, rows: readonly Row[]): string[] {
  const others = new Set(peers);
  for (const { origins } of rows) for (const origin of origins) others.add(origin.site);
  others.delete(site);
  return [site, ...[...others].sort(compareNames)];
}

function worstFirst(left: Row, right: Row): number {
  return (
    left.rank - right.rank ||
    compareStrings(left.key.name, right.key.name) ||
    compareStrings(left.id, right.id)
  );
}

/** Orders cells by their instances, then by how many are up. Cells without instances come first, each kind together. */
function sizeOf({ kind, instances, up }: MatrixCell): number {
  if (instances === 0) return ['unknown', 'none', 'left-out'].indexOf(kind) - 3;
  return instances + up / (instances + 1);
}

function countHealths(rows: readonly Row[]): HealthCount[] {
  const groups = Map.groupBy(rows, ({ found }) => found.health);
  return serviceHealths.flatMap((health) => {
    const group = groups.get(health) ?? [];
    const first = finish(takePage(group, worstFirst, { offset: 0, limit: namesShown }));
    const names = first.rows.map(({ key }) => key.name);
    const unconfirmed = health === 'unknown' ? group.flatMap(({ origins }) => origins) : [];
    const sites = new Set(unconfirmed.filter(({ foundUp }) => foundUp > 0).map(({ site }) => site));
    return group.length === 0 ? [] : [{ health, count: group.length, names, sites: [...sites] }];
  });
}

function viewRow(
  { id, key, versions, origins, found }: Row,
  sites: readonly string[],
  cells: ServiceCells,
  request: ServiceMatrixRequest,
): MatrixRow {
  const { domain, project, environment, app, name } = key;
  const bySite = sites.map((site) => [site, cells.cellOf(site, origins, id)] as const);
  return {
    id,
    domain,
    project,
    environment,
    app,
    name,
    versions: versions
      .map(({ key: { version }, serviceId }) => ({ version, serviceId }))
      .sort((left, right) => compareNames(left.version, right.version)),
    ...found,
    homes: cells.homesOf(origins).toSorted(compareStrings),
    ...viewCells(bySite, request),
  };
}

function viewCells(
  bySite: readonly (readonly [string, MatrixCell])[],
  { id, compact = false }: ServiceMatrixRequest,
): Pick<MatrixRow, 'cells' | 'usual'> {
  if (id !== '') return { cells: Object.fromEntries(bySite) };
  const brief = bySite.map(([site, cell]): [string, MatrixCell] => [
    site,
    { ...cell, sources: [] },
  ]);
  if (compact) return compactCells(brief);
  return { cells: Object.fromEntries(brief.filter(([, { kind }]) => kind !== 'unknown')) };
}
