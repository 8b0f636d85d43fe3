// Finishes a move to another registry, or cancels it.

import type { FinishMoveResponse, MoveStep } from '../gen/syncer/control/v1/move.ts';
import { obstacleText } from '../text/move-text.ts';
import type { MessageKey, Translate } from '../text/translate.ts';
import { codeOf, defineAction, type Site } from './action.ts';
import { waitForDaemon } from './wait.ts';

/** The daemon saves its history, and restarts as the new site. */
const timeoutMs = 300_000;

interface Ending {
  readonly end: 'finish' | 'cancel';
  readonly except: string[];
  /** `if-shown`: goes ahead despite a refusal that the plan has shown, but not despite a later one. */
  readonly force: boolean | 'if-shown';
}

export function textOfStep({ code, texts, numbers }: MoveStep, t: Translate): string {
  return t(`move.plan.${code}` as MessageKey, { ...texts, ...numbers });
}

export function endMove({ end, except, force }: Ending) {
  const ask = ({ daemon }: Site, how: { dryRun: boolean; force: boolean }) =>
    end === 'finish' ? daemon.finishMove({ ...how, except }) : daemon.cancelMove(how);
  return defineAction({
    method: end === 'finish' ? 'finishMove' : 'cancelMove',
    asks: true,
    heading: (t) => ({
      title: t('ui.move.plan'),
      verb: t(`ui.move.${end}.do`),
      isDangerous: true,
    }),
    plan: (site: Site): Promise<Partial<FinishMoveResponse> & Pick<FinishMoveResponse, 'steps'>> =>
      ask(site, { dryRun: true, force: force === true }),
    describe({ steps, refusal, report }, t) {
      const lines = steps.map((step) => textOfStep(step, t));
      if (refusal === undefined) return { lines };
      const { code, texts, numbers } = refusal;
      const warnings = [
        t(`errors.${code}.text` as MessageKey, { ...texts, ...numbers }),
        ...(report?.obstacles.map((obstacle) => obstacleText(obstacle, report, t)) ?? []),
      ];
      return force === false ? { lines, kind: 'refused' } : { lines, warnings, kind: 'risky' };
    },
    async apply(site, { refusal }) {
      const before = await site.daemon.moves({});
      const isForced = force === 'if-shown' ? refusal !== undefined : force;
      await ask(site, { dryRun: false, force: isForced }).catch((error: unknown) => {
        // The daemon may restart before its answer is out.
        if (!/^(?:unreachable|control\.not-running|manage\.interrupted)$/.test(codeOf(error) ?? ''))
          throw error;
      });
      const ifOver = async () => {
        const { finished, secondDaemon } = await site.daemon.moves({});
        if (end === 'cancel')
          return secondDaemon === undefined ? { finished: undefined } : undefined;
        return finished?.finishedMs === before.finished?.finishedMs ? undefined : { finished };
      };
      const over = await waitForDaemon(site, ifOver, timeoutMs);
      return { isOver: over !== undefined, finished: over?.finished };
    },
    report({ isOver, finished }, t) {
      if (!isOver) return { lines: [t('cli.say.move-goes-on')], isIncomplete: true };
      if (finished === undefined) return { lines: [t('cli.say.move-cancelled')] };
      const names = { from: finished.from?.name ?? '', to: finished.to?.name ?? '' };
      return {
        lines: [t('cli.say.move-finished', { ...names, backup: finished.backup || 'none' })],
      };
    },
  });
}
