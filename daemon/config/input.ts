// What the configuration is loaded from.

import type { GoSyncerMachine } from './go-syncer/types.ts';
import type { FoundNode, NodeFacts, NodeRecord } from './node-name.ts';
import type { Sealing } from './sealing.ts';
import type { KnownName } from './site-name.ts';

/** Facts about the machine that defaults depend on. */
export interface Machine {
  readonly hostname: string;
  /** Where the daemons of this user keep their data, each in a folder with the name of its node. */
  readonly stateRoot: string;
  /** What the data directory remembers about the name of its site; `undefined` if it is new. */
  readonly knownName?: (dataDir: string) => KnownName | undefined;
  /** Whether the site in this data directory keeps the former default of `isolate` (migration.ts). */
  readonly sharesNamespace?: (dataDir: string) => boolean;
  /** Stays when the host name changes. Missing if the system has none. */
  readonly id?: string;
  /** What the data directory remembers about its node; `undefined` if it has not run on this machine. */
  readonly knownNode?: (dataDir: string, facts: NodeFacts) => NodeRecord | undefined;
  /** Finds the default data directory from before the host name or the address changed. */
  readonly renamedNode?: (facts: NodeFacts, registry: readonly string[]) => FoundNode | undefined;
  /** What `~` stands for. */
  readonly home?: string;
  /** Where a daemon without a configuration file saves the settings of its page, if anywhere. */
  readonly keptSettings?: (dataDir: string) => string;
  /** Finds a Go syncer that this one replaces. */
  readonly goSyncer?: GoSyncerMachine | undefined;
}

export interface ConfigInput {
  /** Flag → text, as commander gives them (`scAddr`) or as written (`sc-addr`). */
  readonly flags: Readonly<Record<string, string | undefined>>;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Returns a file's text, or throws with the reason. */
  readonly readFile: (file: string) => string;
  readonly machine: Machine;
  /** Decrypts the secrets of the file, if there is a key. */
  readonly sealing?: Sealing | undefined;
}

/** Variables of the environment that are not keys of the configuration. */
export const otherVariables: ReadonlySet<string> = new Set([
  'SYNCER_CONFIG',
  'SYNCER_IN_BACKGROUND',
  'SYNCER_INVITATION',
  'SYNCER_KEY_PASSPHRASE',
  'SYNCER_LANG',
  'SYNCER_MANAGED_BY',
  'SYNCER_MANAGER_ROLE',
  'SYNCER_NODE_BINARY',
  'SYNCER_REGISTRY_DEFAULTS',
  'SYNCER_SOCKET',
  'SYNCER_TOKEN',
  'SYNCER_URL',
]);

/** Whether a configuration file was given. */
export function isFileNamed({
  flags,
  environment,
}: Pick<ConfigInput, 'flags' | 'environment'>): boolean {
  return (flags.config ?? environment.SYNCER_CONFIG ?? '').trim() !== '';
}
