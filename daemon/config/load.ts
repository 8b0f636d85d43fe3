// Combines flags, environment, YAML and defaults, in this order, into the configuration, with the source of every
// value and all problems. A pure function: files and machine are passed in.

import path from 'node:path';
import * as z from 'zod';
import { errorCode, errorMessage } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import { withAddressSettings } from './address-settings.ts';
import { checkValue } from './check.ts';
import { combinationProblems } from './combinations.ts';
import { derive, findNode, noticeLoopback } from './derive.ts';
import { optionsKey, readDriverOptions } from './driver-options.ts';
import { isFileNamed, type ConfigInput } from './input.ts';
import { withOptionDefaults } from './option-defaults.ts';
import { asGoSyncerReads, findGoSyncer, replaceGoSyncer } from './go-syncer/defaults.ts';
import { readGoSyncerFile, type GoSyncerFile } from './go-syncer/file.ts';
import { configKeys } from './keys.ts';
import type { ConfigKey } from './keys.ts';
import { readEnvironment, readFlags, readYaml } from './layers.ts';
import type { Layer, RawValue } from './layers.ts';
import type { NodeRecord } from './node-name.ts';
import { capped, cappedNotices, sourceName } from './problems.ts';
import { redacted } from '../../proto/text/redact.ts';
import { pathMeant } from '../../proto/text/typed-text.ts';
import type { ConfigProblem, Message, ValueSource } from './problems.ts';
import { keepNamespace, takeRetired, type RetiredValues } from './retired.ts';
import { configSchema } from './schema.ts';
import { isSealed } from './sealing.ts';
import {
  fillDefaultAddress,
  noticePorts,
  holdsSecrets,
  correctValue,
  withoutOverrides,
} from './typed-value.ts';
import type { Config } from './schema.ts';
import type { LocalText } from '../registry/plugin/definition.ts';

/** One key with its present value. */
export interface ConfigEntry {
  readonly key: string;
  /** As written, or `<redacted>` for a secret, or `undefined` without a value. */
  readonly value: unknown;
  /** What a daemon uses instead (mesh/loopback-only.ts, app/member-settings.ts). */
  readonly effective?: string;
  readonly source: ValueSource;
  /** The description of a driver's key. All others are described in the catalogue. */
  readonly about?: LocalText;
}

export interface LoadedConfig {
  /** `undefined` if there are problems. */
  readonly config: Config | undefined;
  readonly entries: readonly ConfigEntry[];
  readonly notices: readonly Message[];
  readonly problems: readonly ConfigProblem[];
  /** What the data directory should remember once the daemon has started. */
  readonly nodeRecord?: NodeRecord;
  readonly retired?: RetiredValues;
  /** Whether a closed pool decides the name of the site. It verifies signatures, so it is only asked on demand. */
  readonly isMember?: () => boolean;
}

/** Loads the configuration. Never throws; every error of every layer is in `problems`. */
export function loadConfig(input: ConfigInput): LoadedConfig {
  const { machine } = input;
  const flags = readFlags(input.flags);
  const environment = readEnvironment(input.environment);
  const goFile = goSyncerFileOf(input);
  const file = goFile === undefined ? configFileOf(input) : keptFileOf(input);
  const isNamed = goFile === undefined && isFileNamed(input);
  const yaml = withOptionDefaults(readConfigFile(input, file, isNamed), input.environment);
  const below = [...(goFile === undefined ? [] : [goFile.layer]), yaml, environment];

  const combine = (layers: readonly Layer[]) => {
    const checked = checkLayers(layers, input);
    const { values } = checked;
    fillDefaultAddress(values);
    noticePorts(values, checked.notices);
    if (file !== undefined && !isNamed) keepDirectory(file, values);
    return { ...checked, layers, node: findNode(values, machine) };
  };
  const ours = combine([...below, flags]);
  const goSyncer = findGoSyncer(ours.values, { ...input, goFile, dataDir: ours.node.dataDir });
  const isReplacing = goSyncer.finding.kind === 'replaced';
  const combined = isReplacing ? combine([...below, asGoSyncerReads(flags)]) : ours;
  const { values, wrong, layers } = combined;
  const { dataDir, record: nodeRecord } = combined.node;
  const notices = [...cappedNotices([...goSyncer.notices, ...combined.notices])];
  const problems = [...flags.problems, ...environment.problems, ...yaml.problems];
  problems.push(...combined.problems);
  problems.push(...replaceGoSyncer(goSyncer.finding, values, { ...input, layers, notices }));
  derive(values, wrong, { ...machine, node: nodeRecord.name, dataDir }, notices);
  const retired = takeRetired(layers, values, notices);
  keepNamespace(values, () => machine.sharesNamespace?.(dataDir) === true, notices);
  problems.push(...combinationProblems(values));
  const driver = readDriverOptions(values);
  problems.push(...driver.problems);
  const options = values.get(optionsKey);
  if (options !== undefined && driver.value !== undefined) {
    values.set(optionsKey, { ...options, value: driver.value });
  }
  noticeLoopback(values, notices);
  return {
    config: problems.length === 0 ? assemble(values) : undefined,
    entries: configKeys.flatMap((key): readonly ConfigEntry[] => {
      const isOptions = key.path === optionsKey;
      if (isOptions && driver.entries !== undefined) return driver.entries;
      const isSecret = key.secret || (isOptions && driver.isSecret === true);
      return [entryOf(key, values.get(key.path), isSecret)];
    }),
    notices,
    problems: capped(problems),
    nodeRecord,
    retired,
  };
}

/** Returns the values of the highest layers. All are checked, even overridden ones. */
function checkLayers(layers: readonly Layer[], input: ConfigInput) {
  const notices: Message[] = [];
  const problems: ConfigProblem[] = [];
  const values = new Map<string, RawValue>();
  const wrong = new Set<string>();
  const variables = { HOME: input.machine.home, ...input.environment };
  for (const layer of withAddressSettings(withoutOverrides(layers, notices), notices, problems)) {
    for (const key of configKeys) {
      const given = layer.values.get(key.path);
      if (given === undefined) continue;
      const corrections: Message[] = [];
      const raw = {
        ...given,
        value: correctValue(key, given, {
          variables,
          notices: corrections,
          sealing: input.sealing,
        }),
      };
      const isClosed = holdsSecrets(key) && isSealed(raw.value);
      const found = isClosed ? [] : checkValue(key.path, key.schema, raw, key.secret);
      problems.push(...found);
      const isTooLong = found.some(({ expects }) => expects?.key === 'config.expects.not-longer');
      if (!isTooLong) for (const correction of corrections) notices.push(correction);
      if (found.length > 0) wrong.add(key.path);
      values.set(key.path, raw);
    }
  }
  for (const key of wrong) values.delete(key);
  problems.push(...sealedProblems(values));
  return { values, wrong, notices, problems };
}

/** Secrets that cannot be decrypted, unless a higher layer overrides them. */
function sealedProblems(values: ReadonlyMap<string, RawValue>): readonly ConfigProblem[] {
  return configKeys.filter(holdsSecrets).flatMap((key): readonly ConfigProblem[] => {
    const raw = values.get(key.path);
    if (raw === undefined || !isSealed(raw.value)) return [];
    const { path, variable = 'none' } = key;
    const parameters = { key: path, source: sourceName(raw.source), variable };
    return [{ code: 'config.sealed', parameters }];
  });
}

/** Whether the file with our settings was given, so that it must exist. */
export function areSettingsNamed(input: ConfigInput): boolean {
  return isFileNamed(input) && goSyncerFileOf(input) === undefined;
}

/**
 * Returns the file that changes are written to: the given one, or that of the data directory, if any. A file of the Go
 * syncer is never written, so that of the data directory then overrides it.
 */
export function configFileOf(input: ConfigInput): string | undefined {
  return areSettingsNamed(input) ? namedFileOf(input) : keptFileOf(input);
}

/** Returns the given configuration file, if any. */
export function namedFileOf(input: ConfigInput): string | undefined {
  if (!isFileNamed(input)) return undefined;
  const { flags, environment, machine } = input;
  const typed = flags.config ?? environment.SYNCER_CONFIG ?? '';
  return pathMeant(typed, { HOME: machine.home, ...environment });
}

function goSyncerFileOf(input: ConfigInput): GoSyncerFile | undefined {
  const file = namedFileOf(input);
  try {
    return file === undefined ? undefined : readGoSyncerFile(input.readFile(file), file, input);
  } catch {
    // Reading it as ours reports the reason.
    return undefined;
  }
}

/**
 * Returns the settings file in the data directory. Only flags and the environment choose that directory, because a
 * file inside it cannot.
 */
function keptFileOf(input: ConfigInput): string | undefined {
  const { keptSettings, sharesNamespace: _irrelevant, ...machine } = input.machine;
  if (keptSettings === undefined) return undefined;
  // The search may read a large file, and has no effect on the data directory.
  const goSyncer = machine.goSyncer && {
    ...machine.goSyncer,
    find: () => ({ kind: 'none' }) as const,
  };
  const { entries } = loadConfig({ ...input, machine: { ...machine, goSyncer } });
  const directory = entries.find(({ key }) => key === 'dataDir')?.value;
  return typeof directory === 'string' ? keptSettings(directory) : undefined;
}

/** Keeps the data directory where the settings file is, even if the settings rename the node. */
function keepDirectory(file: string, values: Map<string, RawValue>): void {
  if (values.has('dataDir')) return;
  const source: ValueSource = { kind: 'derived', from: 'node' };
  values.set('dataDir', { value: path.dirname(file), source, sourceOf: () => source });
}

function isMissing(thrown: unknown): boolean {
  return errorCode(thrown) === 'ENOENT';
}

function readConfigFile(input: ConfigInput, file: string | undefined, isNamed: boolean): Layer {
  if (file === undefined) return { values: new Map(), problems: [] };
  const named = input.flags.config === undefined ? 'SYNCER_CONFIG' : '--config';
  const source = isNamed ? named : '--data-dir';
  try {
    return readYaml(input.readFile(file), file);
  } catch (thrown) {
    if (!isNamed && isMissing(thrown)) return { values: new Map(), problems: [] };
    if (thrown instanceof SyncerError) {
      const { code, parameters } = thrown;
      return { values: new Map(), problems: [{ code, parameters }] };
    }
    const reason = errorMessage(thrown);
    const parameters = { file, reason, source };
    return { values: new Map(), problems: [{ code: 'config.file-unreadable', parameters }] };
  }
}

function entryOf(key: ConfigKey, raw: RawValue | undefined, isSecret: boolean): ConfigEntry {
  if (raw === undefined) {
    return { key: key.path, value: key.defaultValue, source: { kind: 'default' } };
  }
  return { key: key.path, value: isSecret ? redacted : raw.value, source: raw.source };
}

/** Arranges the checked values as in the schema. */
function assemble(values: ReadonlyMap<string, RawValue>): Config {
  const tree = emptyGroups(configSchema);
  for (const [key, { value }] of values) {
    const names = key.split('.');
    let node: Record<string, unknown> = tree;
    for (const name of names.slice(0, -1)) node = node[name] as Record<string, unknown>;
    node[names.at(-1) ?? key] = value;
  }
  return configSchema.parse(tree);
}

function emptyGroups(schema: z.ZodObject): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(schema.shape).flatMap(([name, child]) =>
      child instanceof z.ZodObject ? [[name, emptyGroups(child)]] : [],
    ),
  );
}
