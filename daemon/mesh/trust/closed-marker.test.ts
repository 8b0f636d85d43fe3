import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { findOtherMarkers, formerNames, markClosed, markNames } from './closed-marker.ts';

it('keeps the former names of a site without its data directory, and gives them to no other site', () => {
  const stateRoot = mkdtempSync(join(tmpdir(), 'syncer-'));
  onTestFinished(() => rmSync(stateRoot, { recursive: true }));
  const places = { dataDir: join(stateRoot, 'data'), configFile: '', stateRoot };
  markClosed(places);
  expect(formerNames(places, 'lab')).toEqual([]);

  markNames(places, ['lab 3', 'lab-2', 'lab']);
  markClosed(places);
  markNames(places, ['other']);
  expect(['lab 3', 'lab-2', 'other'].map((site) => formerNames(places, site))).toEqual([
    ['lab-2', 'lab'],
    ['lab'],
    [],
  ]);
  expect(findOtherMarkers(places, (dataDir) => dataDir === places.dataDir)).toHaveLength(1);
});
