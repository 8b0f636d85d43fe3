// The kinds of registry that are available on this machine.

import { consulTool } from '../../interop/consul/consul-server.ts';
import { eurekaTool } from '../../interop/eureka/eureka-server.ts';
import { consulSite } from '../../interop/kinds/consul-site.ts';
import { eurekaSite } from '../../interop/kinds/eureka-site.ts';
import type { Kind, KindOfSite } from '../../interop/kinds/kind-of-site.ts';
import { nacosSite } from '../../interop/kinds/nacos-site.ts';
import { serviceCenterSite } from '../../interop/kinds/servicecenter-site.ts';
import { nacosTool } from '../../interop/nacos/nacos-server.ts';

export interface KindAtHand {
  readonly kind: Kind;
  start(): Promise<KindOfSite>;
}

const all: readonly (KindAtHand & { readonly tool: object })[] = [
  { kind: 'servicecenter', start: serviceCenterSite, tool: {} },
  { kind: 'eureka', start: eurekaSite, tool: eurekaTool },
  { kind: 'nacos', start: nacosSite, tool: nacosTool },
  { kind: 'consul', start: consulSite, tool: consulTool },
];

export const kindNames: readonly string[] = all.map(({ kind }) => kind);

/** Returns the kinds in `wanted` (all if it is empty) that can be started, and why the others cannot. */
export function kindsAtHand(wanted: readonly string[]): {
  readonly kinds: readonly KindAtHand[];
  readonly leftOut: Readonly<Record<string, string>>;
} {
  const asked = all.filter(({ kind }) => wanted.length === 0 || wanted.includes(kind));
  const leftOut = asked.flatMap(({ kind, tool }) =>
    'missing' in tool ? [[kind, String(tool.missing)]] : [],
  );
  const kinds = asked.filter(({ tool }) => !('missing' in tool)).map(withoutLine);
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
