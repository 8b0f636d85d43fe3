// Judges a manager's change of the settings: it must yield neither a shell nor a secret. What counts is the difference
// between two texts, because whole sections, aliases and addresses can change keys that no edit names.

import { isDeepStrictEqual } from 'node:util';
import { parseRegistryAddress } from '../../../proto/text/registry-address.ts';
import { readServeEntry } from '../../model/dial-policy.ts';
import { isForbiddenAddress } from '../../model/network.ts';
import { isLoopback } from '../../support/address.ts';
import { kindKey, valueIn, withAddressSettings } from '../address-settings.ts';
import { optionsKey } from '../driver-options.ts';
import { findKey } from '../keys.ts';
import { readYaml, type Layer } from '../layers.ts';
import { capped, type ConfigProblem } from '../problems.ts';
import { serveKey } from '../rule-values.ts';
import type { Config, LocalReason } from '../schema.ts';
import { builtIn, correctValue } from '../typed-value.ts';
import { valueAt, writtenChanges } from './diff.ts';
import { editedText } from './edit.ts';
import type { ConfigFile } from './file.ts';
import { connectionKeys, localReasonOf, usesMachine } from './remote-keys.ts';
import type { ConfigEdit } from './types.ts';

export interface RemoteChange {
  readonly file: Pick<ConfigFile, 'path' | 'load'>;
  readonly text: string;
  readonly candidate: string;
  /** Missing for a rollback, whose secrets return to the addresses that they had. */
  readonly edits?: readonly ConfigEdit[] | undefined;
  /** Stands in for a `text` with errors. */
  readonly running: Config;
}

/** Each group of secrets, with the keys that decide who gets to see them. */
const recipients = [
  {
    secrets: [
      'registry.credentials.password',
      'registry.credentials.token',
      'registry.options.credentials',
    ],
    keys: [...connectionKeys, 'registry.options.authScheme', 'registry.options.pushPortOffset'],
  },
  {
    secrets: ['registry.options.etcdPassword'],
    keys: ['registry.options.etcd', 'registry.tls.verify'],
  },
  { secrets: ['notify.secret'], keys: ['notify.urls', 'notify.receivers'] },
  // An edit of a receiver's `url` alone would keep its headers.
  { secrets: ['notify.receivers'], keys: ['notify.receivers'] },
];

/** The syncer sends requests to these, and its errors quote the answers. */
const serverKeys = [
  'registry.addresses',
  'registry.options.etcd',
  'notify.urls',
  'notify.receivers',
];

/** Returns why a manager must not make this change. Call it before anything else loads the candidate. */
export function remoteProblems(change: RemoteChange): readonly ConfigProblem[] {
  const { file, text, candidate, edits } = change;
  if (candidate === text) return [];
  const before = file.load(text).config ?? change.running;
  // Loading runs the driver and reads the files that the candidate names, so this comes first.
  const written = writtenProblems(change, before.registry.kind);
  if (written.length > 0) return capped(written);
  const { config: after, problems } = file.load(candidate);
  if (after === undefined) return problems;
  return [
    ...effectProblems(before, after),
    ...(edits === undefined ? [] : secretProblems(before, after, edits)),
  ];
}

/** Refuses a typed address of a cloud's metadata service, or another one that is no ordinary server. */
export function reservedProblem(key: string, typed: string): ConfigProblem | undefined {
  const { addresses } = parseRegistryAddress(typed);
  return addresses.some(isReservedAddress) ? localOnly(key, 'reserved') : undefined;
}

function isReservedAddress(address: string): boolean {
  const host = URL.parse(`http://${address.replace(/^\w+:\/\//, '')}`)?.hostname ?? '';
  return !isLoopback(host) && isForbiddenAddress(host.replaceAll(/[[\]]/g, ''));
}

function localOnly(
  key: string,
  why: LocalReason | 'loopback' | 'reserved' | 'sealed',
): ConfigProblem {
  return { code: 'config.local-only', parameters: { key, why } };
}

function writtenProblems(
  { file, text, candidate, edits = [] }: RemoteChange,
  kind: string,
): readonly ConfigProblem[] {
  const [before, after] = [readYaml(text, file.path), readYaml(candidate, file.path)];
  if (after.problems.length > 0) return after.problems;
  const keys = writtenChanges(before, after).flatMap((key) =>
    key === optionsKey ? changedOptions(before, after) : key,
  );
  const typedKind = valueIn(after, kindKey) ?? 'servicecenter';
  const newKind = builtIn(typedKind) ?? typedKind;
  return [
    ...keys.flatMap((key) => {
      const why = localReasonOf(key, kind) ?? (key === kindKey && localReasonOf(key, newKind));
      return why ? localOnly(key, why) : [];
    }),
    // The daemon would decrypt a value from a copy of its file.
    ...edits
      .filter(({ value = '' }) => /sealed:[\w+/]{38}/.test(JSON.stringify(value)))
      .map(({ key }) => localOnly(key, 'sealed')),
  ];
}

function changedOptions(before: Layer, after: Layer): readonly string[] {
  const names = [before, after].flatMap((layer) => Object.keys(valueIn(layer, optionsKey) ?? {}));
  return [...new Set(names)]
    .map((name) => `${optionsKey}.${name}`)
    .filter((key) => !isDeepStrictEqual(valueIn(before, key), valueIn(after, key)));
}

/** What other keys have changed, as `node` changes the default of `dataDir`, and values that need local rights. */
function effectProblems(before: Config, after: Config): readonly ConfigProblem[] {
  const { kind, credentials } = before.registry;
  const added = (key: string) => newValues(before, after, key);
  const derived = ['dataDir', ...connectionKeys].flatMap((key) => {
    const why = localReasonOf(key, kind) ?? localReasonOf(key, after.registry.kind);
    const isSame = isDeepStrictEqual(valueAt(before, key), valueAt(after, key));
    return why === undefined || isSame ? [] : localOnly(key, why);
  });
  // Without its login, such a driver looks for one on the machine.
  const removed = Object.keys(usesMachine(kind) ? credentials : {}).filter(
    (name) => !(name in after.registry.credentials),
  );
  const opensLoopback = added(serveKey).some((one) => readServeEntry(String(one))?.listsLoopback);
  const isReserved = (server: unknown): boolean =>
    isReservedAddress(String(valueAt(server, 'url') ?? server));
  return [
    ...derived,
    ...removed.map((name) => localOnly(`registry.credentials.${name}`, 'driver')),
    ...(opensLoopback ? [localOnly(serveKey, 'loopback')] : []),
    ...serverKeys.flatMap((key) => (added(key).some(isReserved) ? localOnly(key, 'reserved') : [])),
  ];
}

function secretProblems(
  before: Config,
  after: Config,
  edits: readonly ConfigEdit[],
): readonly ConfigProblem[] {
  return recipients.flatMap(({ secrets, keys }) => {
    const changed = keys.find((key) => newValues(before, after, key).length > 0);
    if (changed === undefined) return [];
    return secrets
      .filter((key) => valueAt(after, key) !== undefined && !isEntered(key, after, edits))
      .map((key): ConfigProblem => ({ code: 'config.secret-again', parameters: { key, changed } }));
  });
}

/** Naming the key is not enough, because a flag, a variable or another line may override the edit. */
function isEntered(path: string, after: Config, edits: readonly ConfigEdit[]): boolean {
  const text = editedText(`${kindKey}: ${JSON.stringify(after.registry.kind)}`, edits);
  return withAddressSettings([readYaml(text, '')], [], []).some((layer) => {
    const [key, raw] = [findKey(path), layer.values.get(path)];
    const reading = { variables: {}, notices: [], sealing: undefined };
    const entered =
      key && raw
        ? key.schema.safeParse(correctValue(key, raw, reading)).data
        : valueIn(layer, path);
    // Whoever names the file of a token need not know the token.
    const isKnown = valueAt(entered, 'tokenFile') === undefined;
    return isKnown && isDeepStrictEqual(entered, valueAt(after, path));
  });
}

/** Returns the items that a list has gained, or the value of another key if it has changed. */
function newValues(before: Config, after: Config, key: string): readonly unknown[] {
  const [old, now] = [valueAt(before, key), valueAt(after, key)];
  if (now === undefined && Array.isArray(old)) return [];
  return [now].flat().filter((item) => ![old].flat().some((one) => isDeepStrictEqual(one, item)));
}
