// The decisions of the supervisor as a pure state machine: a state and an event give the next state and the actions.
// Before each start it checks for a running daemon, so that there are never two on one data directory.

import { exitCodes, type ExitCodeName } from '../../proto/errors.ts';

export type Phase =
  /** None runs, and none is wanted. */
  | 'stopped'
  /** Probes whether a daemon already runs. */
  | 'probing'
  /** Was launched and has not answered yet. */
  | 'starting'
  | 'running'
  /** Runs, was started by somebody else. */
  | 'attached'
  /** Waits before the next attempt. */
  | 'backing-off'
  | 'stopping'
  /** Gave up. */
  | 'failed';

/** Why the daemon is in its present phase. Each reason has a text in `desktop.reason.*`. */
export type Reason =
  | 'none'
  /** It ended by itself, because somebody asked it to. */
  | 'ended'
  | 'crashed'
  | 'crash-loop'
  | 'not-ready'
  | 'not-launched'
  | 'silent'
  | 'refused'
  /** One is running that does not answer. */
  | 'hangs'
  | 'other-version'
  | 'attached-ended'
  /** The wizard has not been completed yet (first run). */
  | 'not-set-up'
  | `exit-${'usage' | 'system' | 'io' | 'permission' | 'config'}`;

export interface MachineState {
  readonly phase: Phase;
  readonly pid: number | undefined;
  /** Since when this phase, milliseconds since 1970. */
  readonly sinceMs: number;
  /** Starts after a crash since the person last asked for one. */
  readonly restarts: number;
  readonly reason: Reason;
  /** Running, and the last request was answered. */
  readonly answering: boolean;
  /** Monotonic times of the crashes that still count. */
  readonly crashesMs: readonly number[];
  /** The person asked for a restart: launch when it has ended. */
  readonly restartWanted: boolean;
  readonly asleep: boolean;
}

export type MachineEvent =
  | { readonly type: 'start' | 'stop' | 'restart' }
  /** Attach to a daemon that runs or comes, but start none. */
  | { readonly type: 'look-out' }
  /** Results of a probe. */
  | { readonly type: 'found'; readonly pid: number }
  | { readonly type: 'absent' }
  /** A system service is this machine's daemon. */
  | { readonly type: 'superseded' }
  /** One is running, but we cannot use it. */
  | { readonly type: 'refused'; readonly why: 'refused' | 'hangs' | 'other-version' }
  | { readonly type: 'launched'; readonly pid: number }
  | { readonly type: 'not-launched' }
  /** The control API answered, or stopped answering. */
  | { readonly type: 'answered'; readonly pid: number }
  | { readonly type: 'silent' }
  | { readonly type: 'exited'; readonly code: number | null }
  /** The time of this phase is over. */
  | { readonly type: 'timeout' }
  | { readonly type: 'suspended' | 'resumed' };

export type Effect =
  | { readonly do: 'probe' | 'launch' | 'watch' | 'ask-to-end' | 'kill' }
  | { readonly do: 'wait'; readonly ms: number };

export interface Step {
  readonly state: MachineState;
  readonly effects: readonly Effect[];
}

export interface Times {
  /** Milliseconds since 1970. */
  readonly nowMs: number;
  /** Milliseconds that only grow, and not while the machine sleeps. */
  readonly awakeMs: number;
}

/** After this many crashes within `crashWindowMs`, the supervisor gives up. */
const crashLimit = 4;
/** With a higher value, the supervisor also gives up on a daemon that only crashes now and then. */
const crashWindowMs = 60_000;
/** How long a daemon may take until it answers. A large store is checked at start. */
const readyWithinMs = 60_000;
/** How long it may take to end after it was asked: writes are drained and peers told. */
const stopWithinMs = 15_000;
/** First wait after a crash; doubled by each one more within the window. */
const firstBackOffMs = 1_000;
/** How often we look for a daemon of somebody else that has gone. */
const recheckMs = 3_000;

export function initialState(nowMs: number): MachineState {
  return {
    phase: 'stopped',
    pid: undefined,
    sinceMs: nowMs,
    restarts: 0,
    reason: 'none',
    answering: false,
    crashesMs: [],
    restartWanted: false,
    asleep: false,
  };
}

/** Returns what follows from an event. What has no meaning in a phase changes nothing. */
export function step(state: MachineState, event: MachineEvent, times: Times): Step {
  switch (event.type) {
    case 'start':
      return start(state, times);
    case 'stop':
      return stop(state, false, times);
    case 'look-out':
      return state.phase === 'stopped'
        ? to(state, 'stopped', times, { reason: 'not-set-up' }, { do: 'probe' })
        : stay(state);
    case 'restart':
      return canStop(state) ? stop(state, true, times) : start(state, times);
    case 'found':
      return state.phase === 'probing' || keepsProbing(state) || hangs(state)
        ? to(state, 'attached', times, { pid: event.pid, answering: true }, { do: 'watch' })
        : stay(state);
    case 'absent':
      if (state.phase === 'probing') {
        return to(
          state,
          'starting',
          times,
          {},
          { do: 'launch' },
          { do: 'wait', ms: readyWithinMs },
        );
      }
      if (hangs(state)) {
        const wait: Effect = { do: 'wait', ms: recheckMs };
        return to(state, 'stopped', times, { reason: 'attached-ended' }, wait);
      }
      return keepsProbing(state)
        ? { state, effects: [{ do: 'wait', ms: recheckMs }] }
        : stay(state);
    case 'superseded':
      return state.phase === 'probing' || keepsProbing(state) || hangs(state)
        ? to(state, 'stopped', times, {})
        : stay(state);
    case 'refused':
      if (keepsProbing(state) || hangs(state)) {
        return { state, effects: [{ do: 'wait', ms: recheckMs }] };
      }
      return state.phase === 'probing' ? fail(state, event.why, times) : stay(state);
    case 'launched':
      return state.phase === 'starting'
        ? { state: { ...state, pid: event.pid }, effects: [{ do: 'watch' }] }
        : stay(state);
    case 'not-launched':
      return state.phase === 'starting' ? fail(state, 'not-launched', times) : stay(state);
    case 'answered':
      return answered(state, event.pid, times);
    case 'silent':
      return silent(state);
    case 'exited':
      return exited(state, event.code, times);
    case 'timeout':
      return timeout(state, times);
    case 'suspended':
      return stay({ ...state, asleep: true });
    case 'resumed':
      return resumed({ ...state, asleep: false });
  }
}

function start(state: MachineState, times: Times): Step {
  switch (state.phase) {
    case 'stopped':
    case 'failed':
    case 'backing-off':
      return to(state, 'probing', times, { restarts: 0, crashesMs: [] }, { do: 'probe' });
    case 'stopping':
      return stay({ ...state, restartWanted: true });
    case 'probing':
    case 'starting':
    case 'running':
    case 'attached':
      return stay(state);
  }
}

function canStop({ phase }: MachineState): boolean {
  return phase === 'starting' || phase === 'running' || phase === 'attached';
}

function stop(state: MachineState, restartWanted: boolean, times: Times): Step {
  if (state.phase === 'stopping') return stay({ ...state, restartWanted });
  if (!canStop(state)) return to(state, 'stopped', times, {});
  const changed = { pid: state.pid, restartWanted, answering: false };
  const wait: Effect = { do: 'wait', ms: stopWithinMs };
  return to(state, 'stopping', times, changed, { do: 'ask-to-end' }, wait);
}

function answered(state: MachineState, pid: number, times: Times): Step {
  if (state.phase === 'starting') return to(state, 'running', times, { pid, answering: true });
  if (state.phase === 'running' || state.phase === 'attached') {
    return stay({ ...state, pid, answering: true, reason: 'none' });
  }
  return stay(state);
}

/** For our own daemon, `exited` reports the end. For anybody else's, a probe shows whether it has ended or hangs. */
function silent(state: MachineState): Step {
  // Silence while the machine was asleep means nothing.
  if (state.asleep) return stay(state);
  const silent = { ...state, answering: false, reason: 'silent' } as const;
  if (state.phase === 'running') return stay(silent);
  return state.phase === 'attached' ? { state: silent, effects: [{ do: 'probe' }] } : stay(state);
}

/** Whether a daemon of somebody else does not answer, and may have ended. */
function hangs({ phase, answering }: MachineState): boolean {
  return phase === 'attached' && !answering;
}

/** Whether to wait for a daemon that somebody else may start, such as a service that returns. */
function keepsProbing({ phase, reason }: MachineState): boolean {
  return phase === 'stopped' && (reason === 'attached-ended' || reason === 'not-set-up');
}

function exited(state: MachineState, code: number | null, times: Times): Step {
  if (state.phase === 'stopping') {
    return state.restartWanted
      ? start({ ...state, phase: 'stopped' }, times)
      : to(state, 'stopped', times, {});
  }
  if (state.phase !== 'starting' && state.phase !== 'running') return stay(state);
  if (code === exitCodes.ok) return to(state, 'stopped', times, { reason: 'ended' });
  const final = finalExit(code);
  return final === undefined ? crashed(state, times) : fail(state, final, times);
}

/** Exit codes after which another start would fail in the same way (proto/errors.ts). */
const finalExits = [
  'usage',
  'system',
  'io',
  'permission',
  'config',
] as const satisfies readonly ExitCodeName[];

function finalExit(code: number | null): Reason | undefined {
  const name = finalExits.find((candidate) => exitCodes[candidate] === code);
  return name === undefined ? undefined : `exit-${name}`;
}

function crashed(state: MachineState, times: Times): Step {
  const crashesMs = [
    ...state.crashesMs.filter((atMs) => times.awakeMs - atMs < crashWindowMs),
    times.awakeMs,
  ];
  if (crashesMs.length >= crashLimit) return fail({ ...state, crashesMs }, 'crash-loop', times);
  const changed = { crashesMs, reason: 'crashed', restarts: state.restarts + 1 } as const;
  const ms = firstBackOffMs * 2 ** (crashesMs.length - 1);
  return to(state, 'backing-off', times, changed, { do: 'wait', ms });
}

function timeout(state: MachineState, times: Times): Step {
  // A deadline that passed in sleep says nothing; `resumed` sets it anew.
  if (state.asleep) return stay(state);
  switch (state.phase) {
    case 'starting':
      return { state: { ...state, reason: 'not-ready' }, effects: [{ do: 'kill' }] };
    case 'backing-off':
      return to(state, 'probing', times, { reason: state.reason }, { do: 'probe' });
    case 'stopping':
      return { state, effects: [{ do: 'kill' }] };
    case 'stopped':
    case 'attached':
      return keepsProbing(state) || hangs(state)
        ? { state, effects: [{ do: 'probe' }] }
        : stay(state);
    case 'probing':
    case 'running':
    case 'failed':
      return stay(state);
  }
}

function resumed(state: MachineState): Step {
  switch (state.phase) {
    case 'starting':
      return { state, effects: [{ do: 'watch' }, { do: 'wait', ms: readyWithinMs }] };
    case 'running':
    case 'attached':
      return {
        state,
        effects: [{ do: 'watch' }, ...(hangs(state) ? [{ do: 'probe' } as const] : [])],
      };
    case 'backing-off':
      return { state, effects: [{ do: 'wait', ms: firstBackOffMs }] };
    case 'stopping':
      return { state, effects: [{ do: 'wait', ms: stopWithinMs }] };
    case 'stopped':
      return keepsProbing(state) ? { state, effects: [{ do: 'probe' }] } : stay(state);
    case 'probing':
    case 'failed':
      return stay(state);
  }
}

function fail(state: MachineState, reason: Reason, times: Times): Step {
  return to(state, 'failed', times, { reason });
}

function to(
  state: MachineState,
  phase: Phase,
  { nowMs }: Times,
  changed: Partial<MachineState>,
  ...effects: readonly Effect[]
): Step {
  const cleared = {
    pid: undefined,
    reason: 'none',
    answering: false,
    restartWanted: false,
  } as const;
  return { state: { ...state, ...cleared, ...changed, phase, sinceMs: nowMs }, effects };
}

function stay(state: MachineState): Step {
  return { state, effects: [] };
}
