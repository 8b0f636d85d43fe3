// How the list of services that a site cannot export travels in its health. A stream carries the names only when they have
// changed, because a heartbeat is sent every second.

import { Text } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { Unexported } from '../../../proto/gen/syncer/replication/v1/replication.ts';
import { renderText } from '../../../proto/status/health.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { maxUnexported, unexportedListOf, type UnexportedList } from '../../model/consumer-view.ts';
import { because, type Reason } from '../../model/reason.ts';
import type { ExportHealth } from '../../model/records.ts';

const maxNameLength = 256;
const maxReasonBytes = 512;
const translate = createTranslator('en');

export function unexportedMessage(list: UnexportedList): Unexported {
  const { count, insideOnly, services, isRepeated } = list;
  return {
    count,
    insideOnly,
    isRepeated: isRepeated === true,
    services: services.map(({ name, reason, isInsideOnly = false }) => {
      const bytes = Text.encode(reason).finish();
      return {
        name: name.slice(0, maxNameLength),
        reason: Buffer.from(bytes.length > maxReasonBytes ? [] : bytes),
        isInsideOnly,
      };
    }),
  };
}

export function unexportedOf({
  count,
  insideOnly,
  services,
  isRepeated,
}: Unexported): UnexportedList {
  const named = services.slice(0, maxUnexported).map(({ name, reason, isInsideOnly }) => ({
    name: name.slice(0, maxNameLength).replaceAll(/\p{Cc}/gu, ' '),
    reason: reasonOf(reason),
    isInsideOnly,
  }));
  const least = unexportedListOf(named);
  return {
    count: Math.max(count, least.count),
    insideOnly: Math.max(insideOnly, least.insideOnly),
    services: named,
    ...(isRepeated && { isRepeated }),
  };
}

/** Returns `health` for a heartbeat that follows one with `before`. */
export function withoutRepeated(
  health: ExportHealth,
  before: ExportHealth | undefined,
): ExportHealth {
  const { unexported } = health;
  if (unexported === undefined || unexported.services !== before?.unexported?.services)
    return health;
  return { ...health, unexported: { ...unexported, services: [], isRepeated: true } };
}

/** The reverse of `withoutRepeated`. */
export function withRepeated(health: ExportHealth, before: ExportHealth | undefined): ExportHealth {
  const { unexported } = health;
  if (unexported?.isRepeated !== true) return health;
  const services = before?.unexported?.services ?? [];
  const { count, insideOnly } = unexported;
  return { ...health, unexported: { count, insideOnly, services } };
}

/** A later version may send a reason for which this one has no words. */
function reasonOf(bytes: Uint8Array): Reason {
  try {
    const reason = Text.decode(bytes.subarray(0, maxReasonBytes));
    const words = renderText(reason, translate, 0);
    const isKnown = reason.key.startsWith('reason.') && words !== `%${reason.key}%`;
    if (isKnown && !/\p{Cc}/u.test(words)) return reason;
  } catch {
    // The bytes are not a text.
  }
  return because('unexported-other');
}
