import { expect, it } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { ModelEtcd } from '../../support/etcd/model.fixture.ts';
import type { Liveness } from './tcp-probe.ts';
import { createConfirmation, type LivenessVerdict } from './confirmation.ts';

/**
 * Lets replicas suspect the leader `one`, and returns their verdicts and how long each took. The
 * leader renews its lease if `isHeard`.
 */
async function suspect(
  found: Readonly<Record<string, Liveness>>,
  isHeard: boolean,
  isEtcdAway = false,
) {
  const clock = new VirtualClock();
  const memory = new ModelEtcd(clock);
  const etcd = memory.directClient();
  const granting = etcd.grant(6);
  await clock.advanceAsync(10);
  const lease = await granting;
  memory.hasQuorum = !isEtcdAway;
  if (isHeard) {
    const renew = (): void => {
      void etcd.keepAlive(lease);
      clock.after(250, renew);
    };
    renew();
  }
  const since = clock.monotonicMs();
  const verdicts: Record<string, LivenessVerdict> = {};
  const ended: Record<string, number> = {};
  for (const [node, liveness] of Object.entries(found)) {
    const ask = createConfirmation({
      etcd,
      node,
      clock,
      probe: () => Promise.resolve(liveness),
      isSilent: () => liveness === 'silent',
      leader: () => ({ node: 'one', epoch: 1, lease, createdRevision: 2 }),
      revisionBefore: () => 1,
      replicas: () => ['one', ...Object.keys(found)],
    });
    void ask('one').then((verdict) => {
      verdicts[node] = verdict;
      ended[node] = clock.monotonicMs() - since;
    });
  }
  await clock.runUntil(() => Object.keys(verdicts).length === Object.keys(found).length, 10_000);
  return { verdicts, ended };
}

it('finds a leader dead at once if two replicas are refused', async () => {
  const { verdicts, ended } = await suspect({ two: 'dead', three: 'dead' }, false);
  expect(verdicts).toEqual({ two: 'dead', three: 'dead' });
  expect(Math.max(...Object.values(ended))).toBeLessThan(100);
});

it('believes a refusal of a single replica only if etcd does not hear the leader either', async () => {
  const apart = await suspect({ two: 'dead', three: 'answers' }, true);
  expect(apart.verdicts).toEqual({ two: 'answers', three: 'answers' });
  const alone = await suspect({ two: 'dead' }, false);
  expect(alone.verdicts).toEqual({ two: 'silent' });
  expect(alone.ended.two).toBeGreaterThanOrEqual(900);
});

it('finds a leader silent if etcd has not heard it for a second', async () => {
  expect((await suspect({ two: 'silent' }, false)).verdicts).toEqual({ two: 'silent' });
  expect((await suspect({ two: 'silent' }, true)).verdicts).toEqual({ two: 'answers' });
});

it('does not call a leader silent if etcd does not answer', async () => {
  expect((await suspect({ two: 'silent' }, false, true)).verdicts).toEqual({ two: 'unconfirmed' });
  const refused = await suspect({ two: 'dead', three: 'dead' }, false, true);
  expect(refused.verdicts).toEqual({ two: 'unconfirmed', three: 'unconfirmed' });
});

it('leaves silent leaders to their lease after two in quick succession, until a calm minute', async () => {
  const clock = new VirtualClock();
  let epoch = 0;
  let liveness: Liveness = 'silent';
  const ask = createConfirmation({
    etcd: { ...new ModelEtcd(clock).directClient(), unheardMs: () => Promise.resolve(2_000) },
    node: 'two',
    clock,
    probe: () => Promise.resolve(liveness),
    isSilent: () => false,
    leader: () => ({ node: 'one', epoch, lease: String(epoch) }),
    revisionBefore: () => 1,
    replicas: () => ['one', 'two'],
  });
  const verdictOn = (term: number, afterMs: number): Promise<LivenessVerdict> => {
    clock.advance(afterMs);
    epoch = term;
    return ask('one');
  };
  // Other terms, or much time, lie between these.
  expect(await verdictOn(1, 0)).toBe('silent');
  expect(await verdictOn(4, 5_000)).toBe('silent');
  expect(await verdictOn(5, 60_000)).toBe('silent');
  // This replica has led in between. A verdict is repeated if the eviction fails.
  expect(await verdictOn(7, 5_000)).toBe('silent');
  expect(await verdictOn(7, 500)).toBe('silent');

  expect(await verdictOn(8, 5_000)).toBe('answers');
  expect(await verdictOn(8, 50_000)).toBe('answers');
  expect(await verdictOn(8, 50_000)).toBe('answers');
  liveness = 'dead';
  expect(await verdictOn(8, 0)).toBe('silent');
  liveness = 'silent';
  expect(await verdictOn(8, 60_000)).toBe('silent');
});
