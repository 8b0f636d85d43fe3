// The defaults of a syncer that replaces a Go syncer. They keep the site what it was for its peers and its consumers.

import { hash } from 'node:crypto';
import path from 'node:path';
import type { ConfigInput } from '../input.ts';
import { rawValue, type Layer, type RawValue } from '../layers.ts';
import { sourceName, type ConfigProblem, type Message, type ValueSource } from '../problems.ts';
import { originalName } from '../site-name.ts';
import { parseHostPort } from '../values.ts';
import { defaultFile, type GoSyncerFile, type GoFileContext } from './file.ts';
import { goSyncerFlags } from '../../../proto/flags.ts';
import type { GoSyncerFinding, GoVersion, ReplacedSyncer } from './types.ts';

type Values = Map<string, RawValue>;

interface Replacement extends GoFileContext {
  /** As they were typed, the highest last. */
  readonly layers: readonly Layer[];
  readonly notices: Message[];
}

interface Start extends Pick<ConfigInput, 'flags' | 'machine'> {
  readonly goFile: GoSyncerFile | undefined;
  readonly dataDir: string;
}

const source: ValueSource = { kind: 'derived', from: 'goSyncer.dataDir' };

/** Returns whether a Go syncer is being replaced, and what a person should know about the search and about its file. */
export function findGoSyncer(
  values: Values,
  { flags, machine, goFile, dataDir }: Start,
): { readonly finding: GoSyncerFinding; readonly notices: readonly Message[] } {
  const notices = [...(goFile?.notices ?? [])];
  const named = values.get('goSyncer.dataDir');
  if (machine.goSyncer === undefined || named?.value === 'none') {
    return { finding: { kind: 'none' }, notices };
  }
  const isGiven = (flag: string): boolean =>
    (flags[flag] ?? flags[flag.replace('-a', 'A')]) !== undefined;
  const typedAs = goSyncerFlags.some(({ flag }) => isGiven(flag)) ? '1.4' : goFile?.version;
  const finding = machine.goSyncer.find({
    dataDir,
    hostname: machine.hostname,
    named: named && { directory: String(named.value), source: sourceName(named.source) },
    fromFile: goFile?.directory,
    version: (values.get('goSyncer.version')?.value as GoVersion | undefined) ?? typedAs,
    node: values.get('node')?.value as string | undefined,
  });
  if (finding.kind === 'other') {
    notices.push({ key: 'notices.go-syncer.other', parameters: { directory: finding.directory } });
  } else if (finding.kind === 'none' && typedAs !== undefined) {
    const directory = path.resolve(
      machine.goSyncer.workingDirectory,
      goFile?.directory ?? 'syncer-data',
    );
    notices.push({ key: 'notices.go-syncer.no-data', parameters: { directory } });
  }
  return { finding, notices };
}

/** Returns the flags as the Go syncer read them: an empty one is not set, and every mode but `cluster` is `single`. */
export function asGoSyncerReads(flags: Layer): Layer {
  const values = new Map([...flags.values].filter(([, { value }]) => value !== ''));
  const mode = values.get('mode');
  if (mode !== undefined && mode.value !== 'cluster') {
    values.set('mode', rawValue('single', mode.source));
  }
  return { ...flags, values };
}

/** Adds the defaults of the Go syncer that was found, if any, to `values`. Returns what prevents its replacement. */
export function replaceGoSyncer(
  found: GoSyncerFinding,
  values: Values,
  replacement: Replacement,
): readonly ConfigProblem[] {
  if (found.kind !== 'replaced') return found.kind === 'problem' ? [found.problem] : [];
  const { layers, notices } = replacement;
  const { directory, version } = found;
  const put = (key: string, value: unknown): void => {
    if (!values.has(key)) values.set(key, rawValue(value, source));
  };
  const named = values.get('goSyncer.dataDir')?.source;
  values.set(
    'goSyncer.dataDir',
    rawValue(directory, named ?? { kind: 'derived', from: 'syncer-data' }),
  );
  put('goSyncer.version', version);
  put('node', found.node);
  // At later starts, our data directory has the name.
  if (found.isNew) put('clusterName', siteNameOf(version, layers));
  if (version === '1.3')
    for (const key of ['gossip.bind', 'rpc.bind']) listenEverywhere(key, values);
  if ((values.get('registry.kind')?.value ?? 'servicecenter') === 'servicecenter') {
    for (const [key, value] of serviceCenterDefaults(found)) put(key, value);
  }
  for (const [key, value] of registryTlsDefaults(version, values, replacement)) put(key, value);
  if (found.isNew || found.isRunning) {
    const parameters = { directory, version, state: found.isRunning ? 'running' : 'stopped' };
    notices.push({ key: 'notices.go-syncer.replaces', parameters });
  }
  if (found.hasCopies && !values.has('gossip.join')) {
    notices.push({
      key: 'notices.go-syncer.no-join',
      parameters: { version: version === '1.3' ? 'leaves' : 'fails' },
    });
  }
  return sharedDirectoryProblems(found, values.get('dataDir'), replacement);
}

/** The MD5 of the addresses exactly as they were typed. Only 1.4 sorts them, and only its default has a scheme. */
function siteNameOf(version: GoVersion, layers: readonly Layer[]): string {
  const typed = layers
    .map(({ values }) => values.get('registry.addresses')?.value)
    .findLast((value) => value !== undefined);
  const list = [typed]
    .flat()
    .filter((part) => typeof part === 'string')
    .join(',');
  if (version === '1.3') return hash('md5', list || '127.0.0.1:30100', 'hex');
  return originalName((list || 'http://127.0.0.1:30100').split(','));
}

/** 1.3 listens on all addresses if its flag says 127.0.0.1. */
function listenEverywhere(key: string, values: Values): void {
  const raw = values.get(key);
  const place = parseHostPort(String(raw?.value));
  if (raw?.source.kind !== 'flag' || place === undefined) return;
  if (place.host !== '127.0.0.1' && place.host !== 'localhost') return;
  values.set(key, rawValue(`0.0.0.0:${place.port}`, raw.source));
}

function* serviceCenterDefaults({
  tenants,
  eurekaSites,
}: ReplacedSyncer): Generator<readonly [string, unknown]> {
  // The Go syncer synchronised all tenants.
  const all = [...new Set(['default/default', ...tenants])];
  if (all.length > 1) yield ['registry.tenants', all];
  // Consumers ask for Eureka's services under the names that the Go syncer gave them.
  const rename = { app: 'eureka', version: '0.0.1' };
  const rules = eurekaSites.map((cluster) => ({ match: { cluster }, action: 'include', rename }));
  if (rules.length > 0) yield ['rules.import', rules];
}

/** 1.3 reads certificates from a default folder. */
function* registryTlsDefaults(
  version: GoVersion,
  values: Values,
  replacement: Replacement,
): Generator<readonly [string, unknown]> {
  const addresses = values.get('registry.addresses')?.value;
  const isSet = [...values.keys()].some((key) => key.startsWith('registry.tls.'));
  if (version === '1.4' || isSet || !String(addresses).startsWith('https:')) return;
  for (const name of ['ca', 'cert', 'key'] as const) {
    const file = defaultFile('servicecenter', name, replacement);
    if (replacement.machine.goSyncer?.exists(file) === true) yield [`registry.tls.${name}`, file];
  }
}

/** Our files and our permissions must stay out of the Go syncer's directory. */
function sharedDirectoryProblems(
  { directory }: ReplacedSyncer,
  dataDir: RawValue | undefined,
  { machine }: GoFileContext,
): readonly ConfigProblem[] {
  if (dataDir === undefined) return [];
  const own = path.resolve(machine.goSyncer?.workingDirectory ?? '', String(dataDir.value));
  const isAbove = own === path.dirname(directory) && path.basename(own) === 'syncer-data';
  const parameters = { directory: own, source: sourceName(dataDir.source) };
  return own === directory || isAbove ? [{ code: 'go-syncer.same-directory', parameters }] : [];
}
