import { expect, it } from 'vitest';
import { sleep } from '../../support/clock.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { Prober } from './prober.ts';

/** A prober whose connections take 100 ms, and which may not probe 10.0.0.9. */
function setUp() {
  const clock = new VirtualClock();
  const probed: string[] = [];
  const prober = new Prober(clock, {
    async connect({ host }) {
      probed.push(host);
      await sleep(clock, 100);
      return 'open';
    },
    mayProbe: (_, host) => host !== '10.0.0.9',
  });
  return { clock, prober, probed, targets: prober.chooseTargets('b', ['rest://10.0.0.1:80']) };
}

it('gives no target for a host name, a loopback address, or a host that the policy excludes', () => {
  const endpoints = ['orders.example', '127.0.0.1', '10.0.0.9', '10.0.0.1'].map(
    (host) => `rest://${host}:80`,
  );
  expect(setUp().prober.chooseTargets('b', endpoints)).toMatchObject([{ host: '10.0.0.1' }]);
});

it('runs one round at a time in each lane, and reuses no result of another round', async () => {
  const { clock, prober, probed, targets } = setUp();
  const [one, other] = [prober.lane(() => undefined), prober.lane(() => undefined)];
  const rounds = [one, one, other].map((lane) => lane.run((round) => round.untilOpen(targets)));
  await clock.advanceAsync(100);
  expect((await Promise.all(rounds)).map((last) => last?.result)).toEqual([
    'open',
    undefined,
    'open',
  ]);
  expect(probed).toHaveLength(2);
});

it('drops the result of a running round and wakes nobody after a stop', async () => {
  const { clock, prober, targets } = setUp();
  let wakes = 0;
  const lane = prober.lane(() => (wakes += 1));
  lane.wakeAfter(50);
  const running = lane.run((round) => round.untilOpen(targets));
  prober.stop();
  lane.wakeAfter(50);
  await clock.advanceAsync(1_000);
  expect([await running, wakes, lane.isIdle]).toEqual([undefined, 0, false]);
});
