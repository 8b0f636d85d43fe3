import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { readConfigText } from '../../proto/system/read-config-text.ts';
import { thisMachine } from '../config/machine.ts';
import { configOf, loadChecked } from '../app/load-checked.ts';
import { secondDirectory, secondSettingsFile } from './record.ts';
import { carrySettings, secondEdits, secondSettings, type FirstDaemon } from './second-settings.ts';

function firstInput() {
  const dataDir = mkdtempSync(join(tmpdir(), 'syncer-second-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const input = {
    flags: { dataDir, clusterName: 'old' },
    environment: {},
    readFile: readConfigText,
    machine: thisMachine({}),
  };
  return { dataDir, input };
}

const valuesOf = (settings: object) =>
  Object.entries(settings).map(
    ([key, value]) => ({ key, value, source: 'file' }) as FirstDaemon['values'][number],
  );

it('lets the new site name the move, and listen where the first daemon does', async () => {
  const { dataDir, input } = firstInput();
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

  const values = valuesOf({
    'rules.import': [{ action: 'include', via: 'pool' }],
    'calls.serve': ['10.0.0.1:80'],
  });
  const withCalls = secondSettings(input, dataDir, await secondEdits({ ...first, values }, 'new'));
  expect(withCalls.config.calls).toMatchObject({
    serve: ['10.0.0.1:80'],
    ports: { from: 21_000, to: 21_999 },
  });
});

it('repeats changed settings at the second daemon, and leaves it its own', () => {
  const { dataDir, input } = firstInput();
  mkdirSync(secondDirectory(dataDir));
  writeFileSync(secondSettingsFile(dataDir), 'calls: { ports: 22000-22099 }');
  const carried = (settings: object): unknown => {
    carrySettings(input, dataDir, valuesOf({ 'calls.ports': '21000-21099', ...settings }));
    return parse(readConfigText(secondSettingsFile(dataDir)));
  };
  const [ports, from] = ['22000-22099', ['10.0.0.0/8']];
  expect(carried({ 'calls.from': from })).toEqual({ calls: { ports, from } });
  expect(carried({ 'peers.relayCalls': true, 'ui.bind': ':80' })).toEqual({
    calls: { ports },
    peers: { relayCalls: true },
  });
});
