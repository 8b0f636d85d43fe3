// However a site is set up, it gets only what says where it is, and that it is closed. All else comes from the daemon's defaults.

import { readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { imageConfig } from '../../build/package/headless/image.ts';
import { siteFiles } from '../../daemon/cli/import/site-files.ts';
import { newMachine } from '../../daemon/cli/setup/machine.fixture.ts';
import { editedText } from '../../daemon/config/live/edit.ts';
import { loadConfig } from '../../daemon/config/load.ts';
import { setupIn } from '../../daemon/import/read-setup.ts';
import { startLabRegistry } from '../../daemon/lab/lab.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { defineRunes } from '../../renderer/lib/runes.fixture.ts';

afterEach(() => vi.unstubAllGlobals());

interface Given {
  readonly text?: string;
  readonly environment?: Record<string, string>;
}

function entriesOf({ text = '{}', environment = {} }: Given) {
  const machine = { hostname: 'host', stateRoot: '/state' };
  const flags = { config: 'syncer.yaml' };
  const loaded = loadConfig({ flags, environment, readFile: () => text, machine });
  expect([loaded.problems, loaded.notices]).toEqual([[], []]);
  return loaded.entries;
}

async function setup(): Promise<Given> {
  const lab = await startLabRegistry();
  onTestFinished(() => lab.close());
  const { run, text } = newMachine();
  expect((await run({ clusterName: 'lab', scAddr: lab.url })).changes).toContain('configured');
  return { text: text() };
}

async function wizard(registryKind: string): Promise<Given> {
  defineRunes();
  const { draft } = await import('../../renderer/wizard/draft.svelte.ts');
  Object.assign(draft, { registryKind, registryAddress: 'http://192.0.2.1:8848' });
  const edits = Array.from(draft.values, ([key, value]) => ({ key, value }));
  return { text: editedText('', edits) };
}

function image(): Given {
  const variables = imageConfig('1.0.0').Env.map((one) => one.split('='));
  return { environment: Object.fromEntries(variables) };
}

/** test/interop/kubernetes/chart.test.ts checks that the chart renders this file. */
function chart(): Given {
  const text = readFileSync(new URL('../../docs/kubernetes/one.yaml', import.meta.url), 'utf8');
  const pods = parseAllDocuments(text).flatMap((one) => one.toJS().spec?.template ?? []);
  const variables: { name: string; value: string }[] = pods[0].spec.containers[0].env;
  return { environment: Object.fromEntries(variables.map(({ name, value }) => [name, value])) };
}

function imported(): Given {
  const dump = readFileSync(new URL('../fixtures/import/default.sql', import.meta.url));
  const language = { t: createTranslator('en'), locale: 'en' } as const;
  const files = siteFiles(setupIn(dump, 'dump.sql', { paused: false }), '.', language);
  return files.find(({ site }) => site.kind === 'nacos')!;
}

const place = /^(clusterName|node|dataDir|registry\.(kind|addresses|credentials)|\w+\.bind)/;

const closed = ['pool.closedByDefault'];

it.each<[string, () => Given | Promise<Given>, string[]]>([
  ['setup', setup, closed],
  ['the wizard at a Nacos', () => wizard('nacos'), closed],
  ['the wizard at a Kubernetes', () => wizard('kubernetes'), closed],
  ['the image', image, []],
  ['the chart', chart, closed],
  // Its rules and its namespace are what it imports.
  ['import', imported, ['pool.closed', 'registry.options', 'rules.export', 'rules.import']],
])('%s gives the defaults of “syncer daemon”', async (_way, settings, own) => {
  const defaults = new Map(entriesOf({}).map(({ key, value }) => [key, value]));
  const differing = entriesOf(await settings())
    .filter(({ key, value }) => !isDeepStrictEqual(value, defaults.get(key)))
    .map(({ key }) => key);
  expect(differing.some((key) => place.test(key))).toBe(true);
  expect(differing.filter((key) => !place.test(key)).sort()).toEqual(own);
});

it('serves the metrics of the image on loopback, unless a manifest widens that', () => {
  const addresses = [image(), chart()].map(({ environment }) => environment?.SYNCER_METRICS_ADDR);
  expect(addresses).toEqual(['127.0.0.1:30193', '[::]:30193']);
});
