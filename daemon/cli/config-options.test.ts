import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { configFileOf } from '../config/load.ts';
import { configInput, orOfService } from './config-options.ts';

it('takes the settings of the packaged service where nothing else is said', () => {
  const home = mkdtempSync(join(tmpdir(), 'syncer-options-'));
  onTestFinished(() => rmSync(home, { recursive: true }));
  const service = { config: join(home, 'syncer.yaml'), dataDir: join(home, 'service') };
  const paths = { configFile: service.config, dataDirectory: service.dataDir };
  // Each system has another place for the user's own settings, which this test writes.
  vi.stubEnv('HOME', home);
  onTestFinished(() => void vi.unstubAllEnvs());
  const environment = { LOCALAPPDATA: home };
  const given = { json: true };
  const read = (options: object, more = {}) =>
    orOfService({ ...given, ...options }, { environment: { ...environment, ...more } }, paths);
  expect(read({})).toEqual(given);
  writeFileSync(service.config, '');
  expect(read({})).toEqual({ ...given, ...service });
  expect(read({ scAddr: 'http://a:1' })).toEqual({ ...given, scAddr: 'http://a:1' });
  expect(read({}, { SYNCER_CONFIG: 'x' })).toEqual(given);
  expect(read({}, { SYNCER_NODE: 'x' })).toEqual(given);
  expect(read({}, { SYNCER_LANG: 'en' })).toEqual({ ...given, ...service });
  // A daemon that this user has only tried out.
  const own = configFileOf(configInput({}, { environment })) ?? '';
  expect(own).toContain(home);
  mkdirSync(dirname(own), { recursive: true });
  expect(read({})).toEqual({ ...given, ...service });
  writeFileSync(own, 'clusterName: beijing');
  expect(read({})).toEqual(given);
});
