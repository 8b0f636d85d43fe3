import { expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../support/logger.ts';
import { seededRandom } from '../../support/random.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { Dialer } from './dialer.ts';

/** Returns a dialer whose attempts have failed for a minute, and the times of those that follow. */
async function failing() {
  const clock = new VirtualClock();
  const attempts: number[] = [];
  const dialer = new Dialer({
    addresses: ['there:1'],
    clock,
    random: seededRandom(1),
    logger: silentLogger,
    attempt() {
      attempts.push(clock.monotonicMs());
      return Promise.resolve({ code: 'lost', reason: 'refused' });
    },
  });
  dialer.start();
  onTestFinished(() => dialer.stop());
  await clock.advanceAsync(60_000);
  attempts.length = 0;
  return { clock, dialer, attempts };
}

it('tries a dead peer about every ten seconds', async () => {
  const { clock, attempts } = await failing();
  await clock.advanceAsync(100_000);
  expect(attempts.length).toBeGreaterThanOrEqual(8);
  expect(attempts.length).toBeLessThanOrEqual(13);
});

it('tries at once when the peer shows that it runs, and then with short pauses again', async () => {
  const { clock, dialer, attempts } = await failing();
  const nowMs = clock.monotonicMs();
  dialer.retryNow();
  await clock.advanceAsync(130);
  expect(attempts).toEqual([nowMs, expect.any(Number)]);
});

it('keeps pausing if the peer calls all the time', async () => {
  const { clock, dialer, attempts } = await failing();
  for (let call = 0; call < 400; call += 1) {
    dialer.retryNow();
    await clock.advanceAsync(10);
  }
  // After 0, 0.1, 0.3, 0.7, 1.5 and 3.1 s.
  expect(attempts).toHaveLength(6);
});
