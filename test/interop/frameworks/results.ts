// What the suite has found. Each run is compared with results.json, and the manual is generated from it.

import { readFileSync, writeFileSync } from 'node:fs';
import type { SituationName } from './situations.ts';

/** Whether the copy is the only instance, or beside a healthy local one. */
export const placements = ['alone', 'beside'] as const;
export type Placement = (typeof placements)[number];

/** A caller that has been running through the situations before, and one that starts in this one. */
export const ages = ['running', 'new'] as const;
export type Age = (typeof ages)[number];

export type Cause = 'no-contract' | 'contract-from-instance' | 'fixed-contract';

/** The cause that `why` names, for each caller whose calls fail. Empty if all calls work. */
export type Failures = Partial<Record<`${Placement}, ${Age}`, Cause>>;
export type Results = Record<string, Partial<Record<SituationName, Failures>>>;

const file = new URL('results.json', import.meta.url);

export function readResults(): Results {
  return JSON.parse(readFileSync(file, 'utf8')) as Results;
}

export function record(framework: string, situation: SituationName, failures: Failures): void {
  const results = readResults();
  results[framework] = { ...results[framework], [situation]: failures };
  writeFileSync(file, `${JSON.stringify(results, undefined, 2)}\n`);
}
