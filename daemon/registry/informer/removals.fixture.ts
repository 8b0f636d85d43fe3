// What the tests of removals share.

import { leaseMs, numbered, ScriptedRegistry } from './source.fixture.ts';
import type { Source } from './source.ts';

export const ten = numbered('a/', 10);
export const twenty = numbered('a/', 20);
export const as = (proof: string, names: readonly string[]) =>
  names.map((name) => `${name} ${proof}`);
export const waitMs = leaseMs + 3_000;

/** A registry with everything that a source can offer, such as ServiceCenter. */
export const rich = (registry: ScriptedRegistry): Partial<Source> => ({
  traits: { realServices: true, markersProveContinuity: true },
  database: registry.database,
});
