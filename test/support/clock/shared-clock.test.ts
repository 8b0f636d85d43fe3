import { expect, it, onTestFinished } from 'vitest';
import { startApplications } from '../application.ts';
import { readHistory } from '../checker/history.ts';
import { poll } from '../poll.ts';
import { startRegistry } from '../registry.ts';
import { startSharedClock } from './shared-clock.ts';

async function startLab() {
  const clock = await startSharedClock();
  onTestFinished(() => clock.close());
  const lab = await startRegistry('lab', { clock });
  onTestFinished(() => lab.close());
  /** Reading two clocks takes time, so this is a little less than what was skipped. */
  const skippedMs = (): number => clock.monotonicMs() - performance.now();
  return { clock, lab, skippedMs };
}

it('lets the time of another process pass', async () => {
  const { clock, lab } = await startLab();
  const applications = startApplications(lab.url);
  applications.stop();
  const healthCheck = { mode: 'push', interval: 5, times: 1 };
  await applications.instance(await applications.service({ serviceName: 'a' }), { healthCheck });
  await clock.pass(10_000);
  const ended = await poll(
    async () => (await readHistory(lab.url)).find(({ cause }) => cause === 'lease-ended'),
    60_000,
  );
  expect(ended.atMs).toBeGreaterThan(Date.now());
});

it(
  'skips nothing while a process stalls, unless the test froze it',
  { tags: 'posix' },
  async () => {
    const { clock, lab, skippedMs } = await startLab();
    process.kill(lab.pid, 'SIGSTOP');
    await clock.pass(1_000);
    // At most one step before its connection was accepted, and one that it does not answer.
    expect(skippedMs()).toBeLessThanOrEqual(100);
    await lab.freeze(5_000);
    expect(skippedMs()).toBeGreaterThan(100);
  },
);
