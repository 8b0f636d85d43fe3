// `syncer move finish` and `syncer move cancel`.

import { endMove } from '../../../proto/actions/end-move.ts';
import { isErrorCode, SyncerError } from '../../../proto/errors.ts';
import type { MoveStep } from '../../../proto/gen/syncer/control/v1/move.ts';
import { actionCommand } from '../actions/action-command.ts';
import { atOneSite } from '../actions/run-action.ts';
import { listOption } from '../command.ts';
import { planJson, printPlan } from './plan-view.ts';

export const runEnd = (end: 'finish' | 'cancel') =>
  atOneSite((session, _args, options) =>
    actionCommand({
      action: endMove({
        end,
        except: listOption(options, 'except'),
        force: options.force === true,
      }),
      planJson: ({ steps }) => ({ done: false, steps: planJson(session, steps) }),
      resultJson: ({ isOver, finished }, { steps }) => ({
        done: isOver,
        steps: planJson(session, steps),
        finished,
      }),
      printPlan: ({ steps }) => printPlan(session, steps),
      refuse({ steps, refusal }) {
        if (!session.json) printPlan(session, steps);
        throw errorOf(refusal);
      },
    }),
  );

function errorOf({ code = '', texts, numbers }: Partial<MoveStep> = {}): SyncerError {
  if (isErrorCode(code)) return new SyncerError(code, { ...texts, ...numbers });
  // A newer daemon may know more reasons.
  return new SyncerError('request.missing-argument', {
    argument: '--force',
    command: 'syncer move',
  });
}
