// The sample sites: `syncer demo` in a folder of the profile. While it runs, window and tray show its first site in
// place of this machine's daemon.

import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import { controlAddress } from '../../proto/control/address.ts';
import { demoHome } from '../../proto/control/demo.ts';
import { SyncerError } from '../../proto/errors.ts';
import type { DaemonProcess } from '../../proto/ipc/contract.ts';
import { Emitter } from '../../proto/system/emitter.ts';
import { createDaemonConnection } from './daemon-connection.ts';
import type { LaunchedDaemon, Launcher } from './launcher.ts';
import type { LocalDaemon } from './local-daemon.ts';
import { createOutputLines } from './output-lines.ts';

/** What window and tray need of the daemon that they show. */
export type ShownDaemon = Pick<LocalDaemon, 'process' | 'link' | 'handlers' | 'command'>;

export interface SampleSitesOptions {
  readonly version: string;
  /** It exists only while they run. */
  readonly folder: string;
  readonly launcher: Pick<Launcher, 'launch'>;
  /** They are shown from now on, or no longer. `failure` is set if nobody has ended them. */
  readonly onSwitch: (failure?: SyncerError) => void;
}

export interface SampleSites {
  /** `undefined` unless they run and have answered. */
  readonly shown: ShownDaemon | undefined;
  /** Resolves when they are shown. Rejects with `demo.ended`. */
  start(): Promise<void>;
  /** Resolves when their process and their files are gone. */
  end(): Promise<void>;
  onChange(listener: () => void): () => void;
}

/** They have nothing to lose, so they are killed if they take longer to stop. */
const stopTimeoutMs = 10_000;

export function createSampleSites(options: SampleSitesOptions): SampleSites {
  const { version, folder, launcher, onSwitch } = options;
  const address = controlAddress(path.join(folder, demoHome));
  const changes = new Emitter();
  /** What a failure leaves is removed at the next start of the program, like what a crash leaves. */
  const removeFolder = (): Promise<void> =>
    rm(folder, { recursive: true, force: true, maxRetries: 5 }).catch(() => undefined);

  let shown: ShownDaemon | undefined;
  let current: { readonly started: Promise<void>; readonly ending: AbortController } | undefined;
  let finished = removeFolder();

  const end = (): Promise<void> => {
    current?.ending.abort();
    current = undefined;
    return finished;
  };

  /** Runs the demo until `ending` aborts. Rejects if it ends by itself. */
  const run = async (ending: AbortSignal, onShown: () => void): Promise<void> => {
    const output = createOutputLines();
    const exit = Promise.withResolvers<unknown>();
    const child = await launcher.launch({
      onOutput: (text) => output.take(text),
      onExit: exit.resolve,
    });
    const link = createDaemonConnection({
      own: address,
      candidates: () => [address],
      version,
      answered: () => undefined,
      silent: () => undefined,
    });
    const facts = { pid: child.pid, sinceMs: Date.now(), restarts: 0, reason: '', lastLines: [] };
    const daemon: ShownDaemon = {
      get process(): DaemonProcess {
        return {
          ...facts,
          state: link.state === undefined ? 'degraded' : 'running',
          isSample: true,
        };
      },
      link,
      handlers: link.handlers,
      command: (verb) =>
        verb === 'stop' ? end() : Promise.reject(new SyncerError('demo.refused')),
    };
    const stopListening = link.onState(() => {
      if (shown === undefined && link.state?.demo !== undefined) {
        shown = daemon;
        onShown();
        onSwitch();
      }
      changes.emit();
    });
    link.watch();

    if (!ending.aborted) await Promise.race([exit.promise, once(ending, 'abort')]);
    // A closed link reports its managed sites as away, which would show the samples again.
    stopListening();
    link.close();
    const failure = ending.aborted
      ? undefined
      : new SyncerError('demo.ended', { detail: output.lines.at(-1) ?? '' });
    if (shown !== undefined) {
      shown = undefined;
      onSwitch(failure);
      changes.emit();
    }
    if (failure !== undefined) throw failure;
    await stop(child, exit.promise);
  };

  return {
    get shown() {
      return shown;
    },
    start() {
      if (current !== undefined) return current.started;
      const ending = new AbortController();
      const started = new Promise<void>((resolve, reject) => {
        finished = finished
          .then(() => run(ending.signal, resolve))
          .then(() => reject(new SyncerError('request.cancelled')), reject)
          .then(() => {
            if (current?.ending === ending) current = undefined;
            return removeFolder();
          });
      });
      current = { started, ending };
      return started;
    },
    end,
    onChange: changes.on,
  };
}

async function stop(child: LaunchedDaemon, exited: Promise<unknown>): Promise<void> {
  const timeout = setTimeout(() => child.kill(), stopTimeoutMs);
  child.terminate();
  await exited;
  clearTimeout(timeout);
}
