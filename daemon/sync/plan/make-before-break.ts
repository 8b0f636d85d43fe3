// Makes sure that consumers always have a provider: the last copy of a service waits for the copies that replace it,
// even if these belong to another version, whose service has to be created first.

import type { DesiredState } from './desired-state.ts';
import type { LocalView } from '../local/local-view.ts';

/**
 * Whether `removed` is the last copy of its service, in all versions, while its replacements are on the way. Its peer
 * may still export it: then it has lost a conflict.
 */
export function awaitsReplacement(
  keyText: string,
  removed: string,
  view: Pick<LocalView, 'byKey'>,
  desired: Pick<DesiredState, 'versionsOf' | 'copyIds'>,
): boolean {
  if ((view.byKey(keyText)?.natives.size ?? 0) > 0) return false;
  let isAwaited = false;
  for (const version of desired.versionsOf(keyText)) {
    const local = view.byKey(version);
    if ((local?.natives.size ?? 0) > 0) return false;
    for (const copyId of desired.copyIds(version)) {
      if (copyId === removed) continue;
      if (local?.copies.has(copyId) === true) return false;
      isAwaited = true;
    }
  }
  return isAwaited;
}
