// What the drivers share to answer `BuiltInFeatures.otherContent`.

import type { OtherContent } from './driver.ts';
import type { Result } from './result.ts';
import { detailOf } from './write-failure.ts';

/** The account may not make the call, or the server or a proxy does not offer it. */
const deniedStatuses = new Set([401, 403, 404, 410, 501]);

/** Returns `undefined` if the call was denied. Throws for any other failure, which says nothing about the content. */
export function unlessDenied<T>(result: Result<T>, name: string): T | undefined {
  if (result.ok) return result.value;
  if (result.error.kind === 'refused' && deniedStatuses.has(result.error.status)) return undefined;
  throw new Error(detailOf(result.error, `list ${name}`));
}

/** Returns the entry for a place, if it needs one. `isUsed` is `undefined` if the place cannot be read. */
export function contentAt(
  kind: OtherContent['kind'],
  name: string,
  isUsed: boolean | undefined,
): readonly OtherContent[] {
  return isUsed === false ? [] : [{ kind: isUsed === undefined ? 'unreadable' : kind, name }];
}
