// Changes the rules of a site by one rule. The site keeps all others, with their comments.

import type { ApplyConfigResponse, ConfigProblem } from '../gen/syncer/control/v1/control.ts';
import { fingerprint } from '../rules/pairing.ts';
import { confirmationOf, warningText } from '../rules/plan-text.ts';
import { editedRules, readRules, type Direction, type RuleEdit } from '../rules/rules-text.ts';
import type { Translate } from '../text/translate.ts';
import { defineAction, type Daemon, type Site, type Summary } from './action.ts';
import { reachOf } from './obstacles.ts';
import {
  amountsOf,
  describeConsequences,
  problemLines,
  type Consequences,
} from './settings-effects.ts';

export interface RuleChange {
  /** `first` and `last` add the rule, before or after those of the site. */
  readonly kind: 'first' | 'last' | 'remove';
  readonly direction: Direction;
  readonly rule: object;
  /** The rule in words. */
  readonly sentence: string;
}

/** An absent part of the service's name means all, for example all versions. */
export type Sharing = NonNullable<Parameters<Daemon['previewRules']>[0]['sharing']>;

export interface RulesPlan extends Consequences {
  readonly version: string;
  readonly rules: string;
  readonly lockedBy: string;
  readonly problems: readonly ConfigProblem[];
}

const applying = {
  method: 'applyRules',
  asks: true,
  effects: amountsOf,
  reach: ({ effects }: RulesPlan) => reachOf(effects),
  apply: ({ daemon }: Site, { version, rules }: RulesPlan) =>
    daemon.applyRules({ expectedVersion: version, rules }),
  report: ({ problems }: ApplyConfigResponse, t: Translate) =>
    problems.length > 0
      ? { lines: problemLines(problems, t), isIncomplete: true }
      : { lines: [t('ui.many.setting.done', { restart: false })] },
} as const;

export const changeRule = ({ kind, direction, rule, sentence }: RuleChange) =>
  defineAction({
    ...applying,
    heading: (t) => ({
      title: t('action.rules.title', { kind }),
      about: sentence,
      verb: t('action.rules.verb', { kind }),
    }),
    async plan({ name, daemon }: Site) {
      const { version, rules: present, lockedBy } = await daemon.rules({});
      const list = readRules(present)?.[direction] ?? [];
      const same = [...list.keys()].filter((at) => fingerprint(list[at]) === fingerprint(rule));
      const index = kind === 'first' ? 0 : list.length;
      const additions: RuleEdit[] =
        same.length > 0 ? [] : [{ kind: 'insert', direction, index, rule }];
      const edits =
        kind === 'remove'
          ? same.toReversed().map((at) => ({ kind, direction, index: at }))
          : additions;
      const rules = editedRules(present, edits);
      const preview = edits.length > 0 ? await daemon.previewRules({ rules }) : undefined;
      return {
        site: name,
        version,
        rules,
        lockedBy,
        problems: preview?.problems ?? [],
        index,
        losses: [],
        effects: preview?.effects,
        changesImport: direction === 'import',
        kept: edits.length > 0 ? list.length - same.length : undefined,
      };
    },
    describe(plan, t) {
      const { kept, effects } = plan;
      if (kept === undefined) return { lines: [t('action.rules.same', { kind })], kind: 'skipped' };
      const refusal = refusalOf(plan, t);
      if (refusal !== undefined) return refusal;
      const summary = describeConsequences(plan, t);
      const ofNew = (effects?.warnings ?? []).filter(
        (one) => kind !== 'remove' && one.direction === direction && one.index === plan.index,
      );
      return {
        ...summary,
        lines: [t('action.rules.kept', { count: kept }), ...summary.lines],
        notes: ofNew.map((warning) => warningText(warning, t)),
      };
    },
  });

/** Replaces all rules of a site. The page of rules shows their effects while a person edits them. */
export const replaceRules = (version: string, rules: string) => ({
  ...applying,
  async plan({ name, daemon }: Site): Promise<RulesPlan> {
    const { problems, effects } = await daemon.previewRules({ rules });
    return { site: name, version, rules, lockedBy: '', problems, losses: [], effects };
  },
});

/** Starts or stops sharing one service with one site. The daemon writes the rule. */
export const shareService = (sharing: Sharing) => {
  const { direction, share, site, name: service } = sharing;
  const words = { direction, share, site, service };
  return defineAction({
    ...applying,
    heading: (t) => ({
      title: t('ui.rules.sharing.title', words),
      about: t('ui.rules.sharing.writes'),
      verb: t('ui.rules.sharing.verb', words),
    }),
    async plan({ name, daemon }: Site) {
      const { version, rules: present, lockedBy } = await daemon.rules({});
      const waiting = await daemon.previewRules({ rules: present });
      const {
        rules = present,
        problems,
        effects,
      } = await daemon.previewRules({ rules: present, sharing });
      const isWaiting = (waiting.effects?.changes.length ?? 0) > 0;
      return { site: name, version, rules, lockedBy, problems, losses: [], effects, isWaiting };
    },
    describe(plan, t) {
      const { effects, isWaiting } = plan;
      if (isWaiting || !effects?.changes[0]) {
        const why = t(`ui.rules.sharing.${isWaiting ? 'waiting' : 'impossible'}`);
        return refusalOf(plan, t) ?? { lines: [why], kind: 'refused' };
      }
      const changesImport = direction === 'import' && !share;
      const typed = confirmationOf(effects, { site: plan.site, changesImport }, t);
      return refusalOf(plan, t) ?? { lines: [], typed };
    },
  });
};

/** Says why the rules cannot be changed. */
export function lockedText(lockedBy: string, t: Translate): string {
  return t('ui.rules.locked', { source: lockedBy === 'no-file' ? 'none' : lockedBy });
}

function refusalOf({ lockedBy, problems }: RulesPlan, t: Translate): Summary | undefined {
  const lines = lockedBy === '' ? problemLines(problems, t) : [lockedText(lockedBy, t)];
  return lines.length > 0 ? { lines, kind: 'refused' } : undefined;
}
