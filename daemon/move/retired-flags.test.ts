import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { thisMachine } from '../config/machine.ts';
import { updateMoveRecord } from './record.ts';
import { siteFlagsOf, withoutRetiredFlags } from './retired-flags.ts';

it('ignores the options that a variable gave the driver of the retired site', () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'retired-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const environment = { SYNCER_REGISTRY_DEFAULTS: 'isolate: true', SYNCER_LANG: 'en' };
  const input = { flags: {}, environment, readFile: () => '', machine: thisMachine({}) };
  updateMoveRecord(dataDir, { ignored: [...siteFlagsOf(input)] });
  expect(withoutRetiredFlags(input, dataDir).input.environment).toEqual({ SYNCER_LANG: 'en' });
});
