// `syncer driver test` on the drivers that come with the kit: the template passes every test, and the file driver
// every test that applies to a file.

import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it, type TestContext } from 'vitest';
import { releasedFolder, releasedMissing } from '../support/released-program.ts';
import { runSyncer } from './run-syncer.ts';

interface Summary {
  readonly kept: number;
  readonly broken: number;
  readonly inapplicable: number;
  readonly reports: { readonly html: string; readonly json: string };
  readonly results: readonly { readonly name: string; readonly outcome: string }[];
}

/** The suites wait for leases to expire, which takes two minutes in all. */
const limitMs = 540_000;

type OnFinished = TestContext['onTestFinished'];

async function scratch(onTestFinished: OnFinished): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'driver-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  return folder;
}

async function conform(
  folder: string,
  onTestFinished: OnFinished,
  only = '',
): Promise<Summary & { readonly page: string }> {
  const report = await scratch(onTestFinished);
  const { out } = await runSyncer([
    ...['driver', 'test', folder, '--report', report, '--only', only],
    '--json',
  ]);
  const summary = JSON.parse(out) as Summary;
  return { ...summary, page: await readFile(summary.reports.html, 'utf8') };
}

const brokenOf = (results: Summary['results']): Summary['results'] =>
  results.filter(({ outcome }) => outcome === 'broken');

it.concurrent(
  'the template of a new driver passes every test',
  { timeout: limitMs },
  async ({ expect, onTestFinished }) => {
    const folder = join(await scratch(onTestFinished), 'my-driver');
    expect((await runSyncer(['driver', 'new', folder])).code).toBe(0);
    expect((await runSyncer(['driver', 'new', folder])).code).not.toBe(0);
    const { broken, kept, inapplicable, results } = await conform(folder, onTestFinished);
    expect(brokenOf(results), JSON.stringify(brokenOf(results))).toEqual([]);
    expect({ broken, inapplicable }).toEqual({ broken: 0, inapplicable: 0 });
    expect(kept).toBeGreaterThan(50);
  },
);

it.concurrent.for([
  ['the file driver', '../../daemon/driver-kit/examples/file-driver'],
  ['a file driver with its own calls', 'own-calls'],
] as const)(
  '%s passes every test that applies to a file',
  { timeout: limitMs },
  async ([, path], { expect, onTestFinished, skip }) => {
    skip(
      process.env.TEST_NIGHTLY !== '1',
      'it is the same suite as that of the template (TEST_NIGHTLY=1)',
    );
    const folder = join(import.meta.dirname, path);
    const { broken, kept, results, page } = await conform(folder, onTestFinished);
    expect(brokenOf(results), JSON.stringify(brokenOf(results))).toEqual([]);
    expect(broken).toBe(0);
    expect(kept).toBeGreaterThan(50);
    expect(
      results.flatMap(({ name, outcome }) => (outcome === 'inapplicable' ? [name] : [])),
    ).toEqual([
      'proves the end of a lease by a tombstone',
      'shows no write that the registry has refused or ignored, and can repeat it',
      'concludes nothing from a pause that ends leases, if their owners come back',
      'says "absence" of what a pause ended, one lease after it',
    ]);
    expect(page).toContain('prefers-color-scheme:dark');
    expect(page).toContain('File of endpoints');
  },
);

it.concurrent(
  'a failed test is named, with its transcript',
  { timeout: limitMs },
  async ({ expect, onTestFinished }) => {
    const folder = join(import.meta.dirname, 'forgetful');
    const { broken, page, results } = await conform(
      folder,
      onTestFinished,
      'removes a copy; one that is gone',
    );
    expect(broken).toBe(1);
    expect(results).toMatchObject([{ outcome: 'broken' }]);
    expect(page).toContain('<details class="broken" open>');
    expect(page).toContain('removeInstance');
  },
);

it.concurrent(
  'a driver fails if its writes delay the changes of applications',
  { timeout: limitMs },
  async ({ expect, onTestFinished }) => {
    const folder = join(import.meta.dirname, 'late');
    const { results } = await conform(folder, onTestFinished, 'importing');
    expect(results).toMatchObject([
      { outcome: 'broken', reason: expect.stringContaining('ms later than usual') },
    ]);
  },
);

it.concurrent.for(['template', 'examples/file-driver'])(
  'runs %s as it was written with the kit of the last release',
  { timeout: limitMs },
  async (path, { expect, onTestFinished, skip }) => {
    const missing = releasedMissing();
    if (missing !== undefined) skip(missing);
    const only = process.env.TEST_NIGHTLY === '1' ? '' : 'every field';
    const { kept, results } = await conform(
      releasedFolder(`daemon/driver-kit/${path}`),
      onTestFinished,
      only,
    );
    expect(brokenOf(results), JSON.stringify(brokenOf(results))).toEqual([]);
    expect(kept).toBeGreaterThan(only === '' ? 50 : 1);
  },
);
