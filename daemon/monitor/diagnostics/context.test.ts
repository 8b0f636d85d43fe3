import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { loadConfig } from '../../config/load.ts';
import { thisMachine } from '../../config/machine.ts';
import type { CheckResult } from './check.ts';
import { runChecks } from './run-checks.ts';
import { systemClock } from '../../support/clock.ts';
import { createCheckContext } from './context.ts';

it.each([
  ['nobody else', [], '127.0.0.1', 'open-ports-here'],
  ['other machines', ['gossip.bind'], '0.0.0.0', 'open-ports-unguarded'],
])('checks the ports as they are opened for %s', async (_, set, host, text) => {
  const { config } = loadConfig({
    flags: {
      'sc-addr': 'http://127.0.0.1:30100',
      'data-dir': join(tmpdir(), 'syncer-checked-nowhere'),
    },
    environment: {},
    readFile: () => '',
    machine: thisMachine({}),
  });
  const context = createCheckContext(config!, systemClock, undefined, set);
  expect([context.bind.host, context.rpc.host]).toEqual([host, host]);
  const { signal } = new AbortController();
  const found: CheckResult[] = [];
  const checks = runChecks(context, ['open-ports', 'advertise-address'], signal);
  for await (const result of checks) found.push(result);
  expect(found.map((result) => result.text.key)).toContain(`doctor.text.${text}`);
  expect(found.map(({ status }) => status)).not.toContain('fail');
});
