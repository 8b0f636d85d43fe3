// The settings that all syncers of a site have in common, as an invitation carries them to a new machine.

import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Setting } from '../../../proto/gen/syncer/pool/v1/pool.ts';
import { isLoginKey, isSiteKey } from '../../../proto/setup/site-keys.ts';
import { replaceFile } from '../../../proto/system/replace-file.ts';
import { optionsKey } from '../../config/driver-options.ts';
import { builtInOptions } from '../../config/fields.ts';
import { valueAt } from '../../config/live/diff.ts';
import type { ConfigEdit, ConfigView } from '../../config/live/types.ts';
import {
  differingKeys,
  isOfRules,
  ruleValuesOf,
  type RuleValues,
} from '../../config/rule-values.ts';
import type { Config } from '../../config/schema.ts';
import { dataPath } from '../../store/data-dir/table.ts';
import { isLoopback } from '../../support/address.ts';
import { makeDirectory } from '../../../proto/system/make-directory.ts';
import { readConfigured } from '../../support/renewed-certificates.ts';

type Values = ConfigView['values'];

/** These name a file, whose content is sent instead. */
const fileKey = /^(?:registry\.tls|cluster\.etcdTls)\.(?:ca|cert|key)$/;
const addressKeys: readonly string[] = ['registry.addresses', 'cluster.etcd'];
/** Where a flag or a variable sets one of these differently, the machine cannot be a replica of this site. */
const essentialKeys: readonly string[] = ['mode', 'clusterName', 'registry.kind'];

/** The folder in the data directory for the files that came with an invitation. */
export const siteFilesFolder = 'site-files';

/** Replaces changed rules that still wait for a person: another machine would take them as confirmed. */
export function withRulesInForce(values: Values, inForce: RuleValues | undefined): Values {
  if (inForce === undefined) return values;
  const changed = differingKeys(ruleValuesOf(values), inForce);
  return values.map((one) =>
    changed.includes(one.key) ? { ...one, value: inForce[one.key], source: 'site' } : one,
  );
}

/** Returns the site's settings that differ from the defaults, with their secrets. Throws `tls.file-unreadable`. */
export function siteSettingsOf(values: Values, config: Config): Setting[] {
  return values.flatMap(({ key, value, source }) => {
    // The default address means the inviter's machine, too.
    const isImplied =
      source === 'default' && key !== 'registry.addresses' && key !== 'registry.kind';
    if (!isSiteKey(key) || isImplied || value === undefined) return [];
    const plain = value === '(hidden)' ? valueAt(config, key) : value;
    const sent = fileKey.test(key) ? readConfigured(key, String(valueAt(config, key))) : plain;
    return [{ key, valueJson: JSON.stringify(sent) }];
  });
}

const certificates = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----\s*/g;

/** Returns the settings for a machine that may be a manager's, and the keys that are left out. */
export function withoutSecrets(all: readonly Setting[], values: Values) {
  const valueOf = (key: string): unknown => values.find((one) => one.key === key)?.value;
  const options = builtInOptions(valueOf('registry.kind'));
  const withheld: string[] = [];
  const isSent = (key: string, isSecret = false): boolean => {
    if (isSecret || isLoginKey(key)) withheld.push(key);
    return !withheld.includes(key);
  };
  const settings = all.flatMap(({ key, valueJson }): readonly Setting[] => {
    let value: unknown = JSON.parse(valueJson);
    if (key === optionsKey) {
      // Without a description, as for a driver that cannot be loaded, each may be a secret.
      const sent = Object.entries(value as object).filter(([name]) =>
        isSent(`${key}.${name}`, !(name in options) || options[name]?.secret),
      );
      value = Object.fromEntries(sent);
    } else if (!isSent(key, valueOf(key) === '(hidden)')) return [];
    // The file of a CA may also hold a private key.
    if (fileKey.test(key)) value = String(value).match(certificates)?.join('') ?? '';
    return [{ key, valueJson: JSON.stringify(value) }];
  });
  return { settings, withheld };
}

/** Returns all rules, including those at their defaults. One without a value is `null`. */
export function ruleSettingsOf(values: Values): Setting[] {
  return values
    .filter(({ key }) => isOfRules(key))
    .map(({ key, value }) => ({ key, valueJson: JSON.stringify(value ?? null) }));
}

/** Returns the edits that give this machine exactly these rules, in its file and at the site. */
export function ruleEdits(rules: readonly Setting[], values: Values): readonly ConfigEdit[] {
  return rules.flatMap(({ key, valueJson }) => {
    const value: unknown = JSON.parse(valueJson) ?? undefined;
    const own = values.find((one) => one.key === key);
    const isSame = own?.source !== 'site' && isDeepStrictEqual(own?.value, value);
    return isOfRules(key) && !isSame ? [{ key, value }] : [];
  });
}

/** Returns the edits that make this machine a replica of `site`, before its settings are known. */
export function identityEdits(site: string, values: Values): readonly ConfigEdit[] {
  // `pool.closed` keeps a machine that has lost its membership from writing.
  const wanted = Object.entries({ mode: 'cluster', clusterName: site, 'pool.closed': true });
  return withoutLocked(
    wanted.map(([key, value]) => ({ key, value })),
    values,
  );
}

export interface Adoption {
  readonly settings: readonly Setting[];
  /** Secrets that were not sent. The machine keeps its own values for them. */
  readonly withheld?: readonly string[];
  /** The host at which the inviter answered. */
  readonly inviterHost: string;
  readonly dataDir: string;
}

/** Stores the files among the settings, and returns the edits that replace this machine's settings of the site. */
export function adoptSettings(adoption: Adoption, values: Values): readonly ConfigEdit[] {
  const { inviterHost, dataDir, withheld = [] } = adoption;
  const edits = adoption.settings
    .filter(({ key }) => isSiteKey(key))
    .map(({ key, valueJson }): ConfigEdit => {
      const value: unknown = JSON.parse(valueJson);
      if (fileKey.test(key)) return { key, value: storeFile(dataDir, key, String(value)) };
      if (!addressKeys.includes(key)) return { key, value };
      return { key, value: (value as string[]).map((url) => seenFrom(url, inviterHost)) };
    });
  const removals = siteKeyRemovals(values).filter(
    ({ key }) => !withheld.includes(key) && !edits.some((e) => e.key === key),
  );
  return withoutLocked([...removals, ...edits], values);
}

/** Returns the edits that remove the settings of the site from this machine's file. */
export function siteKeyRemovals(values: Values): readonly ConfigEdit[] {
  return values
    .filter(({ key, source, locked }) => isSiteKey(key) && source !== 'default' && !locked)
    .map(({ key }) => ({ key, value: undefined }));
}

/** A flag or a variable is deliberate, so it stays. An essential key that differs is left for the check to refuse. */
function withoutLocked(edits: readonly ConfigEdit[], values: Values): readonly ConfigEdit[] {
  return edits.filter(({ key, value }) => {
    const own = values.find((one) => one.key === key);
    return own?.locked !== true || (essentialKeys.includes(key) && own.value !== value);
  });
}

/** At the inviter, a loopback address means the inviter's machine. */
function seenFrom(address: string, inviterHost: string): string {
  const url = new URL(address);
  if (!isLoopback(url.hostname) || isLoopback(inviterHost)) return address;
  url.hostname = inviterHost.includes(':') ? `[${inviterHost}]` : inviterHost;
  return url.href.replace(/\/$/, '');
}

function storeFile(dataDir: string, key: string, content: string): string {
  const file = path.join(dataPath(dataDir, siteFilesFolder), `${key}.pem`);
  makeDirectory(path.dirname(file));
  replaceFile(file, content);
  return file;
}
