// Options that a new site should have, and that are not the default because they would change an existing one.

const byKind: Readonly<Record<string, readonly (readonly [string, unknown])[]>> = {
  kubernetes: [['registry.options.isolate', true]],
  nacos: [['registry.options.copyType', 'per-service']],
};

/**
 * Returns them by their keys. A site that has this kind already keeps its options. Those of the former kind become
 * `undefined`, because the new driver would refuse them.
 */
export function safeOptions(
  kind: string,
  kindInForce: string,
): readonly (readonly [string, unknown])[] {
  if (kind === kindInForce) return [];
  const former = (byKind[kindInForce] ?? []).map(([key]) => [key, undefined] as const);
  return [...former, ...(byKind[kind] ?? [])];
}
