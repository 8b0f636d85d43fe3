// Settings that no longer exist. Unknown ones are errors, so these are ignored with a notice instead. One retired default is kept, too.

import { retiredKeys, type Layer, type RawValue } from './layers.ts';
import { sourceName, type Message } from './problems.ts';

const optionsKey = 'registry.options';

/** By key, as they were written. */
export type RetiredValues = Readonly<Record<string, string>>;

/** Returns the retired settings of the layers, and takes the retired option out of `values`. */
export function takeRetired(
  layers: readonly Layer[],
  values: Map<string, RawValue>,
  notices: Message[],
): RetiredValues {
  const found = new Map(
    layers.flatMap((layer) => [...layer.values]).filter(([key]) => retiredKeys.has(key)),
  );
  const options = values.get(optionsKey);
  if (options !== undefined && values.get('registry.kind')?.value === 'zookeeper') {
    const { dubboDefaults: value, ...others } = options.value as Readonly<Record<string, unknown>>;
    if (value !== undefined) {
      found.set(`${optionsKey}.dubboDefaults`, { ...options, value });
      values.set(optionsKey, { ...options, value: others });
    }
  }
  for (const [key, { source }] of found)
    notices.push({
      key: 'notices.config.retired',
      parameters: { key, source: sourceName(source) },
    });
  return Object.fromEntries([...found].map(([key, { value }]) => [key, String(value)]));
}

/** Gives a Kubernetes site that has run without `isolate` the former default, because its callers know the copies' namespace. */
export function keepNamespace(
  values: Map<string, RawValue>,
  hasShared: () => boolean,
  notices: Message[],
): void {
  if (values.get('registry.kind')?.value !== 'kubernetes') return;
  const source = { kind: 'derived', from: 'dataDir' } as const;
  const given = values.get(optionsKey) ?? { value: {}, source, sourceOf: () => source };
  const options = given.value as object;
  if ('isolate' in options || !hasShared()) return;
  values.set(optionsKey, { ...given, value: { ...options, isolate: false } });
  notices.push({ key: 'notices.config.shared-namespace', parameters: {} });
}
