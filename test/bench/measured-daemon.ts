// The daemon that is measured: the bundled program in a process of its own, as in an installation,
// with a client for its control API.

import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { Peer, State } from '../../proto/gen/syncer/control/v1/control.ts';
import { controlAddress } from '../../proto/control/address.ts';
import { connectControl, type ControlClient } from '../../proto/control/client.ts';
import { startDaemon, type DaemonOptions, type TestDaemon } from '../support/daemon.ts';
import type { BenchContext } from './bench.ts';
import { distribution, type Distribution } from './statistics.ts';

export const program = fileURLToPath(new URL('../../dist/daemon/index.js', import.meta.url));

/**
 * Interval of the requests that check whether a daemon answers while something else is measured.
 */
const askMs = 100;

export interface MeasuredDaemon extends AsyncDisposable {
  readonly daemon: TestDaemon;
  readonly control: ControlClient;
  state(): Promise<State>;
  /**
   * Calls `look` with the state until it returns something other than `false`. Rejects after `limitMs` or on abort.
   */
  until<T>(
    look: (state: State) => T | false | undefined,
    limitMs: number,
    everyMs?: number,
  ): Promise<T>;
  /**
   * Sends trivial requests until the returned function is called. The time of the answers shows
   * how long the event loop was blocked.
   */
  watchAnswers(): () => Promise<Distribution>;
}

/**
 * Starts a daemon with the log level of an installation (`info`). Rejects if the program was not
 * built.
 */
export async function startMeasuredDaemon(
  context: BenchContext,
  options: DaemonOptions,
): Promise<MeasuredDaemon> {
  if (!existsSync(program)) throw new Error(`${program} is missing: npm run build:programs`);
  const { signal, nodeFlags } = context;
  const wrap = options.wrap ?? ((command) => command);
  const daemon = await startDaemon({
    ...options,
    flags: ['--log-level', 'info', ...(options.flags ?? [])],
    wrap: ([node = '', , ...rest]) =>
      wrap([node, ...nodeFlags, options.program ?? program, ...rest]),
  });
  let control: ControlClient;
  try {
    control = await connectControl(controlAddress(daemon.dataDir), { version: 'bench' });
  } catch (error) {
    await daemon.stop();
    throw error;
  }
  const state = (): Promise<State> => control.call('getState', {}, 60_000);
  let isClosed = false;
  return {
    daemon,
    control,
    state,
    async until(look, limitMs, everyMs = 100) {
      const endMs = performance.now() + limitMs;
      for (;;) {
        signal.throwIfAborted();
        const found = look(await state());
        if (found !== undefined && found !== false) return found;
        if (performance.now() > endMs) {
          throw new Error(`not within ${limitMs} ms; ${daemon.cluster} says: ${await said(state)}`);
        }
        await wait(everyMs, undefined, { signal });
      }
    },
    watchAnswers() {
      const samples: number[] = [];
      const ended = new AbortController();
      const own = { clientVersion: 'bench', apiMin: 1, apiMax: 1 };
      const asking = (async () => {
        while (!ended.signal.aborted && !isClosed) {
          const startMs = performance.now();
          await control.call('getVersion', own, 120_000);
          samples.push(performance.now() - startMs);
          await wait(askMs);
        }
      })();
      return async () => {
        ended.abort();
        await asking;
        return distribution(samples);
      };
    },
    async [Symbol.asyncDispose]() {
      isClosed = true;
      control.close();
      await daemon.stop();
    },
  };
}

/** Whether the copies of a peer are all in the registry, and no write is due. */
export function isImported(peer: Peer | undefined, copies: number): boolean {
  return peer?.copies === copies && peer.pending === 0;
}

/** Writes a configuration file, for what has no flag. */
export async function configFile(content: object) {
  const directory = await mkdtemp(join(tmpdir(), 'syncer-bench-'));
  const path = join(directory, 'syncer.yaml');
  await writeFile(path, JSON.stringify(content));
  return {
    path,
    [Symbol.asyncDispose]: () => rm(directory, { recursive: true, force: true }),
  };
}

async function said(state: () => Promise<State>): Promise<string> {
  const { registry, figures, peers } = await state();
  return JSON.stringify({ registry, figures, peers });
}
