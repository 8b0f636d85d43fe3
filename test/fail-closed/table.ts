// The table of docs/reference/security.md: everything that is stored, against everything that can happen to it. Each row is a
// test file in this folder.

import { describe, it } from 'vitest';

const incidents = [
  'kill -9',
  'full disk',
  'empty file',
  'damaged file',
  'lost directory',
  'restored backup',
  'clone',
  'network split',
  'wrong clock',
] as const;

export type Incident = (typeof incidents)[number];

/** The expected outcome in words, and the test that shows it. */
export type Cell = readonly [outcome: string, test: () => void | Promise<void>];

/** Declares a test for each cell of a row. A missing cell fails. */
export function row(stored: string, cells: Readonly<Record<Incident, Cell>>): void {
  describe(stored, () => {
    for (const incident of incidents) {
      const [outcome, test] = (cells as Partial<typeof cells>)[incident] ?? missing;
      it(`${incident}: ${outcome}`, test, 60_000);
    }
  });
}

const missing: Cell = [
  'no outcome is stated',
  () => {
    throw new Error('Every stored thing needs an expected outcome for every incident.');
  },
];
