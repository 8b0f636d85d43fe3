// Names the tokens, managers and upgrade keys that wait for `syncer accept`, for the status and for that command.

import type { Suspended } from '../gen/syncer/control/v1/control.ts';

/** `syncer token list` shows the others. */
const maxNames = 20;

/** Returns the parameters of a text, or `undefined` if all lists are empty. */
export function suspendedLists({ tokens, managers, keys }: Suspended) {
  if (tokens.length + managers.length + keys.length === 0) return undefined;
  return { tokens: listed(tokens), managers: listed(managers), keys: listed(keys) };
}

function listed(names: readonly string[]): string {
  return names.slice(0, maxNames).join(', ') + (names.length > maxNames ? ', …' : '') || 'none';
}
