// The steps of an update: check, download, install. Only the check runs by itself, because installing
// restarts the daemon.

import { Emitter } from '../../proto/system/emitter.ts';
import { SyncerError } from '../../proto/errors.ts';
import { remoteFailure } from '../../proto/ipc/failure.ts';
import {
  nextUpdateStep,
  type ManualReason,
  type UpdateState,
  type UpdateStep,
} from '../../proto/ipc/update.ts';

export interface FeedClient {
  /** Returns a newer version, if there is one. */
  check(): Promise<Release | undefined>;
}

export interface Release {
  readonly version: string;
  readonly manual: ManualReason | undefined;
  /** For a download by hand. */
  readonly url: string;
  download(onProgress: (percent: number) => void): Promise<void>;
  /** Checks the download again, which may have been in a cache folder for weeks. */
  verify(): Promise<void>;
  /** Quits the program, so it only settles if it fails. */
  install(): Promise<never>;
}

export interface UpdaterPorts {
  /** The running version. */
  readonly version: string;
  /** The version that the previous run began to install. */
  readonly attempted: string | undefined;
  /** Returns the client, or why there is none. Throws if the feed is invalid. */
  readonly connect: () => FeedClient | 'no-feed' | 'policy';
  readonly openUrl: (url: string) => Promise<void>;
  /** Stops our daemon gracefully. Returns what undoes that. */
  readonly prepare: (version: string) => Promise<() => void>;
}

export interface Updater {
  readonly state: UpdateState;
  /** Takes a step if it is the next one. Failures appear in the state. */
  take(step: UpdateStep): Promise<void>;
  /** Checks once a day by the wall clock, which also runs during sleep, and hourly after a failed check. */
  checkIfDue(nowMs: number): Promise<void>;
  onChange(listener: () => void): () => void;
}

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

export function createUpdater(ports: UpdaterPorts): Updater {
  const { version, attempted } = ports;
  const changes = new Emitter();
  let state: UpdateState = { state: 'unchecked', version };
  let client: FeedClient | undefined;
  let release: Release | undefined;
  let checkedMs: number | undefined;

  const set = (next: UpdateState): void => {
    state = next;
    changes.emit();
  };
  const fail = (as: 'failed' | 'check-failed', error: unknown): void =>
    set({ state: as, version, failure: remoteFailure(error) });

  const connect = (): FeedClient | undefined => {
    const connected = client ?? ports.connect();
    if (typeof connected === 'string') set({ state: connected, version });
    else client = connected;
    return client;
  };

  const check = async (): Promise<void> => {
    const feed = connect();
    if (feed === undefined) return;
    set({ state: 'checking', version });
    release = await feed.check();
    if (release === undefined) set({ state: 'current', version, checkedMs: Date.now() });
    else set({ state: 'available', version: release.version, manual: release.manual });
  };

  const download = async (next: Release): Promise<void> => {
    if (next.manual !== undefined) return ports.openUrl(next.url);
    const report = (percent: number): void =>
      set({ state: 'downloading', version: next.version, percent: Math.floor(percent) });
    report(0);
    await next.download(report);
    set({ state: 'ready', version: next.version });
  };

  const install = async (next: Release): Promise<void> => {
    set({ state: 'installing', version: next.version });
    await next.verify();
    const undo = await ports.prepare(next.version);
    await next.install().finally(undo);
  };

  const run = async (step: UpdateStep): Promise<void> => {
    try {
      if (step === 'check' || release === undefined) await check();
      else await (step === 'download' ? download(release) : install(release));
    } catch (error) {
      fail(step === 'check' ? 'check-failed' : 'failed', error);
    }
  };

  try {
    connect();
  } catch (error) {
    fail('check-failed', error);
  }
  if (attempted !== undefined && attempted !== version) {
    fail(
      'failed',
      new SyncerError('update.not-installed', { version: attempted, current: version }),
    );
  }

  return {
    get state() {
      return state;
    },
    async take(step) {
      if (step === nextUpdateStep(state)) await run(step);
    },
    async checkIfDue(nowMs) {
      // A failed update stays on display for a day.
      if (state.state === 'failed') checkedMs ??= nowMs;
      const isIdle = nextUpdateStep(state) === 'check' || state.state === 'available';
      const intervalMs = state.state === 'check-failed' ? hourMs : dayMs;
      if (!isIdle || Math.abs(nowMs - (checkedMs ?? -Infinity)) < intervalMs) return;
      checkedMs = nowMs;
      await run('check');
    },
    onChange: changes.on,
  };
}
