// Finds the buttons for the commands that a remedy names. Commands are the same in all languages.

import type { Condition } from '../../proto/gen/syncer/control/v1/control.ts';
import { chooseAction, type Action } from '../../proto/status/actions.ts';

/** The first match counts. The last entry is the section of the settings. */
const commands: readonly (readonly [RegExp, Action['do'], string?])[] = [
  [/^dismiss/, 'dismiss'],
  [/^retire /, 'retire'],
  [/^expel /, 'expel'],
  [/^accept/, 'accept'],
  [/^withdraw --undo/, 'reopen'],
  [/^held/, 'review'],
  [/^config apply$/, 'confirm-rules'],
  [/^(config (show|apply)|move grant)/, 'rules'],
  [/^config/, 'settings'],
  [/^notify/, 'settings', 'alerts'],
  [/^keys/, 'settings', 'security'],
  [/^token/, 'settings', 'people'],
  [/^(invite|join|expel|secure)/, 'sites'],
  [/^(replicas|force-leave)/, 'syncers'],
  [/^move/, 'move'],
  [/^diff/, 'site'],
  [/^(why|explain)/, 'services'],
];

/** Returns the actions beside that of `chooseAction`. `site` is the other site of the condition, or empty. */
export function remedyActions(
  condition: Condition,
  remedy: string,
  site: string,
): readonly Action[] {
  const main = chooseAction(condition);
  if (condition.code === 'invisible-copies') {
    return [{ do: 'exclude', site: '', query: { ...main?.query, as: 'exclude' } }];
  }
  const found = new Map<Action['do'], Action>();
  for (const [, command = ''] of remedy.matchAll(/“syncer ([^”]+)”/g)) {
    const [, verb, section] = commands.find(([pattern]) => pattern.test(command)) ?? [];
    if (verb === undefined || verb === main?.do || isElsewhere(verb, condition, site)) continue;
    const query =
      section === undefined ? (verb === 'dismiss' ? main?.query : undefined) : { section };
    found.set(verb, { do: verb, site, ...(query && { query }) });
  }
  return [...found.values()];
}

/** Whether the command has to be given at another site. */
function isElsewhere(verb: Action['do'], { code }: Condition, site: string): boolean {
  if (verb === 'accept') return code === 'name-shared';
  if (verb === 'review') return code !== 'held-removals';
  return (verb === 'retire' || verb === 'expel') && site === '';
}
