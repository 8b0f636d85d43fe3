// `syncer compatibility`: shows the level of the site and what another one would change, and changes over to it.

import { levelPlanText } from '../../../proto/text/compatibility-text.ts';
import { levelKey, levels } from '../../../proto/compatibility.ts';
import { exitCodes } from '../../../proto/errors.ts';
import type { CompatibilityPlan } from '../../../proto/gen/syncer/control/v1/compatibility.ts';
import { afterRestart } from '../after-restart.ts';
import type { CommandSpec } from '../command.ts';
import { isConfirmed } from '../confirm.ts';
import { errorsJson, printErrors } from '../problem-list.ts';
import { printEffects } from '../rule-effects.ts';
import { fetchChangeVerdict } from '../running-config.ts';
import type { Session } from '../session.ts';
import { applyConfirmed } from '../config/config-change.ts';

export const compatibilityCommand: CommandSpec = {
  name: 'compatibility',
  arguments: '[level]',
  argumentChoices: levels,
  oneDaemon: true,
  about: 'cli.about.compatibility',
  examples: [
    'syncer compatibility',
    'syncer compatibility 0.5.0 --dry-run',
    'syncer compatibility 0.5.0 --yes',
  ],
  options: [
    { flags: '--dry-run', about: 'cli.option.level-dry-run' },
    { flags: '--yes', about: 'cli.option.yes' },
  ],
  exits: ['config', 'temporary', 'io'],
  async run(session, [wanted], options) {
    const { t } = session;
    const client = await session.connect();
    const { version } = await client.call('getConfig', {});
    const plan = await client.call('planCompatibility', { level: wanted ?? '' });
    const { level, target } = plan;
    const end = (code: number, text: string, more: object = {}): number => {
      if (session.json) session.printJson({ ...plan, applied: false, problems: [], ...more });
      else if (text !== '') session.paragraph(text);
      return code;
    };
    if (!session.json) printPlan(session, plan);
    if (wanted === undefined || options.dryRun === true) {
      return end(exitCodes.ok, level === target ? '' : t('compatibility.how', { target }));
    }
    const edits = [{ key: levelKey, value: target }];
    let { problems } = await fetchChangeVerdict(session, client, edits);
    if (problems.length === 0) {
      const isAgreed =
        options.yes === true ||
        !mayChangeSomething(plan) ||
        (await isConfirmed(session, t('compatibility.ask', { target })));
      if (!isAgreed) return end(exitCodes.failure, t('compatibility.needs-yes'));
      ({ problems } = await applyConfirmed(session, version, edits));
    }
    if (problems.length > 0) {
      if (!session.json) printErrors(session, problems);
      return end(exitCodes.config, '', { problems: errorsJson(session, problems) });
    }
    if (level === target) return end(exitCodes.ok, t('compatibility.written'), { applied: true });
    const restarted = await afterRestart(session, client);
    restarted?.close();
    return restarted === undefined
      ? end(exitCodes.unavailable, t('compatibility.not-back'), { applied: true })
      : end(exitCodes.ok, t('compatibility.done', { level, target }), { applied: true });
  },
};

function mayChangeSomething({ level, target, changes, effects }: CompatibilityPlan): boolean {
  const isUnknown = level !== target && (effects?.unknownSites.length ?? 0) > 0;
  const isConcerned = changes.some(({ concernCount }) => concernCount > 0);
  return isUnknown || isConcerned || (effects?.changes.length ?? 0) > 0;
}

function printPlan(session: Session, plan: CompatibilityPlan): void {
  const { level, target, effects } = plan;
  const newest = plan.levels.at(-1) === level ? 'yes' : 'no';
  session.line(session.t('compatibility.level', { level, newest }));
  if (level !== target) {
    const { summary, lines } = levelPlanText(plan, session.t, session.locale);
    session.line();
    session.paragraph(summary);
    for (const { text, concerns } of lines) {
      session.paragraph(text, '    ', concerns === '' ? '  - ' : '  * ');
      if (concerns !== '') session.paragraph(concerns, '    ');
    }
  }
  if (effects !== undefined && (level !== target || effects.changes.length > 0)) {
    printEffects(session, effects);
    session.line();
  }
}
