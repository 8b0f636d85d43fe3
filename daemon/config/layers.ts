// The three layers that people write: flags, environment, YAML. Each provides raw values with their
// sources, and reports unknown keys.

import { goSyncerFlags } from '../../proto/flags.ts';
import { isAlias, isMap, isScalar } from 'yaml';
import { isSecretName } from '../../proto/text/redact.ts';
import { otherVariables } from './input.ts';
import { configGroups, configKeys, findKey, type ConfigKey } from './keys.ts';
import { withLastResults } from '../support/memoised.ts';
import { nearest } from '../support/nearest.ts';
import { originalKeyReplacement, translated } from './go-syncer/keys.ts';
import { maxProblems, showValue, sourceName } from './problems.ts';
import { redacted } from '../../proto/text/redact.ts';
import type { ConfigProblem, ValueSource } from './problems.ts';
import { colonProblem, readYamlText, slipProblem, syntaxProblem } from './yaml-document.ts';

/** The keys of retired settings (retired.ts) by their variables. */
const retiredVariables: ReadonlyMap<string, string> = new Map([
  ['SYNCER_COMPATIBILITY', 'compatibility'],
  ['SYNCER_INITIAL_COMPATIBILITY', 'initialCompatibility'],
  ['SYNCER_NOTIFY_STRICT', 'notify.strict'],
]);
export const retiredKeys: ReadonlySet<string> = new Set(retiredVariables.values());

export interface RawValue {
  readonly value: unknown;
  readonly source: ValueSource;
  /** The source of a part of the value, which may be on another line. */
  readonly sourceOf: (inner: readonly PropertyKey[]) => ValueSource;
}

export interface Layer {
  readonly values: ReadonlyMap<string, RawValue>;
  readonly problems: readonly ConfigProblem[];
}

/** Variables that Kubernetes sets in every pod if the name of a Service begins with `syncer`. */
const serviceLink = /^SYNCER(_\w+)?_(SERVICE_HOST|SERVICE_PORT(_\w+)?|PORT(_\d+_(TCP|UDP).*)?)$/;

/** Flags by name, without dashes; camel case (commander's) or as on the command line. */
export function readFlags(flags: Readonly<Record<string, string | undefined>>): Layer {
  const values = new Map<string, RawValue>();
  const problems: ConfigProblem[] = [];
  for (const [given, text] of Object.entries(flags)) {
    if (text === undefined) continue;
    const name = given.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    if (name === 'config') continue;
    const key = configKeys.find((candidate) => candidate.flags.includes(name));
    const source: ValueSource = { kind: 'flag', name };
    const old = goSyncerFlags.find(({ flag }) => flag === name)?.key;
    if (old !== undefined) {
      // Our own flag for the key takes precedence.
      if (text !== '' && !values.has(old)) values.set(old, rawValue(translated(old, text), source));
      continue;
    }
    if (key === undefined) {
      problems.push(unknownKey(`--${name}`, source, nearestFlag(`--${name}`)));
      continue;
    }
    values.set(key.path, rawValue(text, source));
  }
  return { values, problems };
}

/** `SYNCER_*` variables. Empty and blank ones count as not set. */
export function readEnvironment(environment: Readonly<Record<string, string | undefined>>): Layer {
  const values = new Map<string, RawValue>();
  const problems: ConfigProblem[] = [];
  for (const [name, text] of Object.entries(environment)) {
    if (!name.startsWith('SYNCER_') || text === undefined || text.trim() === '') continue;
    const source: ValueSource = { kind: 'environment', name };
    const key = configKeys.find((candidate) => candidate.variable === name);
    // A Service named `syncer-cluster` sets SYNCER_CLUSTER_PORT=tcp://10.96.0.7:80.
    if (serviceLink.test(name) && /^(?:tcp|udp|sctp):/.test(text)) continue;
    if (key !== undefined) values.set(key.path, rawValue(text, source));
    else if (retiredVariables.has(name))
      values.set(retiredVariables.get(name) ?? name, rawValue(text, source));
    else if (!otherVariables.has(name) && !serviceLink.test(name)) {
      problems.push(unknownKey(name, source, nearestVariable(name)));
    }
  }
  return { values, problems };
}

/** Whether a text takes more than a few milliseconds to parse. 1,000 rules take a tenth of a second. */
export function isLongText(text: string): boolean {
  return text.length > 4_096;
}

/** A change loads the file and its edited text several times each. */
const longLayerOf = withLastResults(2, layerOf);

/** The YAML file. */
export function readYaml(text: string, file: string): Layer {
  return (isLongText(text) ? longLayerOf : layerOf)(text, file);
}

function layerOf(text: string, file: string): Layer {
  const reading = readYamlText(text, file);
  const values = new Map<string, RawValue>();
  if (!reading.ok) return { values, problems: reading.problems };
  const { document, lineOf, innermostLine, toPlain } = reading;
  const problems: ConfigProblem[] = [];

  const visit = (node: unknown, names: readonly string[]): void => {
    const map = isAlias(node) ? node.resolve(document) : node;
    if (map === null || map === undefined || (isScalar(map) && map.value === null)) return;
    if (!isMap(map)) {
      problems.push(notGroup(toPlain(map), lineOf(node), names.join('.') || file));
      return;
    }
    for (const pair of map.items) {
      if (problems.length > maxProblems) return;
      const name = isScalar(pair.key) ? String(pair.key.value) : showValue(toPlain(pair.key));
      const path = [...names, name].join('.');
      // Keys that begin with `x-` hold anchors, as in Compose files.
      if (path.startsWith('x-')) continue;
      const source = lineOf(pair.key);
      const key = findKey(path);
      const value = key === undefined && isMap(pair.value) ? undefined : toPlain(pair.value);
      const replacement = originalKeyReplacement(path, value);
      if (key !== undefined) {
        if (value === null) problems.push(missingValue(path, source));
        else {
          const sourceOf = (inner: readonly PropertyKey[]): ValueSource =>
            inner.length === 0 ? source : innermostLine([...names, name], inner);
          values.set(path, { value, source, sourceOf });
        }
      } else if (retiredKeys.has(path)) values.set(path, rawValue(value, source));
      else if (replacement !== undefined) {
        const parameters = { key: path, source: sourceName(source), replacement };
        problems.push({ code: 'config.old-key', parameters });
      } else if (configGroups.has(path)) visit(pair.value, [...names, name]);
      else problems.push(unknownKey(path, source, nearestPath(path, names)));
    }
  };

  try {
    visit(document.contents, []);
  } catch (thrown) {
    // The file has suspiciously many aliases.
    problems.push(syntaxProblem(thrown, file));
  }
  return { values, problems };
}

/**
 * Returns the problem of a plain value in place of a group. Often, the space after a colon is
 * missing.
 */
function notGroup(value: unknown, source: ValueSource, key: string): ConfigProblem {
  if (typeof value === 'string' && source.kind === 'file') {
    const colon = colonProblem(value, source.file, source.line);
    if (colon !== undefined) return colon;
    if (/^(?:export\s+)?[\w.-]+\s*=/.test(value))
      return slipProblem('equals', source.file, source.line);
    if (/^[a-z][\w.-]*\s+\S+$/i.test(value)) {
      return slipProblem('noColon', source.file, source.line);
    }
  }
  const nearest = key === 'registry' && typeof value === 'string' ? 'registry.addresses' : 'none';
  // A group such as `credentials` was given its secret directly, or the whole file is a token or a key.
  const isToken = source.kind === 'file' && key === source.file && /^\S{16,}$/.test(String(value));
  const isSecret = isToken || isSecretName(key) || key === 'notify';
  return {
    code: 'config.wrong-value',
    parameters: {
      key,
      value: isSecret ? redacted : showValue(value),
      source: sourceName(source),
      nearest,
    },
    expects: { key: 'config.expects.group', parameters: {} },
  };
}

/** Returns the problem of an unknown key. `near` is the closest known one. */
export function unknownKey(
  key: string,
  source: ValueSource,
  near: string | undefined,
): ConfigProblem {
  const parameters = { key: showValue(key), source: sourceName(source), nearest: near ?? 'none' };
  return { code: 'config.unknown-key', parameters };
}

function missingValue(key: string, source: ValueSource): ConfigProblem {
  return {
    code: 'config.missing-value',
    parameters: { key, source: sourceName(source) },
    expects: { key: 'config.expects.some-value', parameters: {} },
  };
}

/** Returns the flag closest to a wrong one, by its name or that of its key (`--gossip-join`). */
export function nearestFlag(wrong: string): string | undefined {
  const meant = nearestKey(
    wrong.replace(/^-+/, ''),
    configKeys.filter((key) => key.flag !== undefined),
    ({ flag = '', path }) => [flag, path.replaceAll('.', '-')],
  );
  return meant === undefined ? undefined : `--${meant.flag ?? ''}`;
}

/** Returns the variable closest to a wrong one (`SYNCER_REGISTRY_ADDRESSES`). */
function nearestVariable(wrong: string): string | undefined {
  const meant = nearestKey(
    wrong.replace('SYNCER_', '').replaceAll('_', '-'),
    configKeys.filter((key) => key.variable !== undefined),
    ({ flag, path }) => [flag ?? path.replaceAll('.', '-'), path.replaceAll('.', '-')],
  );
  return meant?.variable;
}

function nearestKey(
  wrong: string,
  keys: readonly ConfigKey[],
  namesOf: (key: ConfigKey) => readonly string[],
): ConfigKey | undefined {
  const byName = new Map(
    keys.flatMap((key) => namesOf(key).map((name): [string, ConfigKey] => [name, key])),
  );
  return byName.get(nearest(wrong.replaceAll('.', '-'), byName.keys()) ?? '');
}

/** Tries the name of a flag or a variable, then keys in the same group, then all keys. */
function nearestPath(path: string, parent: readonly string[]): string | undefined {
  const name = path.slice(path.lastIndexOf('.') + 1);
  const plain = (text: string): string => text.replaceAll(/[-_.]/g, '').toLowerCase();
  const isCalled = (other = ''): boolean => other !== '' && plain(other) === plain(name);
  const other = configKeys.find(({ flag, variable }) => isCalled(flag) || isCalled(variable));
  if (other !== undefined) return other.path;
  const all = [...configKeys.map((key) => key.path), ...configGroups];
  // The key exists at another depth: `addresses:` beside `registry:`.
  const inner = all.filter((one) => one.endsWith(`.${name}`));
  const below = inner.find((one) => one.startsWith(`${parent.join('.')}.`)) ?? inner[0];
  if (below !== undefined) return below;
  const siblings = all.filter(
    (other) => other.split('.').slice(0, -1).join('.') === parent.join('.'),
  );
  return nearest(path, siblings) ?? nearest(path, all);
}

export function rawValue(value: unknown, source: ValueSource): RawValue {
  return { value, source, sourceOf: () => source };
}
