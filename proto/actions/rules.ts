// Adds one rule to the rules of a site, or removes one. The site keeps all others, with their comments.

import type { ConfigProblem } from '../gen/syncer/control/v1/control.ts';
import { fingerprint } from '../rules/pairing.ts';
import { warningText } from '../rules/plan-text.ts';
import { editedRules, readRules, type Direction, type RuleEdit } from '../rules/rules-text.ts';
import { defineAction, type Site } from './action.ts';
import { amountsOf, describeConsequences, problemLines } from './settings-effects.ts';

export interface RuleChange {
  /** `first` and `last` add the rule, before or after those of the site. */
  readonly kind: 'first' | 'last' | 'remove';
  readonly direction: Direction;
  readonly rule: object;
  /** The rule in words. */
  readonly sentence: string;
}

export const changeRule = ({ kind, direction, rule, sentence }: RuleChange) =>
  defineAction({
    method: 'applyRules',
    unattended: 'fail',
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
      const problems: readonly ConfigProblem[] = preview?.problems ?? [];
      return {
        site: name,
        version,
        rules,
        lockedBy,
        problems,
        index,
        losses: [],
        effects: preview?.effects,
        changesImport: direction === 'import',
        kept: edits.length > 0 ? list.length - same.length : undefined,
      };
    },
    describe(plan, t) {
      const { kept, lockedBy, problems, effects } = plan;
      if (kept === undefined) return { lines: [t('action.rules.same', { kind })], kind: 'skipped' };
      const locked = t('ui.rules.locked', { source: lockedBy === 'no-file' ? 'none' : lockedBy });
      if (lockedBy !== '') return { lines: [locked], kind: 'refused' };
      if (problems.length > 0) return { lines: problemLines(problems, t), kind: 'refused' };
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
    effects: amountsOf,
    apply: ({ daemon }, { version, rules }) =>
      daemon.applyRules({ expectedVersion: version, rules }),
    report: ({ problems }, t) =>
      problems.length > 0
        ? { lines: problemLines(problems, t), isIncomplete: true }
        : { lines: [t('ui.many.setting.done', { restart: false })] },
  });
