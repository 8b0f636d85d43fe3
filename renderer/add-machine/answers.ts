// What “Add a machine” proposes, and which answers it refuses.

import type { ManagedSite, State } from '../../proto/gen/syncer/control/v1/control.ts';
import { isLimited } from '../../proto/status/limited.ts';
import { isWorkstation } from '../../proto/status/workstation.ts';
import { withScheme } from '../../proto/text/typed-text.ts';
import { parseRegistryAddress } from '../../proto/text/registry-address.ts';

/** A member at which this window can make invitations. */
export interface Inviter {
  readonly name: string;
  readonly isLimited: boolean;
  readonly isWorkstation: boolean;
  readonly dialsOut: boolean;
}

/** Returns the site that is shown and those that it administers, first those that a new machine is likely to reach. */
export function invitersOf(
  shown: string,
  state: State | undefined,
  managed: readonly ManagedSite[],
): readonly Inviter[] {
  const own = {
    name: shown,
    isWorkstation: isWorkstation(state),
    dialsOut: state?.identity?.dialsOut === true,
  };
  const others = managed
    .filter(({ connected, role }) => connected && role === 'administrator')
    .map(({ name, report }) => ({
      name,
      isWorkstation: state?.pool?.workstations?.names.includes(name) === true,
      dialsOut: report?.dialsOut === true,
    }));
  return [own, ...others]
    .map((one) => ({ ...one, isLimited: isLimited(state, one.name) }))
    .sort(
      (a, b) =>
        Number(a.dialsOut) - Number(b.dialsOut) ||
        Number(a.isWorkstation) - Number(b.isWorkstation),
    );
}

export function nameProblem(name: string, state: State | undefined): 'taken' | 'name' | undefined {
  const { sites = [], workstations } = state?.pool ?? {};
  if ([state?.identity?.cluster, ...sites, ...(workstations?.names ?? [])].includes(name))
    return 'taken';
  return new TextEncoder().encode(name).length > 128 || /\p{Cc}/u.test(name) ? 'name' : undefined;
}

/** Only the new machine can try the address. */
export function isRegistryAddress(typed: string): boolean {
  const { addresses, problem } = parseRegistryAddress(typed);
  const isUrl = (text: string): boolean => URL.canParse(withScheme(text));
  return (
    problem === undefined &&
    addresses.length > 0 &&
    addresses.every(isUrl) &&
    // Blanks also separate addresses, but several bare words are rather a sentence.
    (addresses.length === 1 || addresses.every((one) => /[.:]/.test(one)) || typed.includes(',')) &&
    !/\p{Cc}/u.test(typed)
  );
}

/** Empty, or without a login, because the line ends up in the history of a shell. */
export function isProxy(typed: string): boolean {
  return typed === '' || /^(?:http:\/\/)?(?:\w[\w.-]*|\[[\d:.a-f]+\]):\d{1,5}\/?$/i.test(typed);
}
