// One setting for many sites. It is apart from the other decisions, so that All sites opens without the YAML parser.

import { listOf } from '../../proto/control/held-facts.ts';
import type { ConfigEntry, ConfigProblem } from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { kindOf } from '../settings/keys.ts';
import { labelOf } from '../settings/layout.ts';
import { describeProblem } from '../settings/problem.ts';
import { valueWords } from '../settings/value-words.ts';
import type { Decision, Outcome } from './batch.svelte.ts';
import { done, exceeds, needless, notDone } from './decisions.ts';

/** `entry` describes the key, and comes from this machine. Without a value, the key goes back to its default. */
export function settingDecision(
  entry: ConfigEntry,
  valueJson: string | undefined,
  t: Translate,
): Decision {
  const { key } = entry;
  const changes = [valueJson === undefined ? { key } : { key, valueJson }];
  const after =
    valueJson === undefined ? t('ui.settings.to-default') : valueWords(entry, valueJson, t);
  const refusal = (problem: ConfigProblem): Outcome => {
    const { text, remedy } = describeProblem(problem, t);
    return notDone(`${text} ${remedy}`);
  };
  const planAt = async (daemon: DaemonClient, withChecks = false) => {
    const plan = await daemon.validateConfig({ changes, withChecks });
    const counts = plan.losses.map((one) => [`${one.cluster} ${one.service}`, one.count] as const);
    return { ...plan, counts };
  };
  return {
    method: 'applyConfig',
    title: t('ui.many.setting.title', { label: labelOf(key, t) }),
    about: t('ui.many.setting.about'),
    verb: t('ui.settings.apply'),
    async plan(daemon) {
      const { version: expectedVersion, entries } = await daemon.config({});
      const beforeJson = entries.find((one) => one.key === key)?.valueJson ?? 'null';
      if (beforeJson === valueJson && !kindOf(entry).secret)
        return needless(t('ui.many.setting.same'));
      const { problems, losses, restartKeys, counts, trial } = await planAt(daemon, true);
      if (problems[0] !== undefined) return refusal(problems[0]);
      // To apply it anyway is a decision for the settings of that one site.
      const failed = trial?.checks.find(({ result }) => result === 'failed');
      if (failed !== undefined) return notDone(t('remote.check', { ...failed }));
      const count = losses.reduce((sum, loss) => sum + loss.count, 0);
      const services = listOf([...new Set(losses.map(({ service }) => service))], t);
      const before = valueWords(entry, beforeJson, t);
      return {
        state: 'planned',
        text: t('ui.many.setting.plan', {
          before,
          after,
          restart: restartKeys.length > 0,
          trial: trial !== undefined,
        }),
        warning: count > 0 ? t('ui.many.removes', { count, services }) : undefined,
        removes: count,
        async run() {
          if (exceeds((await planAt(daemon)).counts, counts)) return notDone(t('ui.many.grown'));
          const applied = await daemon.applyConfig({ expectedVersion, changes });
          if (applied.problems[0] !== undefined) return refusal(applied.problems[0]);
          return done(t('ui.many.setting.done', { restart: applied.restartKeys.length > 0 }));
        },
      };
    },
  };
}
