// Runs the command line in process, against a control server on a real socket.

import { randomBytes } from 'node:crypto';
import { mkdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach } from 'vitest';
import { controlAddress } from '../../proto/control/address.ts';
import { fixtureBackend } from '../api/control/backend.fixture.ts';
import { instanceRow, syncStatus } from '../api/control/samples.fixture.ts';
import { startControlServer, type ControlServer } from '../api/control/server.ts';
import { systemClock, type Clock } from '../support/clock.ts';
import { runCli } from './run-cli.ts';

export interface Run {
  readonly code: number;
  readonly out: string;
  readonly error: string;
}

/** Serves a fixture backend during the tests of the calling file, and resets it before each. */
export function cliFixture() {
  const directory = join(tmpdir(), `syncer-cli-${randomBytes(4).toString('hex')}`);
  const backend = fixtureBackend(directory);
  let server: ControlServer;

  beforeAll(async () => {
    await mkdir(directory, { mode: 0o700 });
    server = await startControlServer(controlAddress(directory), backend);
  });

  beforeEach(() => {
    backend.status = syncStatus();
    backend.rows = [instanceRow(0), instanceRow(1), instanceRow(2)];
    backend.orders.length = 0;
  });

  afterAll(async () => {
    await server.stop();
    await rm(directory, { recursive: true });
  });

  async function run(
    argv: readonly string[],
    more: {
      terminal?: boolean;
      noColour?: string;
      clock?: Clock;
      token?: string;
      environment?: Record<string, string>;
    } = {},
  ): Promise<Run> {
    let out = '';
    let error = '';
    const code = await runCli(argv, {
      out: (text) => (out += text),
      error: (text) => (error += text),
      environment: {
        SYNCER_DATA_DIR: directory,
        LANG: 'C',
        ...(more.noColour === undefined ? {} : { NO_COLOR: more.noColour }),
        ...(more.token === undefined ? {} : { SYNCER_TOKEN: more.token }),
        ...more.environment,
      },
      isTerminal: more.terminal ?? false,
      columns: 80,
      rows: 24,
      clock: more.clock ?? systemClock,
      interrupt: new AbortController().signal,
    });
    return { code, out, error };
  }

  return { directory, backend, run };
}
