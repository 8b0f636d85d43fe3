// Random stories of faults on a virtual clock. Each must keep the invariants in README.md, and the
// registries must be in sync after the faults.

import { describe, expect, it } from 'vitest';
import { shrink, storyText, generateStory, type Step, type Story } from './story.ts';
import { World } from './world.ts';

const seeds = Number(process.env.TEST_SEEDS);
/** `TEST_SEED` replays one story. */
const only = process.env.TEST_SEED;

async function violationsOf(story: Story): Promise<readonly string[]> {
  return (await new World(story).live()).violations;
}

describe('simulation', () => {
  it(
    `keeps the invariants in ${only ?? seeds} stories`,
    async () => {
      const first = only === undefined ? 1 : Number(only);
      const last = only === undefined ? seeds : first;
      for (let seed = first; seed <= last; seed++) {
        const story = generateStory(seed);
        const violations = await violationsOf(story);
        if (violations.length === 0) continue;
        const shortest = await shrink(
          story,
          async (candidate) => (await violationsOf(candidate)).length > 0,
        );
        const found = await violationsOf(shortest);
        expect.fail(
          `${storyText(shortest)}\n${found.slice(0, 10).join('\n')}\n` +
            `(the whole story of this seed has ${story.steps.length} steps)`,
        );
      }
    },
    600_000 + 3000 * seeds,
  );

  it.each<[string, number, Step[]]>([
    [
      'a syncer restarts again while it waits after a reboot',
      600,
      [
        { atMs: 30_600, site: 0, kind: 'reboot', forMs: 500 },
        { atMs: 32_200, site: 0, kind: 'daemon-kill', forMs: 500, wipe: false },
      ],
    ],
    [
      'a replaced process does not hear a site that is back',
      75,
      [
        { atMs: 13_700, site: 0, kind: 'reboot', forMs: 85_000 },
        { atMs: 90_000, site: 2, kind: 'daemon-replace', app: 334 },
      ],
    ],
  ])('keeps the invariants if %s', async (_name, graceSeconds, steps) => {
    const story = { seed: 910_097, sites: 3, apps: 1, graceSeconds, guarded: false, steps };
    expect(await violationsOf(story)).toEqual([]);
  });

  it('keeps the invariants if a confirmation read is the first to reach a restarted registry', async () => {
    const steps: Step[] = [
      { atMs: 3403, site: 0, kind: 'daemon-replace', app: 432 },
      { atMs: 3896, site: 0, kind: 'registry-manner', manner: 'incomplete', forMs: 85000 },
      { atMs: 8593, site: 0, kind: 'registry-restart', keepsData: false },
    ];
    const story = { seed: 920_251, sites: 2, apps: 1, graceSeconds: 600, guarded: false, steps };
    expect(await violationsOf(story)).toEqual([]);
  });

  it('keeps the invariants if a write finds a native service gone while its applications restart', async () => {
    const steps: Step[] = [
      { atMs: 53204, site: 2, kind: 'daemon-replace', app: 342 },
      { atMs: 53904, site: 2, kind: 'mass-restart' },
      { atMs: 55113, site: 2, kind: 'registry-restart', keepsData: false },
    ];
    const story = { seed: 920_365, sites: 3, apps: 3, graceSeconds: 600, guarded: false, steps };
    expect(await violationsOf(story)).toEqual([]);
  });

  it('replays a story exactly', async () => {
    const first = await new World(generateStory(7)).live();
    const second = await new World(generateStory(7)).live();
    expect(second).toEqual(first);
  });
});
