// Where each key of the configuration stands on the page: sections, and groups of fields within them.

import type { ConfigEntry, ConfigState } from '../../proto/gen/syncer/control/v1/control.ts';
import type { MessageKey, Translate } from '../../proto/text/translate.ts';

/** The prefix of the options of the registry's driver. */
const optionsKey = 'registry.options';

const under = (prefix: string, ...names: readonly string[]): readonly string[] =>
  names.map((name) => `${prefix}.${name}`);

const layout = {
  registry: {
    connection: under('registry', 'kind', 'addresses', 'tenants', 'pollMinMs', 'maxReadShare'),
    login: under('registry.credentials', 'account', 'password', 'token'),
    'registry-tls': under('registry.tls', 'verify', 'ca', 'serverName', 'cert', 'key'),
    driver: [optionsKey],
  },
  pool: {
    names: ['clusterName', 'node'],
    network: ['gossip.bind', 'gossip.advertise', 'rpc.bind', 'rpc.advertise', 'gossip.profile'],
    joining: [
      'gossip.join',
      'gossip.rejoinAfterLeave',
      'peers.static',
      'peers.through',
      'peers.relay',
      'peers.relayThrough',
    ],
    calls: [
      ...under('calls', 'serve', 'advertise', 'ports', 'from', 'maxConnections'),
      'peers.relayCalls',
    ],
  },
  sync: {
    rules: under('rules', 'export', 'import'),
    copies: ['rules.absence', 'rules.unreachable', 'reach.try'],
    guard: under('guard', 'share', 'count', 'windowSeconds'),
    delay: ['objectives', 'canary.everySeconds'],
  },
  cluster: {
    syncers: ['mode'],
    'own-etcd': under('cluster', 'port', 'etcdBinary'),
    'other-etcd': [
      'cluster.etcd',
      ...under('cluster.etcdCredentials', 'user', 'password'),
      ...under('cluster.etcdTls', 'ca', 'cert', 'key'),
    ],
  },
  security: {
    admission: under('pool', 'closed', 'closedByDefault', 'ownService'),
    certificates: [...under('tls', 'ca', 'cert', 'key', 'verify'), 'gossip.keys'],
  },
  people: {
    web: under('ui', 'bind', 'url', 'tls.cert', 'tls.key'),
    'sign-in': under('ui.signIn', 'issuer', 'clientId', 'secret', 'secretFile', 'ca', 'scopes'),
    accounts: under('ui.signIn', 'domains', 'trustEmail'),
    roles: under('ui.signIn', 'claim', 'administrators', 'operators', 'viewers'),
  },
  managers: {},
  alerts: {
    webhooks: under('notify', 'urls', 'form', 'secret', 'receivers'),
    messages: under('notify', 'language', 'afterSeconds'),
  },
  advanced: {
    log: under('log', 'level', 'format', 'file', 'fileMaxMb', 'filesKept'),
    other: ['metrics.bind', 'dataDir', ...under('goSyncer', 'dataDir', 'version')],
  },
  appearance: {},
  desktop: {},
} as const;

/** The program keeps the state of a move in these keys. They get no field, and the page Move shows what they mean. */
export const isSetByProgram = (key: string): boolean => key.startsWith('move.');

export type Section = keyof typeof layout;
type Group = { [Name in Section]: keyof (typeof layout)[Name] }[Section];

interface Place {
  readonly key: string;
  readonly section: Section;
  readonly group: Group;
}

export const sections = Object.keys(layout) as readonly Section[];

/** Every known key, in the order of the page. */
export const places: readonly Place[] = sections.flatMap((section) =>
  (Object.entries(layout[section]) as [Group, readonly string[]][]).flatMap(([group, keys]) =>
    keys.map((key) => ({ key, section, group })),
  ),
);

/** A key of a newer daemon stands at the end. */
export function placeOf(key: string): Place {
  const known = key.startsWith(`${optionsKey}.`) ? optionsKey : key;
  const place = places.find((each) => each.key === known);
  return { section: 'advanced', group: 'other', ...place, key };
}

/**
 * Returns the entries that get a field. The options of a built-in driver get one each, unless another kind of registry
 * is among the `drafted` keys: its options are not known yet.
 */
export function fieldsOf(
  config: ConfigState | undefined,
  drafted: readonly string[],
): readonly ConfigEntry[] {
  const { entries: all = [], driverOptions = [] } = config ?? {};
  const entries = all.filter(({ key }) => !isSetByProgram(key));
  const isWhole = drafted.includes('registry.kind') || drafted.includes(optionsKey);
  if (driverOptions.length === 0) return entries;
  const options = driverOptions.filter(({ key }) => !isWhole || drafted.includes(key));
  return [...entries.filter(({ key }) => isWhole || key !== optionsKey), ...options];
}

/** Returns the field that shows a problem with `key`, such as `gossip.join` for `gossip.join[1]`. */
export function fieldKeyOf(
  key: string,
  fields: readonly Pick<ConfigEntry, 'key'>[],
): string | undefined {
  const isWithin = (outer: string): boolean =>
    key.startsWith(outer) && /^[.[]/.test(key.slice(outer.length));
  return (fields.find((field) => field.key === key) ?? fields.find((field) => isWithin(field.key)))
    ?.key;
}

/** Returns the entries by group, in the order of the page. */
export function inGroups<Entry extends { readonly key: string }>(
  entries: readonly Entry[],
): readonly (Omit<Place, 'key'> & { readonly entries: readonly Entry[] })[] {
  const rankOf = ({ key }: Entry): number =>
    places.findIndex((place) => `${key}.`.startsWith(`${place.key}.`));
  const isKnown = (entry: Entry): boolean => rankOf(entry) >= 0;
  const known = entries.filter(isKnown).sort((a, b) => rankOf(a) - rankOf(b));
  const groups = new Map<Group, Omit<Place, 'key'> & { readonly entries: Entry[] }>();
  for (const entry of [...known, ...entries.filter((each) => !isKnown(each))]) {
    const { section, group } = placeOf(entry.key);
    if (!groups.has(group)) groups.set(group, { section, group, entries: [] });
    groups.get(group)?.entries.push(entry);
  }
  return [...groups.values()];
}

/** Returns a text that only some keys have: a newer daemon or an external driver brings keys of its own. */
export function optionalText(key: string, translate: Translate): string | undefined {
  const text = translate(key as MessageKey);
  return text === `%${key}%` ? undefined : text;
}

export function labelOf(key: string, translate: Translate): string {
  if (!key.startsWith(`${optionsKey}.`))
    return optionalText(`config.label.${key}`, translate) ?? key;
  const name = key.slice(optionsKey.length + 1);
  return optionalText(`config.option.${name}`, translate) ?? name;
}

/** The description from the manual, unless that describes a spelling that the field hides, or repeats the label. */
export function helpOf(key: string, translate: Translate): string {
  return (
    optionalText(`config.help.${key}`, translate) ??
    optionalText(`config.about.${key}`, translate) ??
    ''
  );
}
