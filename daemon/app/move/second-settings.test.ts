import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readConfigText, thisMachine } from '../../config/machine.ts';
import { configOf, loadChecked } from '../load-checked.ts';
import { secondEdits, secondSettings, type FirstDaemon } from './second-settings.ts';

it('lets the new site name the move, and listen where the first daemon does', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'syncer-second-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const input = {
    flags: { dataDir, clusterName: 'old' },
    environment: {},
    readFile: readConfigText,
    machine: thisMachine({}),
  };
  const local = { host: '127.0.0.1', port: 0 };
  const first = { config: configOf(loadChecked(input)), values: [], gossip: local, rpc: local };
  const { config } = secondSettings(input, dataDir, await secondEdits(first, 'new'));
  expect(config).toMatchObject({
    clusterName: 'new',
    move: { from: 'old', to: 'new' },
    gossip: { bind: local },
    rpc: { bind: local },
  });
  expect(JSON.stringify(await secondEdits(first, 'new'))).not.toContain('calls');

  const values = Object.entries({
    'rules.import': [{ action: 'include', via: 'pool' }],
    'calls.serve': ['10.0.0.1:80'],
  }).map(([key, value]) => ({ key, value, source: 'file' }) as FirstDaemon['values'][number]);
  const withCalls = secondSettings(input, dataDir, await secondEdits({ ...first, values }, 'new'));
  expect(withCalls.config.calls).toMatchObject({
    serve: ['10.0.0.1:80'],
    ports: { from: 21_000, to: 21_999 },
  });
});
