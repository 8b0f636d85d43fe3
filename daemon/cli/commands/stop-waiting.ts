// `syncer stop-waiting`: ends the wait for applications after the registry has lost instances.

import { stopWaiting } from '../../../proto/actions/stop-waiting.ts';
import { actionCommand } from '../actions/action-command.ts';
import { atAnySites } from '../actions/run-action.ts';
import { planOptions, type CommandSpec } from '../command.ts';
import { printMissing } from '../held-review.ts';

export const stopWaitingCommand: CommandSpec = {
  name: 'stop-waiting',
  about: 'cli.about.stop-waiting',
  examples: ['syncer stop-waiting'],
  options: planOptions,
  ...atAnySites((session) =>
    actionCommand({
      action: { ...stopWaiting(), ...(session.json && { unplanned: {} }) },
      planJson: () => ({ ended: false }),
      resultJson: ({ ended }) => ({ ended }),
      printPlan: (plan) => printMissing(session, plan),
    }),
  ),
};
