// Plans a change of settings. The keys of a site go to each of its syncers, and those of a machine only to the first.

import { SyncerError } from '../errors.ts';
import type {
  ConfigChange,
  ConfigState,
  ValidateConfigResponse,
} from '../gen/syncer/control/v1/control.ts';
import { fingerprint, isRecord } from '../rules/pairing.ts';
import { isLoginKey, isSiteKey } from '../setup/site-keys.ts';
import { codeOf, type Daemon, type Site } from './action.ts';
import type { Consequences } from './settings-effects.ts';
import { nodesOf, syncersOf } from './syncers.ts';

export interface SettingsChange {
  /** None: the rules that wait for a person come into force. */
  readonly changes: ConfigChange[];
  /** The rules in the file replace those of the site. */
  readonly overwrite?: boolean;
  /** Of the first syncer. With another version, the plan rejects with `config.changed-meanwhile`. */
  readonly expectedVersion?: string | undefined;
  /** Has each machine try the addresses that are new. */
  readonly withChecks?: boolean;
}

/** `previous` undoes the last change of the file, and `running` the changes that wait for a restart. */
export type BackTo = 'previous' | 'running';

export interface Machine {
  readonly node: string;
  readonly daemon: Daemon;
  /** Empty for a rollback. */
  readonly changes: ConfigChange[];
  readonly config: ConfigState;
  readonly verdict: ValidateConfigResponse;
}

export const leftReasons = ['unreached', 'withheld', 'own-keys', 'own-file'] as const;

export interface SettingsPlan extends Consequences {
  readonly machines: readonly [Machine, ...Machine[]];
  /** Set for a rollback. */
  readonly backTo?: BackTo;
  readonly overwrite?: boolean | undefined;
  /** The syncers that do not get all of the change, by the reason. */
  readonly left: Readonly<Partial<Record<(typeof leftReasons)[number], readonly string[]>>>;
}

export async function planSettings(site: Site, change: SettingsChange): Promise<SettingsPlan> {
  const { changes, withChecks = false } = change;
  const all = await syncersOf(site);
  const config = await (all[0].daemon ?? site.daemon).config({});
  checkVersion(config, change.expectedVersion);
  // Replicas share their rules through etcd.
  const isShared = (key: string): boolean =>
    !/^(?:log|notify)\b/.test(key) && entriesOf(config, key).every(({ live }) => live);
  const own = changes.filter(({ key }) => !isShared(key));
  const ofSite = own.filter(({ key }) => isSiteKey(key));
  // Another manager that has invited a replica may be the one who runs it.
  const isSecret = all.length > 1 && changes.some((one) => hasSecret(config, one));
  const { true: allowed = [], false: withheld = [] } = Object.groupBy(all, ({ node }) =>
    String(!isSecret || (site.replicas?.trusted?.includes(node) ?? true)),
  );
  const [first, ...others] = allowed.flatMap(({ node, daemon }) =>
    daemon ? { node, daemon } : [],
  );
  if (first === undefined)
    throw new SyncerError('manage.secret-withheld', { site: site.name, node: all[0].node });
  const ask = async (syncer: typeof first, some: ConfigChange[]): Promise<Machine> => ({
    ...syncer,
    changes: some,
    config: syncer.node === all[0].node ? config : await syncer.daemon.config({}),
    verdict: await syncer.daemon.validateConfig({ changes: some, withChecks, withValues: true }),
  });
  const machines = await Promise.all([
    ask(first, changes),
    ...(ofSite.length > 0 ? others.map((one) => ask(one, ofSite)) : []),
  ]);
  const [{ verdict }] = machines;
  const rules = verdict.problems.length > 0 ? undefined : rulesAfter(config, changes);
  const preview = rules && (await first.daemon.previewRules({ rules }).catch(withoutPreview));
  const needed = (syncers: readonly { node: string }[]) =>
    ofSite.length > 0 ? nodesOf(syncers) : [];
  return {
    site: site.name,
    machines,
    overwrite: change.overwrite,
    losses: verdict.losses,
    effects: preview ? preview.effects : undefined,
    changesImport: changes.some(({ key }) => key !== 'rules.export'),
    left: {
      unreached: needed(allowed.filter(({ daemon }) => !daemon)),
      withheld: needed(withheld),
      'own-keys':
        own.length > ofSite.length ? nodesOf(all).filter((one) => one !== first.node) : [],
    },
  };
}

/** Each syncer has a file of its own. Another one only goes back if that undoes the same keys of the site, and nothing else. */
export async function planRollBack(
  site: Site,
  backTo: BackTo,
  expectedVersion?: string,
): Promise<SettingsPlan> {
  const [{ node, daemon = site.daemon }, ...others] = await syncersOf(site);
  const ask = async (syncer: Pick<Machine, 'node' | 'daemon'>): Promise<Machine> => ({
    ...syncer,
    changes: [],
    config: await syncer.daemon.config({}),
    verdict: await syncer.daemon.validateConfig({ changes: [], backTo, withValues: true }),
  });
  const first = await ask({ node, daemon });
  checkVersion(first.config, expectedVersion);
  const { values, losses } = first.verdict;
  const ofSite = values.filter((value) => !value.ofSite && isSiteKey(value.key));
  const needed = ofSite.length > 0 ? others : [];
  const reached = needed.flatMap((one) => (one.daemon ? { ...one, daemon: one.daemon } : []));
  // A syncer that has no previous file rejects.
  const asked = await Promise.all(reached.map((one) => ask(one).catch(() => undefined)));
  const same = asked.flatMap((one) =>
    one && fingerprint(one.verdict.values) === fingerprint(ofSite) ? one : [],
  );
  return {
    site: site.name,
    backTo,
    machines: [first, ...same],
    losses,
    left: {
      unreached: nodesOf(needed.filter((one) => !one.daemon)),
      'own-file': nodesOf(reached).filter((one) => !nodesOf(same).includes(one)),
    },
  };
}

function checkVersion({ version: found }: ConfigState, expected = found): void {
  if (found !== expected) throw new SyncerError('config.changed-meanwhile', { expected, found });
}

/** A daemon that is down has no preview. */
function withoutPreview(error: unknown): undefined {
  if (codeOf(error) !== 'control.not-running') throw error;
}

/** A change may name a section, or a part of an entry. */
export function entriesOf({ entries, driverOptions }: ConfigState, key: string) {
  const all = [...driverOptions, ...entries];
  const within = all.filter((entry) => `${entry.key}.`.startsWith(`${key}.`));
  return within.length > 0 ? within : all.filter((entry) => key.startsWith(`${entry.key}.`));
}

function hasSecret(config: ConfigState, { key, valueJson }: ConfigChange): boolean {
  if (valueJson === undefined) return false;
  // An address may have a login, and nobody knows the options of an external driver.
  if (isLoginKey(key) || (key.endsWith('addresses') && /[@?]/.test(valueJson))) return true;
  return entriesOf(config, key).some(({ field }) => field?.secret !== false);
}

/** Returns the keys below `rules` with their values, after these changes. */
function ruleValues({ entries }: ConfigState, changes: readonly ConfigChange[]) {
  let values: Record<string, unknown> = {};
  for (const { key, valueJson = 'null' } of [...entries, ...changes]) {
    const [section, name] = key.split(/\.(.*)/);
    if (section !== 'rules') continue;
    const value: unknown = JSON.parse(valueJson) ?? undefined;
    if (name !== undefined) values[name] = value;
    else values = isRecord(value) ? { ...value } : {};
  }
  return values;
}

/** Returns the text of the rules afterwards, if they change. */
function rulesAfter(config: ConfigState, changes: readonly ConfigChange[]): string | undefined {
  const isOfRules = changes.some(({ key }) => /^rules(?:\.\w+)?$/.test(key));
  return isOfRules ? JSON.stringify({ rules: ruleValues(config, changes) }) : undefined;
}

export function lostRules(config: ConfigState, changes: readonly ConfigChange[]) {
  const [before, after] = [ruleValues(config, []), ruleValues(config, changes)];
  return ['export', 'import'].flatMap((direction) => {
    const kept = new Set([after[direction] ?? []].flat().map(fingerprint));
    return [before[direction] ?? []]
      .flat()
      .filter((rule) => !kept.has(fingerprint(rule)))
      .map((rule) => ({ key: `rules.${direction}[]`, json: JSON.stringify(rule) }));
  });
}
