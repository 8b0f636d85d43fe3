// Turns the kind, the login and the parameters in `registry.addresses` into their own keys, before anything can show
// or store them as an address.

import {
  addressesKey,
  parseRegistryAddress,
  unusedParameters,
  type RegistryAddress,
} from '../../proto/text/registry-address.ts';
import { optionsKey } from './driver-options.ts';
import { rawValue, type Layer, type RawValue } from './layers.ts';
import { showValue, sourceName, type ConfigProblem, type Message } from './problems.ts';
import { builtIn, withoutComment } from './typed-value.ts';

export const kindKey = 'registry.kind';

/** Parses a value of `registry.addresses`. Returns `undefined` for one of a wrong type, which the schema refuses. */
export function parseAddresses(value: unknown, kind: unknown): RegistryAddress | undefined {
  const items: readonly unknown[] = Array.isArray(value) ? value : [value];
  if (!items.every((item) => typeof item === 'string')) return undefined;
  // YAML's brackets and the settings page also split `?backup=a,b` into items.
  const text = items.join();
  const given = typeof kind === 'string' ? (builtIn(kind) ?? kind) : undefined;
  return parseRegistryAddress(
    text,
    given ?? parseRegistryAddress(text).likelyKind ?? 'servicecenter',
  );
}

/**
 * Returns the layers with plain addresses. What the address in force says counts as part of its layer, below the keys
 * that this layer has itself.
 */
export function withAddressSettings(
  layers: readonly Layer[],
  notices: Message[],
  problems: ConfigProblem[],
): readonly Layer[] {
  const inForce = (key: string) =>
    layers.findLast(({ values }) => values.has(key))?.values.get(key);
  const kind = inForce(kindKey)?.value;
  return layers.map((layer, at) => {
    const raw = layer.values.get(addressesKey);
    const typed = raw?.source.kind === 'environment' ? withoutComment(raw.value) : raw?.value;
    const parsed = parseAddresses(typed, kind);
    if (raw === undefined || parsed === undefined) return layer;
    const values = new Map(layer.values);
    if (!parsed.isPlain) values.set(addressesKey, rawValue(parsed.addresses, raw.source));
    // The login of an overridden address must not be sent to another registry.
    if (raw !== inForce(addressesKey)) return { ...layer, values };
    if (kind === undefined && parsed.likelyKind !== undefined) {
      values.set(kindKey, rawValue(parsed.likelyKind, raw.source));
    }
    const source = sourceName(raw.source);
    report(parsed, source, notices, problems);
    for (const [key, value] of Object.entries(parsed.settings)) {
      const own = layers
        .slice(at)
        .map((each) => valueIn(each, key))
        .findLast((one) => one !== undefined);
      if (own === undefined) {
        const options = values.get(optionsKey) ?? inForce(optionsKey);
        values.set(...entryOf(key, rawValue(value, raw.source), options));
      } else if (own !== value) {
        notices.push({ key: 'notices.config.address-overridden', parameters: { key, source } });
      }
    }
    return { ...layer, values };
  });
}

function report(
  parsed: RegistryAddress,
  source: string,
  notices: Message[],
  problems: ConfigProblem[],
): void {
  if (parsed.isPlain) return;
  const about = { key: addressesKey, value: showValue(parsed.shown), source };
  if (parsed.problem !== undefined) {
    problems.push({ code: 'config.registry-address', parameters: { ...about, ...parsed.problem } });
    return;
  }
  const used = showValue(parsed.addresses.join(', '));
  notices.push({ key: 'notices.config.read-as', parameters: { ...about, used } });
  const parameters = unusedParameters(parsed);
  if (parameters !== undefined)
    notices.push({ key: 'notices.config.unused-parameters', parameters });
}

/** Returns what a layer has for a key, or for an option of the driver. */
export function valueIn({ values }: Layer, key: string): unknown {
  const name = optionOf(key);
  if (name === undefined) return values.get(key)?.value;
  return (values.get(optionsKey)?.value as Record<string, unknown> | undefined)?.[name];
}

/** The options of a driver are one value, so another is added to those that there are. */
function entryOf(
  key: string,
  raw: RawValue,
  options = rawValue({}, raw.source),
): [string, RawValue] {
  const name = optionOf(key);
  if (name === undefined) return [key, raw];
  if (typeof options.value !== 'object' || Array.isArray(options.value))
    return [optionsKey, options];
  const value = { ...options.value, [name]: raw.value };
  const sourceOf: RawValue['sourceOf'] = (inner) =>
    (inner[0] === name ? raw : options).sourceOf(inner);
  return [optionsKey, { value, source: options.source, sourceOf }];
}

/** Returns `group` for `registry.options.group`. */
export function optionOf(key: string): string | undefined {
  return key.startsWith(`${optionsKey}.`) ? key.slice(optionsKey.length + 1) : undefined;
}
