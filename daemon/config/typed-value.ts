// Corrects one value of a layer, with a notice about every correction.

import { driverNames, type DriverName } from '../registry/driver-names.ts';
import { kinds } from '../registry/catalog/kinds.ts';
import {
  withoutOuterBlanks,
  withoutQuotes,
  withPlainScheme,
  withPlainSigns,
  withDefaultPort,
} from '../../proto/text/typed-text.ts';
import { usualPorts } from '../../proto/text/registry-address.ts';
import { asMeant } from './coerce.ts';
import { optionsKey } from './driver-options.ts';
import type { ConfigKey } from './keys.ts';
import type { Layer, RawValue } from './layers.ts';
import { showValue, sourceName, type Message, type ValueSource } from './problems.ts';
import { isSealed, opened, type Sealing } from './sealing.ts';
import { noRegistry } from '../../proto/status/workstation.ts';

export interface Reading {
  /** Variables that a path may begin with. */
  readonly variables: Readonly<Record<string, string | undefined>>;
  readonly notices: Message[];
  readonly sealing: Sealing | undefined;
}

/** Options of drivers may be secret, too. */
export function holdsSecrets({ path, secret }: ConfigKey): boolean {
  return secret || path === optionsKey;
}

/** Returns the corrected value of a key. */
export function correctValue(key: ConfigKey, raw: RawValue, reading: Reading): unknown {
  const { variables, notices, sealing } = reading;
  const source = sourceName(raw.source);
  if (key.path === optionsKey) return opened(raw.value, sealing);
  if (key.path === 'registry.kind') {
    const name = builtIn(raw.value);
    if (name !== undefined) return name;
    if (withoutQuotes(String(raw.value)).toLowerCase() === noRegistry) return noRegistry;
  }
  if (key.secret) {
    const meant = key.kind === 'list' ? asMeant(key.schema, raw.value, silent) : secretOf(raw);
    if (key.kind !== 'list' && meant !== raw.value) {
      notices.push({ key: 'notices.config.read-secret', parameters: { key: key.path, source } });
    }
    return opened(meant, sealing);
  }
  const changed = (typed: string, used: string): void => {
    const parameters = { key: key.path, value: showValue(typed), used: showValue(used), source };
    notices.push({ key: 'notices.config.read-as', parameters });
  };
  const typed = raw.source.kind === 'environment' ? withoutComment(raw.value) : raw.value;
  if (typed !== raw.value) changed(String(raw.value), String(typed));
  const meant = asMeant(key.schema, typed, { variables, changed }, key.path);
  if (isOddName(key, meant)) {
    notices.push({
      key: 'notices.config.odd-name',
      parameters: { key: key.path, value: showValue(meant), source },
    });
  }
  return withSchemes(key, meant, source, notices);
}

/**
 * Whether a name looks like an unreplaced variable or placeholder, or ends with the comma of another format. This only
 * causes a notice, because a site may really have such a name.
 */
function isOddName({ path }: ConfigKey, value: unknown): boolean {
  const isName = path === 'clusterName' || path === 'node';
  return isName && /^\$\w+$|^\$?\{.*\}$|^%\w+%$|[,;]$/.test(String(value));
}

/** Removes comments, which systemd and Docker leave in the values of an env file. */
export function withoutComment(value: unknown): unknown {
  return typeof value === 'string' ? value.replace(/(?<=\S)\s+#\s.*$/, '') : value;
}

const silent = { variables: {}, changed: () => undefined };

/** A password may contain anything, even spaces at its ends. Only a final line end belongs to its file. */
function secretOf({ value, source }: RawValue): unknown {
  if (typeof value !== 'string' || isSealed(value)) return value;
  const bare = value.replace(/[\r\n]+$/, '');
  // YAML has removed its own quotes, so remaining ones belong to the value.
  const isMeant = source.kind === 'file' && /^["'`]/.test(bare);
  const inner = withoutQuotes(bare);
  return isMeant || inner === withoutOuterBlanks(bare) ? bare : inner;
}

/** Reads addresses without a scheme as http, with a notice. */
function withSchemes(
  { path }: ConfigKey,
  value: unknown,
  source: string,
  notices: Message[],
): unknown {
  if (!isBaseUrls(path) || !Array.isArray(value)) return value;
  return value.map((address: unknown) => {
    if (typeof address !== 'string' || address === '') return address;
    if (address.includes('://')) return address;
    const used = withPlainScheme(`http://${address}`);
    if (!URL.canParse(used) || used.includes('@')) return address;
    const parameters = { key: path, value: showValue(address), source, used: showValue(used) };
    notices.push({ key: 'notices.config.scheme-added', parameters });
    return used;
  });
}

function isBaseUrls(path: string): boolean {
  return path === 'registry.addresses' || path === 'cluster.etcd';
}

/** Common short names. Without them, the syncer would look for a package of that name. */
const shortNames: ReadonlyMap<string, DriverName> = new Map([
  ['k8s', 'kubernetes'],
  ['zk', 'zookeeper'],
  ['sc', 'servicecenter'],
  ['servicecomb', 'servicecenter'],
]);

/** Returns the built-in driver for a name, however it is spelt. */
export function builtIn(typed: unknown): DriverName | undefined {
  const name = withPlainSigns(withoutQuotes(String(typed))).toLowerCase();
  const plain = name.replaceAll(/[-_ ]/g, '');
  return driverNames.find((one) => one === plain) ?? shortNames.get(name);
}

const etcdPort = 2_379;

/** Adds the default address of the kind of registry if no address is given. */
export function fillDefaultAddress(values: Map<string, RawValue>): void {
  const kind = values.get('registry.kind');
  const name = kind === undefined ? undefined : builtIn(kind.value);
  // The default of the key is that of a ServiceCenter.
  if (name === undefined || name === 'servicecenter' || values.has('registry.addresses')) return;
  const source: ValueSource = { kind: 'derived', from: 'registry.kind' };
  const value = [kinds[name].address.usual];
  values.set('registry.addresses', { value, source, sourceOf: () => source });
}

/**
 * Adds notices about addresses without a port. They get the port of their scheme, which proxies need, but
 * the registry usually has another one.
 */
export function noticePorts(values: ReadonlyMap<string, RawValue>, notices: Message[]): void {
  const kind = builtIn(values.get('registry.kind')?.value ?? 'servicecenter');
  const addNotice = (key: string, port: number | undefined): void => {
    const raw = values.get(key);
    if (port === undefined || !Array.isArray(raw?.value)) return;
    for (const address of raw.value.map(String)) {
      const fallback = withDefaultPort(address, port);
      // Any path but the registry's own is that of a gateway, which has the port of its scheme.
      const hasGateway = !/^\/(eureka|nacos|$)/.test(URL.parse(address)?.pathname ?? '/');
      if (fallback === address || hasGateway) continue;
      const parameters = {
        key,
        value: showValue(address),
        source: sourceName(raw.source),
        usual: showValue(fallback),
      };
      notices.push({ key: 'notices.config.no-port', parameters });
    }
  };
  // The ZooKeeper driver does use its usual port.
  if (kind !== 'zookeeper') addNotice('registry.addresses', usualPorts.get(kind ?? ''));
  addNotice('cluster.etcd', etcdPort);
}

/** Options that are also keys of the configuration. */
const sharedOptions: Readonly<Record<string, string>> = {
  addresses: 'registry.addresses',
  pollMinMs: 'registry.pollMinMs',
};

/** Returns the option of a built-in driver that takes precedence over `key` in the same file, if there is one. */
export function optionBefore(key: string): string | undefined {
  const name = Object.keys(sharedOptions).find((each) => sharedOptions[each] === key);
  return name === undefined ? undefined : `${optionsKey}.${name}`;
}

/** Options that never had an effect, because there are keys for the same purpose. */
const idleOptions: Readonly<Record<string, string>> = {
  tenants: 'registry.tenants',
  tls: 'registry.tls',
};

/**
 * Moves options that are also keys of the configuration from `registry.options` to those keys. They then count as
 * part of the file, so flags and variables override them.
 */
export function withoutOverrides(layers: readonly Layer[], notices: Message[]): readonly Layer[] {
  const kinds = layers.map(({ values }) => values.get('registry.kind')?.value);
  const kind = kinds.findLast((one) => one !== undefined);
  // An external driver has its own options.
  if (kind !== undefined && builtIn(kind) === undefined) return layers;
  return layers.map((layer) => withoutShared(layer, notices));
}

function withoutShared(file: Layer, notices: Message[]): Layer {
  const options = file.values.get(optionsKey);
  const given = options?.value;
  if (options === undefined || typeof given !== 'object' || given === null) return file;
  const values = new Map(file.values);
  const own = Object.entries(given).filter(([name, value]: [string, unknown]) => {
    const source = options.sourceOf([name]);
    const shared = Object.hasOwn(sharedOptions, name) ? sharedOptions[name] : undefined;
    if (shared !== undefined) {
      const sourceOf: RawValue['sourceOf'] = (inner) => options.sourceOf([name, ...inner]);
      values.set(shared, { value, source, sourceOf });
      return false;
    }
    const instead = Object.hasOwn(idleOptions, name) ? idleOptions[name] : undefined;
    if (instead === undefined) return true;
    const parameters = { key: `${optionsKey}.${name}`, source: sourceName(source), instead };
    notices.push({ key: 'notices.config.no-effect', parameters });
    return false;
  });
  values.set(optionsKey, { ...options, value: Object.fromEntries(own) });
  return { ...file, values };
}
