// Translates the clusters and tasks of nacos-sync. Pure.

import type { DriverName } from '../../registry/driver-names.ts';
import { listOf, textOf } from './documents.ts';
import type { Cluster, NacosSyncData, Task } from './nacos-sync-data.ts';
import {
  appOf,
  inNamespace,
  loginOf,
  SetupBuilder,
  spellingsOf,
  subjectOf,
} from './setup-builder.ts';
import { differs, type ImportOptions, type Setup, type Site } from './setup.ts';

const kindOfType: ReadonlyMap<string, DriverName> = new Map([
  ['NACOS', 'nacos'],
  ['EUREKA', 'eureka'],
  ['CONSUL', 'consul'],
  ['ZK', 'zookeeper'],
]);

const optionsOfKind: Partial<Record<DriverName, Site['options']>> = {
  // nacos-sync copies the IP address of an application, never its host name.
  eureka: { preferIpAddress: true },
  zookeeper: { layouts: ['dubbo'] },
};

/** A task that nacos-sync can run. */
interface Route extends Task {
  readonly from: Site;
  readonly to: Site;
}

export function setupOfNacosSync(data: NacosSyncData, { paused }: ImportOptions): Setup {
  const builder = new SetupBuilder();
  const { notes } = builder;
  const clusters = new Map(
    data.clusters.map((row) => [row.clusterId, { row, site: siteOf(row, builder) }]),
  );
  const routes = data.tasks.flatMap((task): readonly Route[] => {
    const [source, target] = [clusters.get(task.sourceClusterId), clusters.get(task.destClusterId)];
    const [from, to] = [source?.site, target?.site];
    const subject = subjectOf(
      labelOf(task),
      from?.name ?? source?.row.clusterName ?? task.sourceClusterId,
      to?.name ?? target?.row.clusterName ?? task.destClusterId,
    );
    const names = [task.groupName, task.version, isEverything(task, from) ? '' : task.serviceName];
    if (source === undefined || target === undefined) notes.push(differs('no-cluster', subject));
    else if (from === undefined || to === undefined) notes.push(differs('no-site', subject));
    else if (task.taskStatus !== 'SYNC' && !paused) notes.push(differs('paused', subject));
    else if (!canRun(task, from, to)) notes.push(differs('never-ran', subject));
    else if (builder.accepts(subject, names)) return [{ ...task, from, to }];
    return [];
  });
  const relays = data.clusters.filter(({ clusterLevel }) => Number(clusterLevel) !== 0);
  const relayed = relayedBy(new Set(relays.map(({ clusterId }) => clusterId)), routes);
  for (const route of relayed) notes.push(differs('relayed', subjectOfRoute(route)));
  for (const route of [...routes, ...relayed]) addTransfers(route, builder);
  notes.push(...data.notes);
  return builder.finish('nacos-sync');
}

function siteOf(cluster: Cluster, builder: SetupBuilder): Site | undefined {
  const { clusterName: name, clusterType: type } = cluster;
  const kind = kindOfType.get(type.toUpperCase());
  if (kind === undefined) {
    builder.notes.push(differs('no-driver', name, { type }));
    return undefined;
  }
  return builder.site({
    name,
    kind,
    addresses: addressesIn(cluster.connectKeyList),
    // nacos-sync uses the login and the namespace only for a Nacos.
    credentials: kind === 'nacos' ? loginOf(cluster.userName, cluster.password) : {},
    options: kind === 'nacos' ? inNamespace(cluster.namespace) : (optionsOfKind[kind] ?? {}),
  });
}

function addressesIn(list: string): readonly string[] {
  try {
    return listOf(JSON.parse(list)).map(textOf);
  } catch {
    // Somebody typed it into the database.
    return [list];
  }
}

function labelOf({ groupName, serviceName, version }: Task): string {
  const name = groupName === '' ? serviceName : `${groupName}/${serviceName}`;
  return version === '' ? name : `${name} ${version}`;
}

function subjectOfRoute(route: Route): string {
  return subjectOf(labelOf(route), route.from.name, route.to.name);
}

const isAll = ({ serviceName }: Task): boolean => serviceName.toUpperCase() === 'ALL';

/** At a Nacos, this means the services of the task's group only. */
function isEverything(task: Task, from: Site | undefined): boolean {
  return from?.kind === 'zookeeper' ? task.serviceName === '*' : isAll(task);
}

function canRun(task: Task, from: Site, to: Site): boolean {
  if (task.serviceName === '') return false;
  return from.kind === 'nacos' || (to.kind === 'nacos' && !isAll(task));
}

/**
 * A Nacos with a `cluster_level` also passes on the copies that it received, to another Nacos. Syncers never copy a
 * copy, so the origin has to offer those services directly.
 */
function relayedBy(relays: ReadonlySet<string>, routes: readonly Route[]): readonly Route[] {
  const onward = routes.filter(
    ({ sourceClusterId, from, to }) =>
      relays.has(sourceClusterId) && from.kind === 'nacos' && to.kind === 'nacos',
  );
  const all = new Map(routes.map((route) => [subjectOfRoute(route), route]));
  const direct = all.size;
  // The loop also visits the routes that it adds, so it follows chains of any length.
  for (const first of all.values()) {
    for (const next of onward) {
      if (next.from !== first.to || next.to === first.from) continue;
      if (appOf(next.groupName) !== appOf(first.groupName)) continue;
      if (!isAll(next) && !isAll(first) && next.serviceName !== first.serviceName) continue;
      const serviceName = isAll(first) ? next.serviceName : first.serviceName;
      const route = { ...first, serviceName, to: next.to };
      if (!all.has(subjectOfRoute(route))) all.set(subjectOfRoute(route), route);
    }
  }
  return [...all.values()].slice(direct);
}

function addTransfers(route: Route, builder: SetupBuilder): void {
  const { from, to, serviceName, groupName } = route;
  const common = { from, to, label: labelOf(route) };
  const app = appOf(groupName);
  if (from.kind === 'zookeeper') {
    addDubboTransfers(route, builder);
    return;
  }
  if (groupName === 'default') builder.notes.push(differs('default-group', subjectOfRoute(route)));
  if (from.kind === 'nacos') {
    builder.transfer({ ...common, match: isAll(route) ? { app } : { app, service: serviceName } });
    return;
  }
  if (from.kind === 'eureka') builder.notes.push(differs('eureka-names', from.name));
  for (const service of spellingsOf(serviceName, from)) {
    const rename = {
      ...(app === appOf('') ? {} : { app }),
      ...(service === serviceName ? {} : { service: serviceName }),
    };
    const isRenamed = Object.keys(rename).length > 0;
    builder.transfer({ ...common, match: { service }, ...(isRenamed ? { rename } : {}) });
  }
}

/** The ZooKeeper driver appends a provider's group and version to the interface, so only properties select exactly. */
function addDubboTransfers(route: Route, builder: SetupBuilder): void {
  const { from, to, serviceName, groupName: group, version } = route;
  const common = { from, to, label: labelOf(route) };
  if (appOf(group) !== appOf('')) builder.notes.push(differs('dubbo-group', subjectOfRoute(route)));
  if (serviceName === '*') {
    builder.transfer({ ...common, match: {}, only: { side: 'provider', interface: '?*' } });
    return;
  }
  const only = {
    interface: serviceName,
    ...(group === '' ? {} : { group }),
    ...(version === '' ? {} : { version }),
  };
  for (const service of group === '' ? [serviceName, `${serviceName}-*`] : [`${serviceName}-*`]) {
    builder.transfer({ ...common, match: { service }, only });
  }
}
