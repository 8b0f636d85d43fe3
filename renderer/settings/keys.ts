// Maps the daemon's configuration keys to the sections and fields of the form.

import { parseDocument, stringify } from 'yaml';
import type { ConfigEntry } from '../../proto/gen/syncer/control/v1/control.ts';
import { withPlainSigns } from '../../proto/typed-text.ts';
import { withTypedDigits } from '../../proto/typed-yaml.ts';

export const sections = [
  'rules',
  'registry',
  'pool',
  'cluster',
  'security',
  'people',
  'desktop',
  'advanced',
] as const;
export type Section = (typeof sections)[number];

/** The first matching prefix decides. Keys without a match are advanced. */
const places: readonly (readonly [string, Section])[] = [
  ['registry.', 'registry'],
  ['gossip.keys', 'security'],
  ['tls.', 'security'],
  ['pool.', 'security'],
  ['gossip.', 'pool'],
  ['rpc.', 'pool'],
  ['peers.', 'pool'],
  ['clusterName', 'pool'],
  ['mode', 'cluster'],
  ['node', 'cluster'],
  ['cluster.', 'cluster'],
  ['rules.', 'rules'],
  ['guard.', 'rules'],
  ['ui.', 'people'],
];

export function sectionOf(key: string): Section {
  return places.find(([prefix]) => key.startsWith(prefix))?.[1] ?? 'advanced';
}

/** The allowed values of keys with a fixed choice. */
const choices: Readonly<Record<string, readonly string[]>> = {
  mode: ['single', 'cluster'],
  'gossip.profile': ['lan', 'wan', 'local'],
  'rules.unreachable': ['show', 'leave-out', 'mark'],
  'notify.form': ['auto', 'json', 'alertmanager', 'slack', 'teams', 'feishu', 'dingtalk', 'wecom'],
  'notify.language': ['en', 'zh-CN'],
  'log.level': ['debug', 'info', 'warn', 'error'],
  'log.format': ['auto', 'pretty', 'json'],
};
const structures = new Set([
  ...['rules.export', 'rules.import', 'peers.static', 'notify.receivers'],
  ...['registry.options', 'objectives'],
]);
const hidden = '"(hidden)"';

export type Kind =
  | { readonly kind: 'boolean' | 'number' | 'list' | 'structure' | 'text' | 'secret' | 'secrets' }
  | { readonly kind: 'choice'; readonly words: readonly string[] };

export function kindOf({ key, valueJson }: Pick<ConfigEntry, 'key' | 'valueJson'>): Kind {
  const words = choices[key];
  if (words !== undefined) return { kind: 'choice', words };
  if (structures.has(key)) return { kind: 'structure' };
  if (key === 'gossip.keys') return { kind: 'secrets' };
  if (valueJson === hidden || /\.(password|token|secret)$/.test(key)) return { kind: 'secret' };
  const value = JSON.parse(valueJson) as unknown;
  if (typeof value === 'boolean') return { kind: 'boolean' };
  if (typeof value === 'number') return { kind: 'number' };
  return { kind: Array.isArray(value) ? 'list' : 'text' };
}

/** Returns whether nobody has set a key. Some defaults depend on the machine or on other keys. */
export function isPreset({ source }: Pick<ConfigEntry, 'source'>): boolean {
  return source === 'default' || source === 'derived';
}

/** Returns whether the value of a key is hidden from everybody. */
export function isSecret(entry: Pick<ConfigEntry, 'key' | 'valueJson'>): boolean {
  return ['secret', 'secrets'].includes(kindOf(entry).kind);
}

/** The value as shown in its field. */
export function toText(kind: Kind, valueJson: string): string {
  if (valueJson === hidden) return '';
  const value = JSON.parse(valueJson) as unknown;
  if (value === null) return '';
  if (kind.kind === 'structure') {
    // The field shows an example if it is empty.
    return Object.keys(value as object).length === 0 ? '' : stringify(value).trimEnd();
  }
  if (Array.isArray(value)) return value.map(String).join('\n');
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** The parsed text of a field: a value as JSON, `undefined` for the default, or unreadable. */
export type Meaning = { readonly valueJson: string | undefined } | { readonly unreadable: true };

export function fromText(kind: Kind, text: string, key = ''): Meaning {
  const trimmed = text.trim();
  switch (kind.kind) {
    case 'boolean':
    case 'number': {
      const plain = withPlainSigns(trimmed);
      if (plain === '') return { valueJson: undefined };
      return isJson(plain) ? { valueJson: plain } : { unreadable: true };
    }
    case 'structure':
      if (trimmed === '') return { valueJson: undefined };
      return fromYaml(text, key);
    case 'list':
    case 'secrets': {
      const items = trimmed
        .split(/[\n,，]+/)
        .map((item) => item.trim())
        .filter((item) => item !== '');
      return { valueJson: JSON.stringify(items) };
    }
    case 'choice':
    case 'secret':
    case 'text':
      return { valueJson: trimmed === '' ? undefined : JSON.stringify(trimmed) };
  }
}

/** Parses YAML, with or without the names of the groups around the key. */
function fromYaml(text: string, key: string): Meaning {
  const document = parseDocument(text);
  if (document.errors.length > 0) return { unreadable: true };
  let value: unknown;
  try {
    value = withTypedDigits(document).toJS();
  } catch {
    return { unreadable: true };
  }
  for (const name of key.split('.')) {
    if (isGroup(value) && name in value) value = value[name];
  }
  return typeof value === 'object' && value !== null
    ? { valueJson: JSON.stringify(value) }
    : { unreadable: true };
}

function isGroup(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
