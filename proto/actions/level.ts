// Changes the compatibility level of a site, which then restarts.

import { levelKey } from '../compatibility.ts';
import type { CompatibilityPlan } from '../gen/syncer/control/v1/compatibility.ts';
import type { ApplyConfigResponse } from '../gen/syncer/control/v1/control.ts';
import { confirmationOf } from '../rules/plan-text.ts';
import { defineAction, type Daemon, type Site } from './action.ts';
import { amountsOf, problemLines } from './settings-effects.ts';
import { throughRestart } from './wait.ts';

export type SendSettings = (
  daemon: Daemon,
  request: Parameters<Daemon['applyConfig']>[0],
) => Promise<ApplyConfigResponse>;

export const sendSettings: SendSettings = (daemon, request) => daemon.applyConfig(request);

const changesTo = (level: string) => [{ key: levelKey, valueJson: JSON.stringify(level) }];

/** The empty level means the newest. Without `isChecked`, the plan can be made with the role of a viewer. */
export const changeLevel = (level: string, isChecked: boolean, send = sendSettings) =>
  defineAction({
    method: 'applyConfig',
    unattended: 'fail',
    heading: (t) => ({
      title: t('compatibility.title', { target: level }),
      verb: t('compatibility.verb', { target: level }),
    }),
    async plan({ name, daemon }: Site) {
      const { version } = await daemon.config({});
      const plan = await daemon.compatibility({ level });
      const verdict =
        isChecked && (await daemon.validateConfig({ changes: changesTo(plan.target) }));
      return { site: name, version, plan, problems: verdict ? verdict.problems : [] };
    },
    describe({ site, plan, problems }, t) {
      if (problems.length > 0)
        return { lines: [], warnings: problemLines(problems, t), kind: 'refused' };
      const typed = plan.effects && confirmationOf(plan.effects, { site, changesImport: true }, t);
      return { lines: [], typed, kind: mayChangeSomething(plan) ? undefined : 'harmless' };
    },
    effects: ({ plan }) => amountsOf({ losses: [], effects: plan.effects }),
    async apply(site, { version, plan }) {
      const { answer, isBack } = await throughRestart(
        site,
        () => send(site.daemon, { expectedVersion: version, changes: changesTo(plan.target) }),
        ({ problems }) => problems.length === 0 && plan.level !== plan.target,
      );
      return { problems: answer.problems, isBack, level: plan.level, target: plan.target };
    },
    report({ problems, isBack, level: former, target }, t) {
      if (problems.length > 0) return { lines: problemLines(problems, t), isIncomplete: true };
      if (former === target) return { lines: [t('compatibility.written')] };
      if (isBack) return { lines: [t('compatibility.done', { level: former, target })] };
      return { lines: [t('compatibility.not-back')], isIncomplete: true };
    },
  });

function mayChangeSomething({ level, target, changes, effects }: CompatibilityPlan): boolean {
  const isUnknown = level !== target && (effects?.unknownSites.length ?? 0) > 0;
  const isConcerned = changes.some(({ concernCount }) => concernCount > 0);
  return isUnknown || isConcerned || (effects?.changes.length ?? 0) > 0;
}
