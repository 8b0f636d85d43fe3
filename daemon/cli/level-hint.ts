// The line in `status` and `doctor` that says what a higher compatibility level would add. It is no condition, so it
// reaches no exit code and no webhook. It asks for no plan, because that reads every instance.

import {
  hasChange,
  isBefore040,
  isLevel,
  levelKey,
  levels,
  newestLevel,
  type ChangeName,
} from '../../proto/compatibility.ts';
import type { ControlClient } from '../../proto/control/client.ts';
import { noRegistry } from '../../proto/status/workstation.ts';
import type { Session } from './session.ts';

type ValueOf = (key: string) => unknown;

const maxNamed = 2;
const isKind =
  (...kinds: readonly string[]) =>
  (valueOf: ValueOf) =>
    kinds.includes(String(valueOf('registry.kind')));

/** The changes worth naming, the most useful first, and the settings with which they matter. */
const gains = {
  'strict-health': (valueOf) => valueOf('notify.strict') !== true,
  'members-relay': (valueOf) => valueOf('peers.relay') !== true,
  'further-addresses': isKind('consul', 'eureka'),
  'nacos-stalls': isKind('nacos'),
  'unstable-leader': (valueOf) => valueOf('mode') === 'cluster',
  'down-at-servicecenter': isKind('servicecenter'),
  'return-at-address': () => true,
} satisfies Partial<Record<ChangeName, (valueOf: ValueOf) => boolean>>;

/** Returns `undefined` if the newest level would add none of them. */
export function levelHint(
  { t }: Pick<Session, 't'>,
  valueOf: ValueOf,
  target = newestLevel,
): string | undefined {
  const level = valueOf(levelKey);
  if (!isLevel(level) || isKind(noRegistry)(valueOf)) return undefined;
  const adds = (Object.keys(gains) as (keyof typeof gains)[])
    .filter((name) => !hasChange(level, name) && gains[name](valueOf))
    .slice(0, maxNamed)
    .map((name) => t(`compatibility.adds.${name}`))
    .join(t('ui.app.list-separator'));
  return adds === '' ? undefined : t('compatibility.hint', { level, target, adds });
}

export async function fetchLevelHint(
  session: Session,
  client: ControlClient,
): Promise<string | undefined> {
  if (isBefore040(client.daemon)) return undefined;
  // A hint must not fail the command.
  const config = await client.call('getConfig', {}).catch(() => undefined);
  return levelHint(
    session,
    (name) => JSON.parse(config?.entries.find(({ key }) => key === name)?.valueJson ?? 'null'),
    // An older daemon would refuse our newest level.
    levels.find((level) => client.daemon.version.startsWith(level.replace(/\d+$/, ''))),
  );
}
