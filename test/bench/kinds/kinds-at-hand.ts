// The kinds of registry that are available on this machine.

import { consulSite } from '../../interop/kinds/consul-site.ts';
import { eurekaSite } from '../../interop/kinds/eureka-site.ts';
import type { Kind, KindOfSite } from '../../interop/kinds/kind-of-site.ts';
import { nacosSite } from '../../interop/kinds/nacos-site.ts';
import { serviceCenterSite } from '../../interop/kinds/servicecenter-site.ts';
import { consulMissing, eurekaMissing, nacosMissing } from '../../interop/servers/servers.ts';

export interface KindAtHand {
  readonly kind: Kind;
  start(): Promise<KindOfSite>;
}

const all: readonly (KindAtHand & { readonly missing: string | undefined })[] = [
  { kind: 'servicecenter', start: serviceCenterSite, missing: undefined },
  { kind: 'eureka', start: eurekaSite, missing: eurekaMissing },
  { kind: 'nacos', start: nacosSite, missing: nacosMissing },
  { kind: 'consul', start: consulSite, missing: consulMissing },
];

export const kindNames: readonly string[] = all.map(({ kind }) => kind);

/** Returns the kinds in `wanted` (all if it is empty) that can be started, and why the others cannot. */
export function kindsAtHand(wanted: readonly string[]): {
  readonly kinds: readonly KindAtHand[];
  readonly leftOut: Readonly<Record<string, string>>;
} {
  const asked = all.filter(({ kind }) => wanted.length === 0 || wanted.includes(kind));
  const leftOut = asked.flatMap(({ kind, missing }) =>
    missing === undefined ? [] : [[kind, missing]],
  );
  const kinds = asked.filter(({ missing }) => missing === undefined).map(withoutLine);
  return { kinds, leftOut: Object.fromEntries(leftOut) as Record<string, string> };
}

/**
 * Connects directly, because the line that tests can cut runs in the process of the benchmark and would be measured,
 * too.
 */
function withoutLine({ kind, start }: KindAtHand): KindAtHand {
  return {
    kind,
    async start() {
      const site = await start();
      return { ...site, address: site.url };
    },
  };
}
