// Compares a syncer with how it was before its upgrade. Only what worked then is demanded. Pure.

import * as z from 'zod';
import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import type { Regressions } from '../../proto/gen/syncer/control/v1/upgrade.ts';

/** The former version writes it, and the new one reads it. */
export const healthSchema = z.object({
  readsRegistry: z.boolean(),
  oneMayFail: z.boolean(),
  importsFrom: z.array(z.string()),
  exportsTo: z.array(z.string()),
  errors: z.array(z.string()),
});
export type Health = z.infer<typeof healthSchema>;

export const regressionsSchema = z.object({
  registry: z.boolean(),
  replicas: z.boolean(),
  sites: z.array(z.string()),
  errors: z.array(z.string()),
});

const openStates: ReadonlySet<string> = new Set(['connected', 'paused', 'refused']);

/** Warnings are left out, because a new version may know more of them. */
export function healthOf({ identity, registry, links, summary }: State): Health {
  const open = links?.links.filter(({ state }) => openStates.has(state)) ?? [];
  return {
    readsRegistry: registry?.state === 'answering',
    oneMayFail: identity?.oneMayFail === true,
    importsFrom: open.flatMap(({ from, to }) => (to === identity?.cluster ? from : [])),
    exportsTo: open.flatMap(({ from, to }) => (from === identity?.cluster ? to : [])),
    errors:
      summary?.conditions.flatMap(({ severity, code }) => (severity === 'error' ? code : [])) ?? [],
  };
}

export function regressionsOf(before: Health, now: Health): Regressions | undefined {
  const without = (all: string[], others: string[]) => all.filter((one) => !others.includes(one));
  const registry = before.readsRegistry && !now.readsRegistry;
  const replicas = before.oneMayFail && !now.oneMayFail;
  const lost = [
    ...without(before.importsFrom, now.importsFrom),
    ...without(before.exportsTo, now.exportsTo),
  ];
  const [sites, errors] = [[...new Set(lost)], [...new Set(without(now.errors, before.errors))]];
  const hasAny = registry || replicas || sites.length + errors.length > 0;
  return hasAny ? { registry, replicas, sites, errors } : undefined;
}
