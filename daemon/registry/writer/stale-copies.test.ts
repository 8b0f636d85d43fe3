import { describe, expect, it } from 'vitest';
import type { Instance } from '../../model/service.ts';
import { badAnswer } from '../result.ts';
import { stampOf } from './ownership.ts';
import { copyOf, ok, refOf, setUp } from './writer.fixture.ts';

describe('with a probe of the other servers', () => {
  function withOtherServer(listed?: ReadonlySet<string>) {
    const other = {
      answers: true,
      has: new Map<string, Instance>(),
      asked: [] as string[],
      /** For each offer to list: how many single requests that would save. */
      offers: [] as number[],
      stall: Promise.resolve(),
    };
    const world = setUp({
      replicas: {
        delete: ({ instanceId }) => ok(other.has.delete(instanceId)),
        ...(listed && { keyOf: ({ instanceId }) => instanceId }),
        probe: {
          others: () => ['other'],
          list(_server, gets) {
            other.offers.push(gets);
            return Promise.resolve(listed);
          },
          async get({ instanceId }) {
            other.asked.push(instanceId);
            await other.stall;
            return other.answers
              ? ok(other.has.get(instanceId))
              : { ok: false, error: badAnswer('away') };
          },
          ping: () => Promise.resolve(other.answers),
        },
      },
    });
    return {
      ...world,
      other,
      async removeAll(...ids: string[]) {
        for (const id of ids) {
          world.instances.set(id, copyOf({ id }));
          await world.remove(id);
        }
      },
      receive: (id: string, epoch = 1) => other.has.set(id, copyOf({ id, epoch })),
      left: () => [...other.has.keys()],
      renewals: () => world.requests.filter((request) => request.startsWith('renew')),
    };
  }

  it('asks a server that was always available only a few times for each copy', async () => {
    const { clock, other, removeAll } = withOtherServer();
    await clock.advanceAsync(70_000);
    await removeAll('a', 'b');
    await clock.advanceAsync(120_000);
    expect(other.asked).toEqual(['a', 'b', 'a', 'b', 'a', 'b', 'a', 'b']);
  });

  it.each([900, 1_500])(
    'soon deletes a copy that a server got %i ms after its removal',
    async (afterMs) => {
      const { clock, removeAll, receive, left } = withOtherServer();
      await clock.advanceAsync(71_000);
      await removeAll('a');
      await clock.advanceAsync(afterMs);
      receive('a');
      await clock.advanceAsync(1_500);
      expect(left()).toEqual([]);
    },
  );

  it('asks only about the last removal of a copy that restarts in a loop', async () => {
    const { clock, other, put, remove } = withOtherServer();
    await clock.advanceAsync(71_000);
    for (let restart = 0; restart < 5; restart += 1) {
      await put(copyOf());
      await remove();
    }
    await clock.advanceAsync(1_000);
    expect(other.asked).toEqual(['i']);
  });

  it('piles up no requests at a slow server, and then asks once for each copy', async () => {
    const { clock, other, removeAll, receive, left } = withOtherServer();
    await clock.advanceAsync(71_000);
    const stall = Promise.withResolvers<undefined>();
    other.stall = stall.promise;
    await removeAll(...Array.from({ length: 50 }, (_, id) => `${id}`));
    receive('49');
    await clock.advanceAsync(10_000);
    expect(other.asked.splice(0)).toEqual(['0']);
    stall.resolve(undefined);
    await clock.advanceAsync(1);
    expect([other.asked.length, left()]).toEqual([50, []]);
  });

  it('checks once a second under churn, so that one list can answer for many copies', async () => {
    const { clock, other, removeAll } = withOtherServer(new Set());
    await clock.advanceAsync(71_000);
    other.offers.length = 0;
    for (let id = 0; id < 100; id += 1) {
      await removeAll(`${id}`);
      await clock.advanceAsync(20);
    }
    expect(other.offers).toEqual([1, 49]);
    expect(other.asked).toEqual([]);
  });

  it('deletes a copy whose registration reached a server long after its removal', async () => {
    const { clock, removeAll, receive, left } = withOtherServer();
    await clock.advanceAsync(70_000);
    await removeAll('a', 'b', 'c');
    await clock.advanceAsync(20_000);
    receive('b');
    await clock.advanceAsync(20_000);
    expect(left()).toEqual([]);
  });

  it('renews a copy that was written right after its removal, so that each server gets it', async () => {
    const { clock, removeAll, put, renewals } = withOtherServer();
    await removeAll('a');
    await put(copyOf({ id: 'a' }));
    await put(copyOf({ id: 'b' }));
    await clock.advanceAsync(1_000);
    expect(renewals()).toEqual(['renew a']);
    await clock.advanceAsync(60_000);
    expect(renewals()).toEqual(['renew a', 'renew a', 'renew a']);
  });

  it('deletes what a new server fetched from its peers after it had begun to answer', async () => {
    const { clock, other, removeAll, receive, left } = withOtherServer();
    await clock.advanceAsync(70_000);
    other.answers = false;
    await clock.advanceAsync(10_000);
    other.answers = true;
    await removeAll('a', 'b', 'c');
    await clock.advanceAsync(20_000);
    receive('b');
    await clock.advanceAsync(10_000);
    expect(left()).toEqual([]);
  });

  it('deletes what a server still has after an outage, but only copies of the same site', async () => {
    const { clock, other, removeAll, remove, put, receive, left } = withOtherServer();
    other.answers = false;
    await removeAll('a', 'b', 'c', 'again');
    await remove('of another', 'north');
    await clock.advanceAsync(60_000);
    await put(copyOf({ id: 'again' }));
    for (const id of ['a', 'b', 'of another', 'again']) receive(id);
    other.answers = true;
    await clock.advanceAsync(20_000);
    expect(left()).toEqual(['of another', 'again']);
    await clock.advanceAsync(45_000);
    other.asked.length = 0;
    await clock.advanceAsync(15_000);
    expect(other.asked).toEqual([]);
  });

  it('asks a server that is behind only for what it lists, but in the end for each copy', async () => {
    const listed = new Set<string>();
    const { clock, other, removeAll, receive, left } = withOtherServer(listed);
    await removeAll('gone', 'listed', 'unlisted');
    await clock.advanceAsync(11_000);
    other.asked.length = 0;
    receive('listed');
    receive('unlisted');
    listed.add('listed');
    await clock.advanceAsync(5_000);
    expect(other.asked).toEqual(['listed']);
    expect(left()).toEqual(['unlisted']);
    await clock.advanceAsync(65_000);
    expect(left()).toEqual([]);
  });

  it('leaves a copy that a later leader has written again', async () => {
    const { clock, removeAll, receive, left } = withOtherServer();
    await removeAll('a');
    receive('a', 2);
    await clock.advanceAsync(120_000);
    expect(left()).toEqual(['a']);
  });

  it('neither deletes nor renews while this replica does not lead', async () => {
    const { clock, term, removeAll, put, receive, left, renewals } = withOtherServer();
    await removeAll('a', 'b');
    await put(copyOf({ id: 'b' }));
    receive('a');
    term.leads = false;
    await clock.advanceAsync(60_000);
    expect([left(), renewals()]).toEqual([['a'], []]);
    term.leads = true;
    await clock.advanceAsync(10_000);
    expect(left()).toEqual([]);
  });
});

describe('with a source that reads all servers', () => {
  async function afterRemoval() {
    const deleted: Instance[] = [];
    const world = setUp({
      replicas: {
        delete: (raw) => ok(deleted.push(raw)),
        isCurrent: ({ hostName }) => hostName === 'new address',
        maxAgeMs: 30_000,
      },
    });
    await world.put(copyOf());
    await world.remove();
    const found = (raw: Instance) => world.writer.foundElsewhere(refOf(raw.instanceId), raw);
    return { ...world, deleted, found };
  }

  it('deletes a removed copy once the removal should have reached every server', async () => {
    const { clock, deleted, found } = await afterRemoval();
    expect([await found(copyOf()), deleted]).toEqual([false, []]);
    await clock.advanceAsync(5_000);
    expect([await found(copyOf()), deleted]).toEqual([true, [copyOf()]]);
  });

  it.each([
    ['that we never removed', copyOf({ id: 'j' }), 5_000],
    ['of a later leader', copyOf({ epoch: 2 }), 5_000],
    ['of another site', copyOf({ origin: 'west/i' }), 5_000],
    ['that we have written since', { ...copyOf(), hostName: 'new address' }, 5_000],
    ['after the time in which servers drop it', copyOf(), 30_000],
  ])('leaves a copy %s', async (_what, raw, afterMs) => {
    const { clock, deleted, found } = await afterRemoval();
    await clock.advanceAsync(afterMs);
    expect([await found(raw), deleted]).toEqual([true, []]);
  });

  it('deletes the old registration of a copy that has moved, but only while it leads', async () => {
    const { writer, clock, term, put, deleted, found } = await afterRemoval();
    const old = copyOf({ id: 'j' });
    writer.moved(refOf('j'), stampOf(old));
    await put({ ...old, hostName: 'new address' });
    await clock.advanceAsync(5_000);
    term.leads = false;
    await found(old);
    expect(deleted).toEqual([]);
    term.leads = true;
    await found(old);
    expect(deleted).toEqual([old]);
  });
});
