// What a machine is already, so that `syncer setup` never turns one site into another.

import { SyncerError } from '../../../proto/errors.ts';
import { isPreset } from '../../../proto/setup/presets.ts';
import { noRegistry } from '../../../proto/status/workstation.ts';
import { withScheme } from '../../../proto/text/typed-text.ts';
import { addressesKey, parseRegistryAddress } from '../../../proto/text/registry-address.ts';
import { kindKey } from '../../config/address-settings.ts';
import { optionsKey } from '../../config/driver-options.ts';
import { valueAt } from '../../config/live/diff.ts';
import { knownRegistry, memberName } from '../../config/site-name.ts';
import { asText, type Settings } from './answers.ts';
import type { SiteFile } from './site-file.ts';

/** Another value of these is another registry on the same server, or another kind of site. */
const fixedKeys = [
  ...['mode', 'registry.tenants'],
  ...['namespace', 'datacenter', 'context'].map((name) => `${optionsKey}.${name}`),
];

/** Each is `undefined` while it can still be chosen. */
export interface KnownSite {
  readonly name: string | undefined;
  /** Also `undefined` for a stopped site that had its registry from flags. */
  readonly kind: string | undefined;
  readonly addresses: readonly string[] | undefined;
}

export function knownSite({ entries, wasInPool }: SiteFile, dataDir: string): KnownSite {
  const entryOf = (name: string) => entries.find(({ key }) => key === name);
  const isSet = (key: string): boolean => !isPreset(entryOf(key) ?? { source: 'default' });
  const hasName = wasInPool || isSet('clusterName');
  const name = hasName ? (memberName(dataDir) ?? asText(entryOf('clusterName')?.value)) : undefined;
  const kind = asText(entryOf(kindKey)?.value);
  if (kind === noRegistry) return { name, kind, addresses: [] };
  if (isSet(addressesKey) || kind === 'kubernetes')
    return { name, kind, addresses: entryOf(addressesKey)?.value as readonly string[] };
  return { name, kind: undefined, addresses: wasInPool ? knownRegistry(dataDir) : undefined };
}

/** Throws `setup.other-site` if the settings are those of another site. */
export function requireSameSite(file: SiteFile, known: KnownSite, settings: Settings): void {
  const refuse = (key: string, found: unknown, value: unknown): never => {
    const values = { found: asText(found) || '–', value: asText(value) };
    throw new SyncerError('setup.other-site', { file: file.path, key, ...values });
  };
  const typed = parseRegistryAddress(asText(settings.get(addressesKey)), known.kind);
  const [name, kind = typed.kind] = [settings.get('clusterName'), settings.get(kindKey)];
  if (known.name !== undefined && (name ?? known.name) !== known.name)
    refuse('clusterName', known.name, name);
  if (known.kind !== undefined && (kind ?? known.kind) !== known.kind)
    refuse(kindKey, known.kind, kind);
  const { addresses } = known;
  if (addresses === undefined) return;
  if (!typed.addresses.every((one) => addresses.some((stored) => means(one, stored))))
    refuse(addressesKey, addresses, typed.shown);
  const config = known.kind === undefined ? undefined : file.withEdits([]);
  for (const key of config === undefined ? [] : fixedKeys) {
    const value = settings.get(key) ?? typed.settings[key];
    const found = file.entries.find((one) => one.key === key)?.value ?? valueAt(config, key);
    if (value !== undefined && asText(value) !== asText(found)) refuse(key, found, value);
  }
}

/** Whether recognising the registry at `typed` may have led to `stored`, by adding a port and a path. */
function means(typed: string, stored: string): boolean {
  const [one, other] = [typed, stored].map((text) => URL.parse(withScheme(text)));
  if (!one || !other) return false;
  const hasPort = /:\d+(?:\/|$)/.test(typed);
  return (
    one.hostname === other.hostname &&
    (one.protocol === other.protocol || !typed.includes('://')) &&
    (one.port === other.port || !hasPort) &&
    `${other.pathname}/`.startsWith(one.pathname.replace(/\/*$/, '/'))
  );
}
