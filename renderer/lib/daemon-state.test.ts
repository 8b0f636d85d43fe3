import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { defineRunes } from './runes.fixture.ts';

beforeEach(() => {
  vi.useFakeTimers();
  defineRunes();
  const document = new EventTarget();
  vi.stubGlobal('document', Object.assign(document, { visibilityState: 'visible' }));
});
afterEach(() => {
  // The state is shared, and would wait forever for a pulse of this test.
  vi.runOnlyPendingTimers();
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

/** Follows a daemon that says what the test wants. */
async function followed() {
  const { daemonState } = await import('./daemon-state.svelte.ts');
  const streams: ((part: State) => void)[] = [];
  const stop = vi.fn();
  const watchState = (_: unknown, next: (part: State) => void): (() => void) => {
    streams.push(next);
    return stop;
  };
  const end = daemonState.follow({ watchState } as unknown as DaemonClient);
  const say = (): void => streams.at(-1)?.({ nowMs: Date.now() } as State);
  return { daemonState, streams, stop, say, end };
}

it('calls nothing connected that a hanging daemon has said long ago', async () => {
  const { daemonState, streams, stop, say, end } = await followed();
  say();
  await vi.advanceTimersByTimeAsync(20_000);
  expect(daemonState.connection.state).toBe('connected');
  await vi.advanceTimersByTimeAsync(10_000);
  expect(daemonState.connection).toMatchObject({ state: 'lost', error: { code: 'unreachable' } });
  expect(stop).toHaveBeenCalledTimes(1);
  expect(streams).toHaveLength(2);
  const { pulse } = daemonState;
  say();
  expect(daemonState.connection.state).toBe('connected');
  await vi.advanceTimersByTimeAsync(10);
  expect(daemonState.pulse, 'lists load again at once').toBe(pulse + 1);
  end();
});

it('says soon after a night that the syncer cannot be reached any more', async () => {
  const { daemonState, say, end } = await followed();
  say();
  const seen = (visibilityState: string): void => {
    Object.assign(document, { visibilityState }).dispatchEvent(new Event('visibilitychange'));
  };
  seen('hidden');
  await vi.advanceTimersByTimeAsync(10 * 3_600_000);
  seen('visible');
  await vi.advanceTimersByTimeAsync(4_000);
  expect(daemonState.connection.state).toBe('lost');
  end();
});

it('changes nothing about a connection with each message', async () => {
  const { daemonState, say, end } = await followed();
  say();
  const { connection } = daemonState;
  say();
  expect(daemonState.connection).toBe(connection);
  end();
});

it('calls a daemon slow while it waits, reloads nothing meanwhile, and shows the late answer', async () => {
  const { daemonState, say, end } = await followed();
  const { slowness } = await import('./slowness.svelte.ts');
  const { Resource } = await import('./resource.svelte.ts');
  const rules = () => new Promise((resolve) => setTimeout(resolve, 12_000, 'late'));
  const daemon = slowness.watch({ rules } as unknown as DaemonClient);
  const list = new Resource(() => daemon.rules({}));
  const { pulse } = daemonState;
  const after = async (ms: number) => {
    await vi.advanceTimersByTimeAsync(ms);
    return [slowness.isSlow, daemonState.pulse - pulse, list.value];
  };
  void list.refresh();
  expect(await after(2_000)).toEqual([false, 0, undefined]);
  void list.refresh();
  expect(await after(2_000)).toEqual([true, 0, undefined]);
  say();
  expect(await after(9_000)).toEqual([true, 0, 'late']);
  expect(await after(7_000)).toEqual([false, 1, 'late']);
  end();
});
