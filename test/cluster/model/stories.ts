// Plays random stories of a site of three.

import fc from 'fast-check';
import { randomCommands } from './commands.ts';
import { Site } from './site.ts';

/** Rejects with the violations of a story that has some. `ended` receives the site of each other story. */
export function playStories(
  parameters: Pick<fc.Parameters, 'numRuns' | 'seed' | 'endOnFailure'>,
  ended?: (site: Site) => void,
): Promise<void> {
  return fc.assert(
    fc.asyncProperty(fc.integer(), randomCommands(40), async (seed, commands) => {
      const site = await Site.begin(seed);
      await fc.asyncModelRun(() => ({ model: {}, real: site }), commands);
      await site.heal();
      const wrong = await site.settled();
      if (wrong.length > 0) throw new Error(wrong.join('\n'));
      ended?.(site);
    }),
    parameters,
  );
}
