// The changes that `syncer config set` is given, as `key=value` or in a file.

import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import { refuse } from '../../api/control/config-view.ts';
import { editCountProblem, jsonLimitProblem } from '../../config/input-limits.ts';
import { retiredKeys } from '../../config/layers.ts';
import type { ConfigEdit } from '../../config/live/types.ts';
import { textOption, type OptionValues } from '../command.ts';
import { readGiven } from '../read-file.ts';
import type { Session } from '../session.ts';
import { warnOfUnusedParameters } from '../unused-parameters.ts';

export function editsFrom(
  session: Session,
  args: readonly string[],
  given: OptionValues,
): readonly ConfigEdit[] {
  if (args.length === 0 && given.changes === undefined) {
    const parameters = { argument: '[assignments...]', command: 'syncer config set' };
    throw new SyncerError('request.missing-argument', parameters);
  }
  const edits = [...args.map(editOf), ...editsIn(given)];
  refuse(editCountProblem(edits.length, 'config set'));
  for (const { key, value } of edits) {
    if (key === 'registry.addresses') warnOfUnusedParameters(session, String(value));
    if (retiredKeys.has(key) && value !== undefined)
      session.io.error(session.t('cli.say.retired-flag', { flag: key }) + '\n');
  }
  return edits;
}

/** `key=value`. The value is JSON if it parses as such, else text; `key=` restores the default. */
function editOf(assignment: string): ConfigEdit {
  const at = assignment.search(/[=＝]/);
  if (at < 1) throw wrongArgument('assignments', assignment, 'key=value');
  const key = assignment.slice(0, at);
  const text = assignment.slice(at + 1);
  const value = text === '' ? undefined : valueOf(text);
  refuse(jsonLimitProblem(typeof value === 'object' ? text : 'null', 'config set', key));
  return { key, value };
}

function valueOf(text: string): unknown {
  try {
    const value: unknown = JSON.parse(text);
    // `1.10` may be a version, and a long number an id.
    return typeof value === 'number' && String(value) !== text ? text : value;
  } catch {
    return text;
  }
}

/** Reads `{ "guard.count": 80, "gossip.join": null }` from a file, because a command line is visible to others. */
function editsIn(options: OptionValues): readonly ConfigEdit[] {
  const file = textOption(options, 'changes');
  if (file === undefined) return [];
  const text = readGiven(file);
  refuse(jsonLimitProblem(text, file));
  const changes = valueOf(text);
  if (typeof changes !== 'object' || changes === null || Array.isArray(changes)) {
    throw wrongArgument('--changes', file, '{ "key": value }');
  }
  for (const key of Object.keys(changes)) refuse(jsonLimitProblem('null', file, key));
  return Object.entries(changes).map(([key, value]: [string, unknown]) => ({
    key,
    value: value ?? undefined,
  }));
}
