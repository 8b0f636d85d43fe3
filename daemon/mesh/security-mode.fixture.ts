// The pool setup of a daemon that is about to start, for tests.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { loadConfig } from '../config/load.ts';
import { thisMachine } from '../config/machine.ts';
import type { Config } from '../config/schema.ts';
import { createPool } from './trust/enrolment.ts';
import type { TokenList } from './trust/shared-tokens.ts';
import { systemClock } from '../support/clock.ts';
import { silentLogger } from '../support/logger.ts';
import { createConfigAccess } from '../config/live/access.ts';
import { choosePoolSetup, type PoolSetup } from './security-mode.ts';
import { loadChecked } from '../app/load-checked.ts';

export const tokens: TokenList = {
  list: '',
  learn: () => undefined,
  onChange: () => () => undefined,
};

/** Returns the pool setup of a daemon with these flags, and with this file in its data directory. */
export async function setupWith(
  flags: Readonly<Record<string, string>>,
  found?: string,
): Promise<PoolSetup & { readonly config: Config }> {
  const machine = mkdtempSync(join(tmpdir(), 'syncer-place-'));
  onTestFinished(() => rmSync(machine, { recursive: true }));
  const dataDir = mkdtempSync(join(machine, 'data-'));
  if (found === 'pool.json') {
    createPool({ dataDir, site: 'a', node: 'a' }, { isClosed: true, neighbours: [] }, Date.now());
  } else if (found !== undefined) writeFileSync(join(dataDir, found), '');
  const input = {
    flags: { 'sc-addr': 'http://10.0.0.10:30100', 'data-dir': dataDir, ...flags },
    environment: {},
    readFile: () => '',
    machine: thisMachine({}),
  };
  const loaded = loadConfig(input);
  if (loaded.config === undefined) throw new Error(JSON.stringify(loaded.problems));
  const access = createConfigAccess({
    load: loadChecked,
    input,
    loaded,
    onApplied: () => undefined,
  });
  const parts = { clock: systemClock, logger: silentLogger, tokens };
  return { ...(await choosePoolSetup(loaded.config, access, parts)), config: loaded.config };
}
