import { describe, expect, it } from 'vitest';
import { silentLogger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { fenced } from './background-writes.fixture.ts';
import { createLeaseSweeper, type Leased } from './lease-sweeper.ts';

/** Copies with a lease of 20 s. */
function world(ids: readonly string[]) {
  const clock = new VirtualClock();
  const copies = new Map<string, Leased>(
    ids.map((instanceId) => [instanceId, { serviceId: 'orders', instanceId, leaseMs: 20_000 }]),
  );
  const state = { answering: true, keeper: true };
  const removed: string[] = [];
  const { background, term } = fenced();
  const sweeper = createLeaseSweeper<Leased>({
    copies: () => copies.values(),
    background,
    clock,
    logger: silentLogger,
    isAnswering: () => state.answering,
    isKeeper: () => Promise.resolve({ ok: true, value: state.keeper }),
    remove(gone) {
      for (const { instanceId } of gone) {
        removed.push(instanceId);
        copies.delete(instanceId);
      }
      return Promise.resolve(gone.length);
    },
  });
  const kept = (instanceId: string): void =>
    sweeper.kept({ serviceId: 'orders', instanceId }, 20_000);
  return { clock, state, term, removed, kept };
}

describe('leases', () => {
  it('end for copies that nobody renews, and for nothing else', async () => {
    const { clock, removed, kept } = world(['kept', 'left']);
    kept('left');
    for (let step = 0; step < 9; step += 1) {
      kept('kept');
      await clock.advanceAsync(2_000);
    }
    expect(removed).toEqual([]);
    for (let step = 0; step < 6; step += 1) {
      kept('kept');
      await clock.advanceAsync(2_000);
    }
    expect(removed).toEqual(['left']);
  });

  it('are nobody’s business here before something was written or renewed', async () => {
    const { clock, removed } = world(['a']);
    await clock.advanceAsync(3_600_000);
    expect(removed).toEqual([]);
  });

  it('begin for what was found with the first renewal', async () => {
    const { clock, removed, kept } = world(['renewed', 'found']);
    await clock.advanceAsync(600_000);
    kept('renewed');
    await clock.advanceAsync(18_000);
    kept('renewed');
    expect(removed).toEqual([]);
    await clock.advanceAsync(8_000);
    expect(removed).toEqual(['found']);
  });

  it('stand still while the registry does not answer', async () => {
    const { clock, state, removed, kept } = world(['a']);
    kept('a');
    await clock.advanceAsync(10_000);
    state.answering = false;
    await clock.advanceAsync(600_000);
    state.answering = true;
    await clock.advanceAsync(4_000);
    expect(removed).toEqual([]);
    await clock.advanceAsync(20_000);
    expect(removed).toEqual(['a']);
  });

  it('are another process’s business once it has written', async () => {
    const { clock, state, removed, kept } = world(['a']);
    kept('a');
    state.keeper = false;
    await clock.advanceAsync(600_000);
    expect(removed).toEqual([]);
    // And ours again when we do.
    state.keeper = true;
    kept('a');
    await clock.advanceAsync(30_000);
    expect(removed).toEqual(['a']);
  });
});

describe('a former leader', () => {
  it('removes nothing, even before its successor has marked the copies as its own', async () => {
    const { clock, term, removed, kept } = world(['a']);
    kept('a');
    term.leads = false;
    await clock.advanceAsync(120_000);
    expect(removed).toEqual([]);
  });

  it('gives every copy a whole lease in its next term', async () => {
    const { clock, term, removed, kept } = world(['a']);
    kept('a');
    await clock.advanceAsync(18_000);
    term.epoch = 3;
    await clock.advanceAsync(18_000);
    expect(removed).toEqual([]);
    await clock.advanceAsync(10_000);
    expect(removed).toEqual(['a']);
  });
});
