// Carries out the decisions of the state machine (machine.ts): finds, starts, watches and stops the daemon.

import { Emitter } from '../../proto/system/emitter.ts';
import { errorMessage } from '../../proto/error-message.ts';
import type { DaemonProcess } from '../../proto/ipc/contract.ts';
import type { LaunchedDaemon, Launcher } from './launcher.ts';
import {
  initialState,
  step,
  type Effect,
  type MachineEvent,
  type MachineState,
} from './machine.ts';
import { createOutputLines } from './output-lines.ts';

/** The result of probing for a running daemon. */
export type ProbeState =
  | { readonly found: 'daemon'; readonly pid: number }
  | { readonly found: 'nothing' }
  /** The system has a daemon of its own, running or not (service-supervisor.ts). */
  | { readonly found: 'service' }
  /** One runs that we cannot use: another user's, one that hangs, or one of another version. */
  | { readonly found: 'refusal'; readonly why: 'refused' | 'hangs' | 'other-version' };

export interface SupervisorPorts {
  readonly launcher: Launcher;
  readonly nowMs: () => number;
  /** Milliseconds that only grow, and not while the machine sleeps where the system allows that. */
  readonly awakeMs: () => number;
  readonly after: (delayMs: number, run: () => void) => { cancel(): void };
  probe(): Promise<ProbeState>;
  /** Opens or reopens the connection that reports `answered` and `silent`. */
  watch(): void;
  /** Asks the daemon over its control API to end. */
  askToEnd(): Promise<void>;
  /** Ends a process that is not our child. */
  endForeign(pid: number): void;
}

export interface Supervisor {
  readonly process: DaemonProcess;
  /** Whether a daemon that we have started is running, or is about to. It ends with this program. */
  readonly ownsDaemon: boolean;
  start(): void;
  stop(): void;
  restart(): void;
  /** Attaches to a daemon that runs or comes, but starts none. */
  probeForDaemon(): void;
  /** From the connection to the daemon. */
  answered(pid: number): void;
  silent(): void;
  suspended(): void;
  resumed(): void;
  onChange(listener: () => void): () => void;
  /** Stops, and resolves when no process of ours is left. */
  end(): Promise<void>;
  /** Stops our own daemon without the event loop, and blocks until it has ended or the time is over. */
  endNow(withinMs: number): void;
}

export function createSupervisor(ports: SupervisorPorts): Supervisor {
  let state = initialState(ports.nowMs());
  let output = createOutputLines();
  let child: LaunchedDaemon | undefined;
  let timer: { cancel(): void } | undefined;
  const changes = new Emitter();

  const dispatch = (event: MachineEvent): void => {
    const before = state;
    const next = step(state, event, { nowMs: ports.nowMs(), awakeMs: ports.awakeMs() });
    state = next.state;
    if (state.phase !== before.phase) timer?.cancel();
    for (const effect of next.effects) run(effect);
    if (state !== before) changes.emit();
  };

  const run = (effect: Effect): void => {
    switch (effect.do) {
      case 'probe':
        void probe();
        return;
      case 'launch':
        void launch();
        return;
      case 'watch':
        ports.watch();
        return;
      case 'ask-to-end':
        // A daemon that does not answer is killed after the timeout.
        ports.askToEnd().catch(() => undefined);
        return;
      case 'kill':
        if (child !== undefined) child.kill();
        else if (state.pid !== undefined) ports.endForeign(state.pid);
        return;
      case 'wait':
        timer?.cancel();
        timer = ports.after(effect.ms, () => dispatch({ type: 'timeout' }));
        return;
    }
  };

  const probe = async (): Promise<void> => {
    const result = await ports.probe();
    switch (result.found) {
      case 'daemon':
        dispatch({ type: 'found', pid: result.pid });
        return;
      case 'nothing':
        dispatch({ type: 'absent' });
        return;
      case 'service':
        dispatch({ type: 'superseded' });
        return;
      case 'refusal':
        dispatch({ type: 'refused', why: result.why });
        return;
    }
  };

  const launch = async (): Promise<void> => {
    output = createOutputLines();
    const lines = output;
    try {
      const launched = await ports.launcher.launch({
        onOutput: (text) => lines.take(text),
        onExit(code) {
          child = undefined;
          dispatch({ type: 'exited', code });
        },
      });
      child = launched;
      dispatch({ type: 'launched', pid: launched.pid });
      // Somebody has asked it to stop while it was starting.
      if (state.phase === 'stopping') void ports.askToEnd().catch(() => child?.kill());
    } catch (error) {
      lines.take(`${errorMessage(error)}\n`);
      dispatch(
        state.phase === 'stopping' ? { type: 'exited', code: null } : { type: 'not-launched' },
      );
    }
  };

  return {
    get process() {
      return view(state, output.lines);
    },
    get ownsDaemon() {
      return child !== undefined || ['probing', 'starting', 'backing-off'].includes(state.phase);
    },
    start: () => dispatch({ type: 'start' }),
    stop: () => dispatch({ type: 'stop' }),
    restart: () => dispatch({ type: 'restart' }),
    probeForDaemon: () => dispatch({ type: 'look-out' }),
    answered: (pid) => dispatch({ type: 'answered', pid }),
    silent() {
      // Of a process that is not our child, silence is all that we hear of its end.
      if (state.phase === 'stopping' && child === undefined) dispatch({ type: 'exited', code: 0 });
      else dispatch({ type: 'silent' });
    },
    suspended: () => dispatch({ type: 'suspended' }),
    resumed: () => dispatch({ type: 'resumed' }),
    onChange: changes.on,
    end() {
      return new Promise((resolve) => {
        const probe = (): void => {
          if (state.phase !== 'stopped' && state.phase !== 'failed') return;
          unsubscribe();
          timer?.cancel();
          resolve();
        };
        const unsubscribe = changes.on(probe);
        dispatch({ type: 'stop' });
        probe();
      });
    },
    endNow(withinMs) {
      if (child === undefined) return;
      child.terminate();
      const untilMs = ports.awakeMs() + withinMs;
      const never = new Int32Array(new SharedArrayBuffer(4));
      while (isAlive(child.pid) && ports.awakeMs() < untilMs) Atomics.wait(never, 0, 0, 20);
    },
  };
}

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

/** The state as the contract shows it. */
function view(state: MachineState, lastLines: readonly string[]): DaemonProcess {
  const { pid, sinceMs, restarts, reason } = state;
  const told = { pid, sinceMs, restarts, reason: reason === 'none' ? '' : reason };
  return { ...told, state: word(state), lastLines: state.phase === 'failed' ? lastLines : [] };
}

function word({ phase, answering }: MachineState): DaemonProcess['state'] {
  switch (phase) {
    case 'probing':
    case 'starting':
    case 'backing-off':
      return 'starting';
    case 'running':
      return answering ? 'running' : 'degraded';
    case 'stopped':
    case 'attached':
    case 'stopping':
    case 'failed':
      return phase;
  }
}
