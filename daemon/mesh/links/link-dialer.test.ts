import { expect, it } from 'vitest';
import { sleep } from '../../support/clock.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { LinkDialer, type WantedTarget } from './link-dialer.ts';

/** `silent` never answers, `refusing` refuses at once, and any other site answers after 100 ms with all routes. */
function dial(sites: readonly string[], resumed = '') {
  const clock = new VirtualClock();
  const startMs = clock.monotonicMs();
  const log: string[] = [];
  let targets: WantedTarget[] = sites.map((site) => ({
    site,
    address: 'a:1',
    resumes: site === resumed,
  }));
  const dialer = new LinkDialer({
    targets: () => targets,
    async connect({ site }, signal) {
      log.push(`${site} at ${clock.monotonicMs() - startMs}`);
      if (site === 'refusing') throw new Error('refused');
      signal.addEventListener('abort', () => log.push(`${site} aborted`));
      await sleep(clock, site === 'silent' ? 10_000 : 100, signal);
      targets = [];
    },
    maxWaitMs: () => 1_000,
    onFailure: () => undefined,
    clock,
    random: { next: () => 0.5 },
  });
  dialer.check();
  return { clock, log, dialer };
}

it('dials nobody else if the first member answers', async () => {
  const { clock, log } = dial(['first', 'second']);
  await clock.advanceAsync(5_000);
  expect({ log, timers: clock.pending }).toEqual({ log: ['first at 0'], timers: 0 });
});

it('does not wait for a silent member', async () => {
  const { clock, log } = dial(['silent', 'second', 'third']);
  await clock.advanceAsync(5_000);
  expect(log).toEqual(['silent at 0', 'second at 500', 'silent aborted']);
});

it('gives a suspended link more time', async () => {
  const { clock, log } = dial(['silent', 'second'], 'silent');
  await clock.advanceAsync(5_000);
  expect(log).toContain('second at 1500');
});

it('tries again with a back-off, and keeps the reason', async () => {
  const { clock, log, dialer } = dial(['refusing']);
  await Promise.resolve();
  await clock.advanceAsync(3_500);
  expect(log).toEqual([0, 200, 600, 1_400, 2_400, 3_400].map((ms) => `refusing at ${ms}`));
  expect(dialer.failures).toMatchObject([{ site: 'refusing', reason: 'refused' }]);
});
