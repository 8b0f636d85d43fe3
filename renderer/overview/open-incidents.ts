// Turns conditions into the rows of open incidents.

import type { Condition, Peer, State, Text } from '../../proto/gen/syncer/control/v1/control.ts';
import { groupByCause, type Group } from '../../proto/status/causes.ts';
import { textOf } from '../../proto/status/health.ts';
import { chooseAction, type Action } from '../../proto/status/actions.ts';
import { factsOf, severityOf } from '../../proto/status/conditions.ts';
import { siteTones } from '../../proto/status/site-kinds.ts';
import type { Tone } from '../components/tone.ts';

export interface OpenIncident {
  readonly condition: Condition;
  readonly tone: Tone;
  readonly word: Text;
  /** Empty if it is about this site, or about several. */
  readonly site: string;
  readonly action: Action | undefined;
}

type Look = Pick<OpenIncident, 'tone' | 'word'>;

/** By the badge of a condition, or else by its severity. */
const looks = {
  held: { tone: 'held', word: textOf('health.site.word.held') },
  requested: { tone: 'held', word: textOf('ui.calls.requested') },
  'nothing-up': { tone: 'bad', word: textOf('ui.overview.nothing-up-word') },
  'link-broken': { tone: 'warn', word: textOf('ui.overview.link-broken') },
  error: { tone: 'bad', word: textOf('ui.state.error') },
  warning: { tone: 'warn', word: textOf('ui.state.warning') },
  info: { tone: 'off', word: textOf('ui.state.info') },
} satisfies Record<string, Look>;

/** Returns what the overview lists as open. The empty place in its topology already says that this site is alone. */
export function openConditions({ summary }: State): readonly Condition[] {
  return (summary?.conditions ?? []).filter((one) => factsOf(one).listing !== 'usual');
}

/** Returns errors first, then what waits for a decision, silent sites, services, and the rest in the daemon's order. */
export function openIncidents(
  conditions: readonly Condition[],
  peers: readonly Pick<Peer, 'cluster'>[],
): readonly Group<OpenIncident>[] {
  const names = new Set(peers.map(({ cluster }) => cluster));
  const rowOf = (condition: Condition): OpenIncident => {
    const site = names.has(condition.subject) ? condition.subject : '';
    return { condition, site, action: chooseAction(condition), ...lookOf(condition) };
  };
  const sorted = conditions
    .filter(({ text }) => text !== undefined)
    .sort((a, b) => rank(a) - rank(b));
  return groupByCause(sorted, peers).map(([first, ...others]) => [
    rowOf(first),
    ...others.map(rowOf),
  ]);
}

/** The lowest comes first in a list. */
export function rank(condition: Condition): number {
  const { tone } = lookOf(condition);
  const isError = condition.severity === 'error';
  return [isError, tone === 'held', tone === 'silent', tone === 'bad', true].indexOf(true);
}

export function lookOf(condition: Condition): Look {
  const { badge = severityOf(condition), siteState = 'unknown' } = factsOf(condition);
  if (badge !== 'site') return looks[badge];
  return { tone: siteTones[siteState], word: textOf(`health.site.word.${siteState}`) };
}
