// `syncer stop-waiting`: ends the wait for applications after the registry has lost instances.

import type { CommandSpec } from '../command.ts';
import { printMissing, fetchReview } from '../held-review.ts';

export const stopWaitingCommand: CommandSpec = {
  name: 'stop-waiting',
  about: 'cli.about.stop-waiting',
  examples: ['syncer stop-waiting'],
  async run(session) {
    const client = await session.connect();
    const review = session.json ? undefined : await fetchReview(session, { cluster: '', limit: 1 });
    if (review !== undefined) printMissing(session, review);
    const { ended } = await client.call('stopWaiting', {});
    if (session.json) session.printJson({ ended });
    else session.paragraph(session.t(ended ? 'cli.say.wait-ended' : 'cli.say.no-wait'));
  },
};
