// Judges a change of the configuration by comparing the problems before and after it.

import type { Condition, State } from '../../proto/gen/syncer/control/v1/control.ts';

export interface Health {
  /** False if the daemon or its registry does not answer, so that a new problem could not be seen. */
  readonly isKnown: boolean;
  readonly problems: readonly Condition[];
  /** The sites that are connected. */
  readonly sites: readonly string[];
}

export type ChangeVerdict =
  | { readonly kind: 'new-problem'; readonly problem: Condition }
  | { readonly kind: 'sites-lost'; readonly sites: readonly string[] }
  | { readonly kind: 'unknown' }
  /** `remaining` problems were there before. */
  | { readonly kind: 'no-worse'; readonly remaining: number };

const weights: Readonly<Record<string, number>> = { info: 0, warning: 1, error: 2 };
const weightOf = ({ severity }: Condition): number => weights[severity] ?? 2;

/** `state` is `undefined` while the daemon does not answer. */
export function healthOf(state: State | undefined): Health {
  const { overall = 'unknown', conditions = [] } = state?.summary ?? {};
  return {
    isKnown: overall !== 'unknown' && overall !== 'starting',
    // A pending restart is the change itself.
    problems: conditions.filter((one) => weightOf(one) > 0 && one.code !== 'config-restart'),
    sites: (state?.peers?.peers ?? []).flatMap(({ cluster, link }) =>
      link === 'connected' ? cluster : [],
    ),
  };
}

export function judgeChange(before: Health, now: Health): ChangeVerdict {
  const wasThere = (one: Condition): boolean =>
    before.problems.some(
      (old) =>
        old.code === one.code && old.subject === one.subject && weightOf(old) >= weightOf(one),
    );
  const problem = now.problems.find((one) => !wasThere(one));
  if (problem !== undefined) return { kind: 'new-problem', problem };
  if (!now.isKnown) return { kind: 'unknown' };
  // A site is reported as silent only after a while.
  const sites = before.sites.filter((site) => !now.sites.includes(site));
  if (sites.length > 0) return { kind: 'sites-lost', sites };
  return { kind: 'no-worse', remaining: now.problems.length };
}
