import { expect, it, onTestFinished } from 'vitest';
import { sleep } from '../../../support/clock.ts';
import { silentLogger } from '../../../support/logger.ts';
import { seededRandom } from '../../../support/random.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { createGlances } from './glances.ts';

const location = { project: 'default', group: 'DEFAULT_GROUP', name: 'orders' };

it.each(['pushed', 'only counted'])(
  'reads a change that is %s within a second, although the last answer was slow',
  async (how) => {
    const clock = new VirtualClock();
    let answerMs = 0;
    let text = '1';
    let seen = 0;
    const glances = createGlances({
      servers: {
        async counts() {
          const value = [{ location, text }];
          await sleep(clock, answerMs);
          return { ok: true, value };
        },
        service: () => Promise.resolve({ ok: true, value: [] }),
      },
      settings: { projects: ['default'] },
      clock,
      random: seededRandom(1),
      logger: silentLogger,
      enough: () => true,
      alone: (work) => work(),
      seen: async () => void (seen += 1),
      looked: () => undefined,
      readAll: () => undefined,
    });
    onTestFinished(() => glances.stop());
    answerMs = 2_900;
    glances.start();
    await clock.advanceAsync(500);
    answerMs = 0;
    await clock.advanceAsync(2_450);
    if (how === 'pushed') glances.changed(location);
    else text = '2';
    await clock.advanceAsync(1_000);
    expect(seen).toBe(1);
  },
);
