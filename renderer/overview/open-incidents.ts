// Turns conditions into the rows of open incidents.

import type { Condition, Peer, State, Text } from '../../proto/gen/syncer/control/v1/control.ts';
import { groupByCause, type Group } from '../../proto/status/causes.ts';
import { outageCodes, textOf } from '../../proto/status/health.ts';
import type { SiteState } from '../../proto/status/site-state.ts';
import { chooseAction, type Action } from '../../proto/status/verdict.ts';
import type { Tone } from '../components/tone.ts';

export interface OpenIncident {
  readonly condition: Condition;
  readonly tone: Tone;
  readonly word: Text;
  /** Empty if it is about this site, or about several. */
  readonly site: string;
  readonly action: Action | undefined;
}

/** Conditions that are shown like the state of a site. Others are shown by their severity. */
const states: Readonly<Record<string, readonly [Tone, SiteState['kind']]>> = {
  'held-removals': ['held', 'held'],
  'held-there': ['held', 'held'],
  'peer-silent': ['silent', 'silent'],
  'peer-overdue': ['silent', 'silent'],
  'peer-connecting': ['silent', 'unreachable'],
  'peer-unheard': ['silent', 'unheard'],
  'peer-stale': ['unknown', 'unknown'],
  'peer-paused': ['paused', 'paused'],
  'paused-all': ['paused', 'paused'],
  'paused-there': ['paused', 'paused-there'],
  'peer-away': ['off', 'away'],
  'peer-stopped': ['warn', 'stopped'],
  'peer-left': ['off', 'left'],
  'peer-expelled': ['off', 'expelled'],
};

/** These describe how a site is meant to run. They are no incidents. */
const usualCodes = ['no-peers', 'pool-local', 'inside-only-services', 'inside-only-there'];

/** Returns what the overview lists as open. The empty place in its topology already says that this site is alone. */
export function openConditions({ summary }: State): readonly Condition[] {
  return (summary?.conditions ?? []).filter(({ code }) => !usualCodes.includes(code));
}

/** Returns errors first, then what waits for a decision, silent sites, services, and the rest in the daemon's order. */
export function openIncidents(
  conditions: readonly Condition[],
  peers: readonly Pick<Peer, 'cluster'>[],
): readonly Group<OpenIncident>[] {
  const names = new Set(peers.map(({ cluster }) => cluster));
  const rank = ({ code, severity }: Condition): number =>
    [
      severity === 'error',
      code.startsWith('held-') || code === 'calls-requested',
      states[code]?.[0] === 'silent',
      outageCodes.includes(code),
      true,
    ].indexOf(true);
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

function lookOf({ code, severity }: Condition): Pick<OpenIncident, 'tone' | 'word'> {
  const state = states[code];
  if (state !== undefined) return { tone: state[0], word: textOf(`health.site.word.${state[1]}`) };
  if (outageCodes.includes(code))
    return { tone: 'bad', word: textOf('ui.overview.nothing-up-word') };
  if (code === 'calls-requested') return { tone: 'held', word: textOf('ui.calls.requested') };
  if (code === 'link-between') return { tone: 'warn', word: textOf('ui.overview.link-broken') };
  if (severity === 'error') return { tone: 'bad', word: textOf('ui.state.error') };
  if (severity === 'warning') return { tone: 'warn', word: textOf('ui.state.warning') };
  return { tone: 'off', word: textOf('ui.state.info') };
}
