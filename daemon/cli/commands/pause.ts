// `syncer pause` and `syncer resume`: stop and resume writing, for one cluster or all.

import { pause, resume } from '../../../proto/actions/pause.ts';
import type { PauseDirection } from '../../../proto/control/pause-choices.ts';
import type { PauseResponse } from '../../../proto/gen/syncer/control/v1/control.ts';
import { actionCommand } from '../actions/action-command.ts';
import { atAnySites } from '../actions/run-action.ts';
import { textOption, planOptions, type CommandSpec } from '../command.ts';
import { durationOption } from '../duration.ts';

export const pauseCommand: CommandSpec = {
  name: 'pause',
  arguments: '[site]',
  about: 'cli.about.pause',
  examples: [
    'syncer pause',
    'syncer pause shanghai --for 2h',
    'syncer pause --direction both --for 30m',
  ],
  options: [
    { flags: '--for <duration>', about: 'cli.option.pause-for' },
    { flags: '--direction <direction>', about: 'cli.option.pause-direction' },
    ...planOptions,
  ],
  exits: ['notFound'],
  ...atAnySites((_session, [subject], options) => {
    const forMs = durationOption(options, 'for');
    // The daemon checks it.
    const direction = textOption(options, 'direction') as PauseDirection | undefined;
    return actionCommand({
      action: pause({ name: subject ?? '', direction, untilMs: forMs && Date.now() + forMs }),
      subject,
      planJson: () => ({ action: 'pause', subject }),
      resultJson: asJson,
    });
  }),
};

export const resumeCommand: CommandSpec = {
  name: 'resume',
  arguments: '[site]',
  about: 'cli.about.resume',
  examples: ['syncer resume', 'syncer resume shanghai'],
  options: planOptions,
  exits: ['notFound'],
  ...atAnySites((_session, [subject]) =>
    actionCommand({
      action: resume(subject ?? ''),
      subject,
      planJson: () => ({ action: 'resume', subject }),
      resultJson: asJson,
    }),
  ),
};

function asJson(state: PauseResponse & { untilMs?: number | undefined }) {
  const { pausedAll, pausedClusters, exportPaused, untilMs } = state;
  return { pausedAll, pausedClusters, ...(exportPaused === true && { exportPaused }), untilMs };
}
