// `#/rules?offer=SUBJECT` puts the import rules that a condition offers into the draft, where they get their plan.
// With `as=exclude`, they exclude the same services instead.

import { untrack } from 'svelte';
import { readRules } from '../../proto/rules/rules-text.ts';
import { parametersOf } from '../../proto/status/health.ts';
import { chooseAction } from '../../proto/status/actions.ts';
import { daemonState } from '../lib/daemon-state.svelte.ts';
import { router } from '../lib/router.svelte.ts';
import { rulesDraft } from './draft.svelte.ts';

/** `isReady`: the rules in force have been read since the page was opened, and may be edited. */
export function draftOfferedRules(isReady: () => boolean): void {
  $effect(() => {
    const subject = router.get('offer');
    const conditions = daemonState.state?.summary?.conditions;
    if (subject === '' || conditions === undefined || !isReady()) return;
    if (rulesDraft.rules === undefined) return;
    const { remedy } =
      conditions.find((one) => one.subject === subject && chooseAction(one)?.do === 'add-rule') ??
      {};
    untrack(() => {
      const { rule = '', position } = parametersOf(remedy?.arguments ?? [], String, 0);
      const offered = readRules(`import: [${String(rule)}]`)?.import ?? [];
      const rules =
        router.get('as') === 'exclude'
          ? offered.map(({ match }) => ({ match, action: 'exclude' }))
          : offered;
      router.refine({ offer: '', as: '' });
      insert(rules, Number(position));
    });
  });
}

function insert(offered: readonly object[], position: number): void {
  const drafted = rulesDraft.rules?.import.map((rule) => JSON.stringify(rule)) ?? [];
  // The position counts the rules in force, and the draft may have moved that rule.
  const deciding = readRules(rulesDraft.present?.rules ?? '')?.import[position - 1];
  const at = deciding === undefined ? drafted.length : drafted.indexOf(JSON.stringify(deciding));
  const index = at < 0 ? Math.min(position - 1, drafted.length) : at;
  rulesDraft.edit(
    ...offered
      .filter((rule) => !drafted.includes(JSON.stringify(rule)))
      .map(
        (rule, offset) =>
          ({ direction: 'import', kind: 'insert', index: index + offset, rule }) as const,
      ),
  );
}
