// Translates the clusters and tasks of nacos-sync. Pure.

import type { DriverName } from '../registry/driver-names.ts';
import { listOf, textOf } from './documents.ts';
import { columnOf, type Cluster, type NacosSyncData, type Task } from './nacos-sync-data.ts';
import {
  appOf,
  inNamespace,
  loginOf,
  SetupBuilder,
  spellingsOf,
  subjectOf,
} from './setup-builder.ts';
import { differs, type ImportOptions, type Setup, type Site } from './setup.ts';
import { tracked } from './unread.ts';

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
  const isWanted = (task: Task): boolean => task.taskStatus === 'SYNC' || paused;
  const clusters = new Map(data.clusters.map((row) => [row.clusterId, row]));
  // 0.4.5 and 0.4.6 use the namespace of a task at both ends, if both are a Nacos.
  const namespaceOf = (task: Task): string =>
    data.isOldSchema && endsOf(task).every((id) => kindOf(clusters.get(id)) === 'nacos')
      ? task.nameSpace
      : '';
  const uses = Map.groupBy(
    data.tasks.filter(isWanted).flatMap((task) => endsOf(task).map((id) => ({ id, task }))),
    ({ id }) => id,
  );
  const sites = new Map(
    data.clusters.map((row) => {
      const namespaces = uses.get(row.clusterId)?.map(({ task }) => namespaceOf(task)) ?? [''];
      return [row.clusterId, sitesOf(row, namespaces, builder)];
    }),
  );
  const routes = data.tasks.flatMap((task): readonly Route[] => {
    const [source, target] = endsOf(task).map((id) => clusters.get(id));
    // A paused task has no sites of its own, but its note needs names.
    const [from, to] = endsOf(task).map((id) =>
      isWanted(task) ? sites.get(id)?.get(namespaceOf(task)) : sites.get(id)?.values().next().value,
    );
    const subject = subjectOf(
      labelOf(task),
      from?.name ?? source?.clusterName ?? task.sourceClusterId,
      to?.name ?? target?.clusterName ?? task.destClusterId,
    );
    const names = [task.groupName, task.version, isEverything(task, from) ? '' : task.serviceName];
    if (source === undefined || target === undefined) notes.push(differs('no-cluster', subject));
    else if (from === undefined || to === undefined) notes.push(differs('no-site', subject));
    else if (!isWanted(task)) notes.push(differs('paused', subject));
    else if (!canRun(task, from, to)) notes.push(differs('never-ran', subject));
    else if (builder.accepts(subject, names)) return [{ ...task, from, to }];
    return [];
  });
  for (const route of routes) noteUnusedColumns(route, data, builder);
  builder.notUsed(data.unread);
  const relays = data.clusters.filter(({ clusterLevel }) => Number(clusterLevel) !== 0);
  const relayed = relayedBy(new Set(relays.map(({ clusterId }) => clusterId)), routes);
  for (const route of relayed) notes.push(differs('relayed', subjectOfRoute(route)));
  for (const route of [...routes, ...relayed]) addTransfers(route, builder);
  notes.push(...data.notes);
  return builder.finish('nacos-sync');
}

function endsOf(task: Task): readonly string[] {
  return [task.sourceClusterId, task.destClusterId];
}

function kindOf(cluster: Cluster | undefined): DriverName | undefined {
  return kindOfType.get(cluster?.clusterType.toUpperCase() ?? '');
}

/** Returns the sites of a cluster by the namespaces of its tasks. The empty one stands for the cluster's own. */
function sitesOf(cluster: Cluster, namespaces: readonly string[], builder: SetupBuilder) {
  const pairs = [...new Set(namespaces)].sort().map((namespace) => {
    const { fields, unread } = tracked({ ...cluster, namespace: namespace || cluster.namespace });
    const site = siteOf(fields, builder);
    // These two concern the tasks.
    const keys = unread().filter((key) => key !== 'clusterId' && key !== 'clusterLevel');
    if (site !== undefined) builder.notUsed(keys.map(columnOf), site.name);
    return [namespace, site] as const;
  });
  return new Map(pairs);
}

/** The meaning of these columns depends on the kinds of the two ends, and on the release of nacos-sync. */
function noteUnusedColumns(route: Route, data: NacosSyncData, builder: SetupBuilder): void {
  const { from, to, nameSpace: namespace, groupName: group } = route;
  const subject = subjectOfRoute(route);
  const nacoses = [from, to].filter(({ kind }) => kind === 'nacos');
  const isInNamespace = nacoses.every(
    ({ options }) => (options.namespace ?? 'public') === namespace,
  );
  if (namespace !== '' && !isInNamespace) {
    builder.notes.push(differs('task-namespace', subject, { namespace }));
  }
  if (route.version !== '' && (from.kind !== 'zookeeper' || isEverything(route, from))) {
    builder.notUsed(['version'], labelOf(route));
  }
  const hasGroup = from.kind !== 'zookeeper' && appOf(group) !== appOf('');
  if (data.isOldSchema && hasGroup && !(nacoses.length === 2 && isInNamespace)) {
    const last = nacoses.length === 2 ? '0.4.4' : '0.4.6';
    builder.notes.push(differs('old-group', subject, { group, last, from: from.kind }));
  }
}

function siteOf(cluster: Cluster, builder: SetupBuilder): Site | undefined {
  const { clusterName: name, clusterType: type } = cluster;
  const kind = kindOf(cluster);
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
