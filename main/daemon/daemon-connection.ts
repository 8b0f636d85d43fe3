// The connection to the daemon: its address, whether it answers, and its last known state.

import type { ControlAddress } from '../../proto/control/address.ts';
import { connectControl } from '../../proto/control/client.ts';
import { contractHandlers } from '../../proto/control/contract-handlers.ts';
import { controlLink, type ControlLink } from '../../proto/control/link.ts';
import { Emitter } from '../../proto/system/emitter.ts';
import { SyncerError, type ErrorCode } from '../../proto/errors.ts';
import type { ManagedSite, State } from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonHandlers } from '../../proto/ipc/contract.ts';
import { asAway } from '../../proto/status/site-report.ts';
import type { ProbeState } from './supervisor.ts';

/**
 * The daemon sends its state at least every 10 s. If nothing comes for this long, it hangs, which closes no connection.
 */
const silentMs = 25_000;
/** Between attempts to reach a daemon. Longer: the tray shows its return later. */
const retryMs = 500;

export interface DaemonConnection {
  readonly handlers: DaemonHandlers;
  readonly control: ControlLink;
  /** As last heard; `undefined` while the daemon does not answer. */
  readonly state: State | undefined;
  /** The sites that it manages. All are away while it does not answer. */
  readonly managed: readonly ManagedSite[];
  /** Probes every candidate, and from then on uses the one that answers. */
  probe(): Promise<ProbeState>;
  /** Reopens the connection, to another address if one is given. */
  watch(other?: ControlAddress): void;
  onState(listener: () => void): () => void;
  close(): void;
}

export interface LinkSettings {
  readonly own: ControlAddress;
  readonly candidates: () => readonly ControlAddress[];
  readonly version: string;
  readonly answered: (pid: number) => void;
  readonly silent: () => void;
}

export function createDaemonConnection(settings: LinkSettings): DaemonConnection {
  const { version } = settings;
  let address = settings.own;
  let state: State | undefined;
  let managed: readonly ManagedSite[] = [];
  let watching: AbortController | undefined;
  const changes = new Emitter();
  const control = controlLink(() => connectControl(address, { version }, silentMs));
  const handlers = contractHandlers(control, version);

  const publish = (next: State | undefined): void => {
    if (next === state) return;
    state = next;
    changes.emit();
  };

  const publishManaged = (next: readonly ManagedSite[]): void => {
    if (next.length === 0 && managed.length === 0) return;
    managed = next;
    changes.emit();
  };

  const followManaged = async (signal: AbortSignal): Promise<void> => {
    try {
      for await (const { sites } of handlers.watchManagedSites({}, signal)) publishManaged(sites);
    } catch {
      // The same failure ends the stream of the state, which reports it.
    }
    publishManaged(managed.map(asAway));
  };

  /** Follows the state until `signal` aborts, over every loss of the connection. */
  const follow = async (signal: AbortSignal): Promise<void> => {
    const isOver = (): boolean => signal.aborted;
    // The first attempt counts, too: the daemon may have ended while the machine was asleep.
    // oxlint-disable-next-line no-useless-assignment -- the next round reads it
    for (let isFirst = true; !isOver(); isFirst = false) {
      let heard = false;
      const attempt = new AbortController();
      const timeout = setTimeout(() => attempt.abort(), silentMs);
      const ending = AbortSignal.any([signal, attempt.signal]);
      try {
        const { daemon } = await control.client();
        void followManaged(ending);
        for await (const part of handlers.watchState(
          { minIntervalMs: 500, strict: true },
          ending,
        )) {
          if (isOver()) return;
          timeout.refresh();
          if (!heard) settings.answered(daemon.pid);
          publish(heard ? merged(state, part) : part);
          heard = true;
        }
      } catch {
        // Reported below. The supervisor knows the reason.
      } finally {
        clearTimeout(timeout);
        attempt.abort();
      }
      if (isOver()) return;
      control.drop();
      publish(undefined);
      if (heard || isFirst) settings.silent();
      await new Promise((resolve) => setTimeout(resolve, retryMs));
    }
  };

  const watch = (other = address): void => {
    address = other;
    watching?.abort();
    watching = new AbortController();
    control.drop();
    void follow(watching.signal);
  };

  return {
    handlers,
    control,
    get state() {
      return state;
    },
    get managed() {
      return managed;
    },
    async probe() {
      for (const candidate of settings.candidates()) {
        const result = await probeDaemon(candidate, version);
        if (result.found === 'nothing') continue;
        address = candidate;
        control.drop();
        return result;
      }
      address = settings.own;
      control.drop();
      return { found: 'nothing' };
    },
    watch,
    onState(listener) {
      return changes.on(listener);
    },
    close() {
      watching?.abort();
      control.drop();
    },
  };
}

const refusals: Partial<Record<ErrorCode, 'hangs' | 'other-version'>> = {
  'control.no-answer': 'hangs',
  'control.version': 'other-version',
};

export async function probeDaemon(address: ControlAddress, version: string): Promise<ProbeState> {
  try {
    const client = await connectControl(address, { version });
    client.close();
    return { found: 'daemon', pid: client.daemon.pid };
  } catch (error) {
    if (!(error instanceof SyncerError) || error.code === 'control.not-running') {
      return { found: 'nothing' };
    }
    // Starting a second one would be wrong.
    return { found: 'refusal', why: refusals[error.code] ?? 'refused' };
  }
}

/** Returns the state with its new sections (control.proto, WatchState). */
function merged(before: State | undefined, part: State): State {
  const present = Object.entries(part).filter(([, section]) => section !== undefined);
  return { ...before, ...Object.fromEntries(present) } as State;
}
