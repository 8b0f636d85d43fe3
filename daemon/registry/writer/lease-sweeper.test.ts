import { describe, expect, it, vi } from 'vitest';
import type { Instance } from '../../model/service.ts';
import type { Sink } from './sink.ts';
import { copyOf, native, ok, refOf, setUp, signal } from './writer.fixture.ts';

/** A registry without leases that has these copies, each with a lease of 20 s. */
function withCopies(ids: readonly string[], changes: Partial<Sink<Instance>> = {}) {
  const owner = { isUs: true, asked: 0, meanwhile: (): unknown => undefined };
  const world = setUp({
    leases: {
      async isOwner() {
        owner.asked += 1;
        await owner.meanwhile();
        return ok(owner.isUs);
      },
      covers: ({ instanceId }) => instanceId !== 'of another site',
    },
    ...changes,
  });
  for (const id of ids) world.instances.set(id, copyOf({ id }));
  return {
    ...world,
    owner,
    renew: (id: string) => world.calls.renew([refOf(id)], signal),
    removed: () => ids.filter((id) => !world.instances.has(id)),
  };
}

describe('emulated leases', () => {
  it('end for copies that nobody renews, and for no others', async () => {
    const { clock, removed, renew, put } = withCopies(['kept', 'left']);
    await put(copyOf({ id: 'left' }));
    for (let step = 1; step <= 15; step += 1) {
      await renew('kept');
      await clock.advanceAsync(2_000);
      if (step === 9) expect(removed()).toEqual([]);
    }
    expect(removed()).toEqual(['left']);
  });

  it('end on time among many copies, without a scan at every tick', async () => {
    const ids = Array.from({ length: 30_000 }, (_none, at) => `copy-${at}`);
    const { clock, instances, removed, renew } = withCopies(ids);
    const scans = vi.spyOn(instances, 'keys');
    await renew('copy-0');
    await clock.advanceAsync(20_000);
    expect(scans).toHaveBeenCalledTimes(2);
    expect(removed()).toEqual([]);
    await clock.advanceAsync(2_000);
    expect(removed()).toEqual(['copy-0']);
  });

  it('do not run before this process has written or renewed', async () => {
    const { clock, removed } = withCopies(['a']);
    await clock.advanceAsync(3_600_000);
    expect(removed()).toEqual([]);
  });

  it('begin with the first renewal for the copies that were found', async () => {
    const { clock, removed, renew } = withCopies(['renewed', 'found']);
    await clock.advanceAsync(600_000);
    await renew('renewed');
    await clock.advanceAsync(18_000);
    await renew('renewed');
    expect(removed()).toEqual([]);
    await clock.advanceAsync(8_000);
    expect(removed()).toEqual(['found']);
  });

  it('pause while the registry does not answer', async () => {
    const { clock, state, removed, renew } = withCopies(['a']);
    await renew('a');
    await clock.advanceAsync(10_000);
    state.answering = false;
    await clock.advanceAsync(600_000);
    state.answering = true;
    await clock.advanceAsync(4_000);
    expect(removed()).toEqual([]);
    await clock.advanceAsync(20_000);
    expect(removed()).toEqual(['a']);
  });

  it('belong to the process that wrote last', async () => {
    const { clock, owner, removed, renew } = withCopies(['a']);
    await renew('a');
    owner.isUs = false;
    await clock.advanceAsync(600_000);
    expect(removed()).toEqual([]);
    owner.isUs = true;
    await renew('a');
    await clock.advanceAsync(30_000);
    expect(removed()).toEqual(['a']);
  });

  it('spare a copy that is renewed during the sweep', async () => {
    const { clock, owner, removed, renew } = withCopies(['a', 'b']);
    await renew('a');
    await renew('b');
    owner.meanwhile = () => renew('a');
    await clock.advanceAsync(30_000);
    expect(removed()).toEqual(['b']);
  });

  it("spare another site's copy, and a native that has taken the id of a copy", async () => {
    const { clock, instances, removed, renew } = withCopies(['a', 'of another site']);
    await renew('a');
    instances.set('a', { ...native, instanceId: 'a' });
    await clock.advanceAsync(120_000);
    expect(removed()).toEqual([]);
  });

  it("cost no request for another site's copy that the sink knows", async () => {
    const id = 'of another site';
    const { clock, owner, renew } = withCopies([id], { peek: () => [copyOf({ id })] });
    await renew(id);
    await clock.advanceAsync(120_000);
    expect(owner.asked).toBe(0);
  });
});

describe('a former leader', () => {
  it('removes nothing, even before its successor has marked the copies as its own', async () => {
    const { clock, term, removed, renew } = withCopies(['a']);
    await renew('a');
    term.leads = false;
    await clock.advanceAsync(120_000);
    expect(removed()).toEqual([]);
  });

  it('gives every copy a whole lease in its next term', async () => {
    const { clock, term, removed, renew } = withCopies(['a']);
    await renew('a');
    await clock.advanceAsync(18_000);
    term.epoch = 3;
    await clock.advanceAsync(18_000);
    expect(removed()).toEqual([]);
    await clock.advanceAsync(10_000);
    expect(removed()).toEqual(['a']);
  });
});
