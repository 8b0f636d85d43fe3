// Reads a configuration file of the Go syncer, with the effect that it had there. 1.3 used only its TLS sections. 1.4
// used most keys, but switched TLS off again and kept its default interval when it merged the flags.

import path from 'node:path';
import { isMap, isScalar } from 'yaml';
import { configGroups } from '../keys.ts';
import { rawValue, readYaml, type Layer, type RawValue } from '../layers.ts';
import { sourceName, type Message, type ValueSource } from '../problems.ts';
import { readYamlText, type YamlText } from '../yaml-document.ts';
import { isKeyOf13, originalKeyReplacement, renamedKeys, translated } from './keys.ts';
import type { GoSyncerMachine, GoVersion } from './types.ts';

export interface GoSyncerFile {
  readonly layer: Layer;
  /** Missing if the file has only keys that are also ours. */
  readonly version: GoVersion | undefined;
  /** That of its etcd, if the file names one. */
  readonly directory: string | undefined;
  readonly notices: readonly Message[];
}

export interface GoFileContext {
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly machine: { readonly goSyncer?: GoSyncerMachine | undefined };
}

/** The values of a file by path. Reading one removes it, so that those without effect remain. */
type Keys = Map<string, { readonly value: unknown; readonly source: ValueSource }>;

const sharedKeys = ['mode', 'node', 'dataDir'];
const sharedSections = ['registry', 'cluster'];
/** A longer file has our rules, and parsing it twice would take long. */
const maxLength = 65_536;

/** Returns `undefined` if the file is ours. One with keys of both is ours, and its keys of the Go syncer are errors. */
export function readGoSyncerFile(
  text: string,
  file: string,
  context: GoFileContext,
): GoSyncerFile | undefined {
  if (text.length > maxLength) return undefined;
  const ours = readYaml(text, file);
  if ([...ours.values.keys()].some((key) => !sharedKeys.includes(key))) return undefined;
  const hasOldKeys = ours.problems.some(({ code }) => code === 'config.old-key');
  if (!hasOldKeys && !isBesideItsData(ours, context.machine.goSyncer)) return undefined;
  const reading = readYamlText(text, file);
  if (
    !reading.ok ||
    ours.problems.some(
      ({ code }) => code === 'config.file-syntax' || code === 'config.too-many-aliases',
    )
  )
    return undefined;

  const keys: Keys = new Map(flattened(reading.document.contents, '', reading));
  const sections = [...keys.keys()].map((key) => key.split('.')[0] ?? '');
  // Also with a misspelt key inside: rules must never be ignored.
  if (sections.some((name) => configGroups.has(name) && !sharedSections.includes(name)))
    return undefined;
  const is13 = sections.some(isKeyOf13);
  const directory = is13 ? undefined : directoryOf(take(keys, 'dataDir')?.value);
  const values = new Map(is13 ? valuesOf13(keys, context) : valuesOf14(keys));
  const version = is13 ? '1.3' : '1.4';
  return {
    layer: { values, problems: [] },
    version: hasOldKeys ? version : undefined,
    directory,
    notices: [
      { key: 'notices.go-syncer.file', parameters: { file, version } },
      ...[...keys].flatMap(([key, { value, source }]) => noEffect(key, value, source)),
    ],
  };
}

/** A file with only `mode`, `node` and `dataDir` may be of either program. */
function isBesideItsData({ values }: Layer, machine: GoSyncerMachine | undefined): boolean {
  if (machine === undefined || values.size === 0) return false;
  const has = (...names: readonly string[]): boolean =>
    machine.exists(path.resolve(machine.workingDirectory, ...names));
  const dataDir = values.get('dataDir')?.value;
  if (typeof dataDir === 'string' && has(dataDir, 'state.db')) return false;
  return has(directoryOf(dataDir) ?? 'syncer-data', 'member');
}

/** 1.4 cuts off what follows the last slash: `./syncer-data/` stays, but `./syncer-data` means `.`. */
function directoryOf(dataDir: unknown): string | undefined {
  return typeof dataDir === 'string' && dataDir !== '' ? path.dirname(`${dataDir}x`) : undefined;
}

/** Leaves out empty values, which the Go syncer took for missing ones. */
function flattened(
  node: unknown,
  prefix: string,
  reading: YamlText,
): readonly (readonly [string, { value: unknown; source: ValueSource }])[] {
  if (!isMap(node)) return [];
  return node.items.flatMap((pair) => {
    const key = prefix + String(isScalar(pair.key) ? pair.key.value : '');
    const source = reading.lineOf(pair.key);
    if (isMap(pair.value)) return flattened(pair.value, `${key}.`, reading);
    return plainEntries(key, reading.toPlain(pair.value)).map(
      ([inner, value]) => [inner, { value, source }] as const,
    );
  });
}

/** An alias may stand for a whole section. */
function plainEntries(key: string, value: unknown): readonly (readonly [string, unknown])[] {
  if (value === null || value === '') return [];
  if (typeof value !== 'object' || Array.isArray(value)) return [[key, value]];
  return Object.entries(value).map(([name, inner]: [string, unknown]) => [`${key}.${name}`, inner]);
}

function take(keys: Keys, key: string): RawValue | undefined {
  const found = keys.get(key);
  keys.delete(key);
  return found && rawValue(found.value, found.source);
}

function isTrue(value: unknown): boolean {
  return /^(?:true|yes|y|on)$/i.test(String(value));
}

function* valuesOf14(keys: Keys): Generator<readonly [string, RawValue]> {
  // The address was used whatever `join.enabled` said. That is only worth a notice if it said no.
  const isJoinOff = keys.has('join.address') && !isTrue(keys.get('join.enabled')?.value ?? true);
  if (!isJoinOff) keys.delete('join.enabled');
  for (const [old, key] of renamedKeys) {
    const raw = take(keys, old);
    if (raw === undefined) continue;
    const value = key === 'mode' && raw.value !== 'cluster' ? 'single' : raw.value;
    yield [key, rawValue(translated(key, value), raw.source)];
  }
  for (const mount of ['listener.tlsMount', 'registry.tlsMount']) {
    keys.delete(`${mount}.name`);
    if (!isTrue(keys.get(`${mount}.enabled`)?.value)) keys.delete(`${mount}.enabled`);
  }
  const task = take(keys, 'task.kind');
  // An idle Go syncer imports, but never announces its own instances.
  if (task?.value === 'idle') {
    yield ['rules.export', rawValue([{ name: 'idle', action: 'exclude' }], task.source)];
  }
}

function* valuesOf13(keys: Keys, context: GoFileContext): Generator<readonly [string, RawValue]> {
  const pool = tlsSection(keys, 'tls_config', false);
  if (pool !== undefined) {
    // Its server never asked for a certificate.
    yield ['tls.verify', rawValue(pool.verifies ? 'server' : 'none', pool.source)];
    for (const [name, file] of pool.files) {
      yield [`tls.${name}`, file ?? rawValue(defaultFile('', name, context), pool.source)];
    }
  }
  const registry = tlsSection(keys, 'servicecenter.tls_config', true);
  if (registry !== undefined) {
    yield ['registry.tls.verify', rawValue(registry.verifies, registry.source)];
    // Unlike above, a file that is not named has no default.
    for (const [name, file] of registry.files) {
      if (file !== undefined) yield [`registry.tls.${name}`, file];
    }
  }
}

/** Returns a section if it is enabled. */
function tlsSection(keys: Keys, section: string, verifiesByDefault: boolean) {
  const enabled = take(keys, `${section}.enabled`);
  if (enabled === undefined || !isTrue(enabled.value)) {
    for (const key of keys.keys()) if (key.startsWith(`${section}.`)) keys.delete(key);
    return undefined;
  }
  const verifies = isTrue(take(keys, `${section}.verify_peer`)?.value ?? verifiesByDefault);
  const files = (['ca', 'cert', 'key'] as const)
    .map((name) => [name, take(keys, `${section}.${name}_file`)] as const)
    .filter(([name]) => verifies || name !== 'ca');
  return { source: enabled.source, verifies, files };
}

const defaultFiles = { ca: 'trust.cer', cert: 'server.cer', key: 'server_key.pem' };

/** Returns where 1.3 looks for a certificate or a key that its file does not name. */
export function defaultFile(
  folder: string,
  name: keyof typeof defaultFiles,
  { environment, machine }: GoFileContext,
): string {
  const root = (environment.SSL_ROOT ?? '') === '' ? 'certs' : String(environment.SSL_ROOT);
  return path.resolve(machine.goSyncer?.workingDirectory ?? '', root, folder, defaultFiles[name]);
}

function noEffect(key: string, value: unknown, at: ValueSource): readonly Message[] {
  const source = sourceName(at);
  if (key === 'join.enabled') return [{ key: 'notices.go-syncer.joins', parameters: { source } }];
  const instead = originalKeyReplacement(key, value) ?? 'none';
  return [{ key: 'notices.go-syncer.no-effect', parameters: { key, source, instead } }];
}
