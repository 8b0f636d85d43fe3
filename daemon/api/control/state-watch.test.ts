import { setTimeout } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { fixtureBackend } from './backend.fixture.ts';
import { syncStatus } from './samples.fixture.ts';
import { watchState } from './state-watch.ts';

it('leaves nothing behind between two states, because a page may stay open for months', async () => {
  const backend = fixtureBackend('/nowhere');
  const { signal } = new AbortController();
  const added = vi.spyOn(signal, 'addEventListener');
  const removed = vi.spyOn(signal, 'removeEventListener');
  const states = watchState(backend, { minIntervalMs: 1 }, signal, async (work) => work());
  await states.next();
  for (let revision = 1; revision <= 5; revision += 1) {
    const next = states.next();
    await setTimeout(50);
    backend.status = syncStatus({ exportRevision: revision });
    backend.changed();
    expect((await next).done).toBe(false);
  }
  expect(added.mock.calls.length).toBeGreaterThanOrEqual(10);
  expect(removed).toHaveBeenCalledTimes(added.mock.calls.length);
});
