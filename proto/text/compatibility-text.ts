// The plan for another compatibility level in words, for the page and for `syncer compatibility`.

import type { CompatibilityPlan } from '../gen/syncer/control/v1/compatibility.ts';
import type { Locale, Translate } from './translate.ts';

export interface ChangeLine {
  readonly name: string;
  readonly text: string;
  /** What it concerns here; empty if nothing. */
  readonly concerns: string;
}

export interface LevelPlanText {
  readonly summary: string;
  /** Those that concern this site first. */
  readonly lines: readonly ChangeLine[];
  readonly concernsSite: boolean;
}

/** More names are counted. */
const maxNamed = 6;

export function levelPlanText(
  plan: CompatibilityPlan,
  t: Translate,
  locale: Locale,
): LevelPlanText {
  const { level, target, levels, changes } = plan;
  const count = changes.filter(({ concernCount }) => concernCount > 0).length;
  const direction = levels.indexOf(target) < levels.indexOf(level) ? 'lower' : 'raise';
  const lines = changes.map(({ name, about, concerns, concernCount }) => {
    const names = concerns.slice(0, maxNamed).join(t('ui.app.list-separator'));
    const more = Math.max(0, concernCount - maxNamed);
    return {
      name,
      text: about[locale] ?? about.en ?? name,
      concerns: concernCount === 0 ? '' : t('compatibility.concerns', { names, more }),
    };
  });
  return {
    summary: t('compatibility.summary', { direction, target, total: changes.length, count }),
    lines: lines.toSorted((a, b) => Number(a.concerns === '') - Number(b.concerns === '')),
    concernsSite: count > 0,
  };
}
