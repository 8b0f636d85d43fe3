// Translates the tasks in `sync-registry.json` of polaris-sync. Pure.

import type { StringMap } from '../model/service.ts';
import { fieldsOf, flagOf, listOf, textOf, type Fields } from './documents.ts';
import {
  appOf,
  inNamespace,
  loginOf,
  SetupBuilder,
  spellingsOf,
  subjectOf,
} from './setup-builder.ts';
import {
  differs,
  todo,
  type ImportOptions,
  type Setup,
  type Site,
  type Transfer,
} from './setup.ts';
import { tracked } from './unread.ts';

/** The types of registry by their numbers, which protobuf's JSON accepts as well as their names. */
const types = ['unknown', 'nacos', 'consul', 'polaris', 'kong', 'kubernetes'];
const kindsWithDriver = ['nacos', 'consul', 'kubernetes'] as const;

export function setupOfPolarisSync(files: readonly Fields[], { paused }: ImportOptions): Setup {
  const builder = new SetupBuilder();
  const { notes } = builder;
  const tasks = files.flatMap((file) => listOf(file.tasks));
  for (const [index, given] of tasks.map(fieldsOf).entries()) {
    const { fields: task, unread } = tracked(given);
    const name = textOf(task.name) || `tasks[${index}]`;
    const [source, destination] = [fieldsOf(task.source), fieldsOf(task.destination)];
    const matches = listOf(task.match).map(fieldsOf);
    const services = matches.filter(({ service }) => textOf(service) !== '');
    const missing = [source, destination].find((end) => kindOf(end) === undefined);
    if (
      'db' in source ||
      matches.some((match) => 'config_group' in match || 'configGroup' in match)
    ) {
      notes.push(differs('config-task', name));
    } else if (missing !== undefined)
      notes.push(differs('no-driver', name, { type: typeOf(missing) }));
    else if (!flagOf(task.enable, `${name}: enable`, false) && !paused) {
      notes.push(differs('paused', name));
    } else if (services.length === 0) notes.push(differs('no-services', name));
    else {
      for (const match of services) addMatch(source, destination, match, builder);
      builder.notUsed(unread(), name);
    }
  }
  for (const file of files) builder.notUsed(Object.keys(file).filter((key) => key !== 'tasks'));
  return builder.finish('polaris-sync');
}

function typeOf({ type }: Fields): string {
  const text = textOf(type).trim().toLowerCase();
  return types[Number(text)] ?? text;
}

function kindOf(end: Fields) {
  return kindsWithDriver.find((kind) => kind === typeOf(end));
}

function buildSite(end: Fields, namespace: string, builder: SetupBuilder): Site | undefined {
  const kind = kindOf(end);
  if (kind === undefined) return undefined;
  const common = { name: textOf(end.name), kind, addresses: listOf(end.addresses).map(textOf) };
  if (kind === 'nacos') {
    return builder.site({
      ...common,
      credentials: loginOf(textOf(end.user), textOf(end.password)),
      options: inNamespace(namespace === 'empty_ns' ? '' : namespace),
    });
  }
  const token = textOf(end.token);
  const credentials = token === '' ? {} : { token };
  if (kind === 'consul') return builder.site({ ...common, credentials, options: {} });
  // polaris-sync copies the addresses of pods.
  const site = builder.site({
    ...common,
    credentials,
    options: { address: 'pod' },
    unverified: true,
  });
  if (site !== undefined) builder.notes.push(todo('kubernetes-access', site.name));
  return site;
}

function addMatch(source: Fields, destination: Fields, match: Fields, builder: SetupBuilder): void {
  const { notes } = builder;
  const [namespace, label] = [textOf(match.namespace), textOf(match.service)];
  const [from, to] = [
    buildSite(source, namespace, builder),
    buildSite(destination, namespace, builder),
  ];
  const subject = subjectOf(
    label,
    from?.name ?? textOf(source.name),
    to?.name ?? textOf(destination.name),
  );
  if (from === undefined || to === undefined) {
    notes.push(differs('no-site', subject));
    return;
  }
  const filters = filtersOf(match);
  if (
    !builder.accepts(subject, [
      namespace,
      label,
      ...filters.flatMap((filter) => Object.values(filter)),
    ])
  )
    return;
  if (filters.length > 0 && from.kind === 'kubernetes') {
    notes.push(differs('pod-labels', subject));
    return;
  }
  if (filters.length > 0 && from.kind === 'consul') notes.push(differs('consul-tags', subject));
  const inactive = to.kind !== 'nacos';
  if (inactive) notes.push(differs('never-wrote', subject));
  const [group = '', name = label] = label.includes('__') ? label.split('__') : [];
  if (group !== '' && from.kind !== 'nacos') {
    notes.push(differs('whole-name', subject, { whole: label, name }));
  }
  for (const selected of matchesAt(from, { namespace, label, group, name })) {
    const app = appOf(group);
    const rename = {
      ...((selected.app ?? appOf('')) === app ? {} : { app }),
      ...(selected.service === name ? {} : { service: name }),
    };
    const isRenamed = !inactive && Object.keys(rename).length > 0;
    const transfer = {
      from,
      to,
      label,
      match: selected,
      inactive,
      ...(isRenamed ? { rename } : {}),
    };
    if (filters.length === 0) builder.transfer(transfer);
    for (const only of filters) builder.transfer({ ...transfer, only });
  }
}

/** Only at a Nacos does polaris-sync split `GROUP__name`. It asks other registries for the whole name. */
function matchesAt(
  from: Site,
  {
    namespace,
    label,
    group,
    name,
  }: Readonly<Record<'namespace' | 'label' | 'group' | 'name', string>>,
): readonly Transfer['match'][] {
  if (from.kind === 'nacos') return [{ app: appOf(group), service: name }];
  if (from.kind === 'kubernetes') return [{ app: namespace || 'default', service: label }];
  return spellingsOf(label, from).map((service) => ({ service }));
}

/** Returns the metadata of each group of instances, or nothing if all instances are copied. */
function filtersOf({ groups }: Fields): readonly StringMap[] {
  const filters = listOf(groups).map((group) =>
    Object.entries(fieldsOf(fieldsOf(group).metadata)).map(
      ([key, value]) => [key, textOf(value)] as const,
    ),
  );
  return filters.some((pairs) => pairs.length === 0)
    ? []
    : filters.map((pairs) => Object.fromEntries(pairs));
}
