// The matrix of services by site: filtered, sorted and paged by the daemon. Only the rows of the page get their cells.

import { isDeepStrictEqual } from 'node:util';
import { compareNames } from '../../../proto/site-state.ts';
import { wrongArgument } from '../../../proto/errors.ts';
import type {
  HealthCount,
  MatrixCell,
  MatrixRow,
  ServiceMatrix,
  ServiceMatrixRequest,
} from '../../../proto/gen/syncer/control/v1/service_matrix.ts';
import { serviceKeyText, withoutVersion, type ServiceKey } from '../../model/service.ts';
import {
  foundHere,
  serviceHealths,
  type Found,
  type OriginCounts,
  type Presence,
  type ServicePresence,
} from '../../model/service-presence.ts';
import { compareStrings } from '../../support/compare-strings.ts';
import { takePage } from './page.ts';
import { pageOf } from './page-request.ts';
import { ServiceCells } from './service-cells.ts';

/** All versions of a service. */
interface Row {
  readonly id: string;
  readonly key: ServiceKey;
  readonly versions: readonly ServicePresence[];
  readonly origins: readonly OriginCounts[];
  readonly found: Found;
  /** The position of its health in `serviceHealths`. */
  readonly rank: number;
  /** Name and app in lower case. */
  readonly searched: readonly [string, string];
}

/** What does not depend on the request. */
interface Overview extends Pick<ServiceMatrix, 'healths' | 'sites' | 'hasEnvironments' | 'apps'> {
  readonly presence: Presence;
  readonly all: readonly Row[];
}

const namesShown = 3;
const attentionRanks = serviceHealths.indexOf('empty');
/** Building the id of each service anew would take most of the time of a request. */
const ids = new WeakMap<ServicePresence, string>();
/** Somebody who types a filter asks many times between two changes. Weak, because nobody may ask again. */
let last: WeakRef<Overview> | undefined;

export function serviceMatrix(
  presence: Presence,
  links: ConstructorParameters<typeof ServiceCells>[1],
  request: ServiceMatrixRequest,
): ServiceMatrix {
  const cells = new ServiceCells(presence, links);
  const views: Readonly<Record<string, (row: Row) => boolean>> = {
    all: () => true,
    attention: ({ rank }) => rank < attentionRanks,
    single: ({ origins }) => cells.homesOf(origins).length === 1,
    'left-out': ({ origins }) => cells.isLeftOutSomewhere(origins),
  };
  const view = Object.entries(views).find(([name]) => name === (request.view || 'all'));
  if (view === undefined) throw wrongArgument('view', request.view, Object.keys(views).join(', '));
  const page = pageOf({ ...request, sortBy: '', descending: false });

  const { all, sites, healths, hasEnvironments, apps } = overviewOf(presence);
  const matching = all.filter(filterOf(request, cells));
  const shown = matching.filter(view[1]);
  return {
    rows: takePage(shown, worstFirst, page).rows.map((row) =>
      viewRow(row, sites, cells, request.id !== ''),
    ),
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

function overviewOf(presence: Presence): Overview {
  const known = last?.deref();
  if (known !== undefined && isSame(known.presence, presence)) return known;
  const all = rowsOf(presence);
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

/** A service that has not changed keeps its object. */
function isSame(
  { services, ...sites }: Presence,
  { services: now, ...sitesNow }: Presence,
): boolean {
  return (
    services.length === now.length &&
    services.every((service, at) => service === now[at]) &&
    isDeepStrictEqual(sites, sitesNow)
  );
}

function rowsOf(presence: Presence): readonly Row[] {
  return Array.from(Map.groupBy(presence.services, idOf), ([id, versions]) => {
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
      searched: [first.key.name.toLowerCase(), first.key.app.toLowerCase()],
    };
  });
}

function idOf(service: ServicePresence): string {
  let id = ids.get(service);
  if (id === undefined) ids.set(service, (id = withoutVersion(serviceKeyText(service.key))));
  return id;
}

function filterOf(request: ServiceMatrixRequest, cells: ServiceCells): (row: Row) => boolean {
  const { id, app, site } = request;
  const text = request.text.toLowerCase();
  const hasId = ({ versions }: Row, wanted: string): boolean =>
    versions.some(({ serviceId }) => serviceId === wanted);
  const hasText = (field: string): boolean => field.includes(text);
  return (row) =>
    (id === '' || row.id === id || hasId(row, id)) &&
    (app === '' || row.key.app === app) &&
    (text === '' || row.searched.some(hasText) || hasId(row, request.text)) &&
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

function countHealths(rows: readonly Row[]): HealthCount[] {
  const groups = Map.groupBy(rows, ({ found }) => found.health);
  return serviceHealths.flatMap((health) => {
    const group = groups.get(health) ?? [];
    const first = takePage(group, worstFirst, { offset: 0, limit: namesShown });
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
  withSources: boolean,
): MatrixRow {
  const { domain, project, environment, app, name } = key;
  const known = sites.flatMap((site): [string, MatrixCell][] => {
    const cell = cells.cellOf(site, origins);
    if (withSources) return [[site, cell]];
    return cell.kind === 'unknown' ? [] : [[site, { ...cell, sources: [] }]];
  });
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
    health: found.health,
    instances: found.total,
    up: found.up,
    kept: found.kept,
    homes: cells.homesOf(origins).toSorted(compareStrings),
    cells: Object.fromEntries(known),
  };
}
