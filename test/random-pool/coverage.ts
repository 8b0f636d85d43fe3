// The situations in which an operation can happen. A run counts the pairs of the two.

import {
  hasReplicas,
  isEdge,
  isMember,
  isRunning,
  presentName,
  removesSoon,
  type Site,
} from './model/model.ts';
import type { Place } from './operations/operation.ts';

const another = ({ model, site }: Place, fits: (other: Site) => boolean): boolean =>
  model.sites.some((other) => other !== site && isMember(other) && fits(other));

const situations: Readonly<Record<string, (place: Place) => boolean>> = {
  'in an open pool': ({ model }) => !model.isClosed,
  'in a closed pool': ({ model }) => model.isClosed,
  'at a hub': (place) => !isEdge(place.site) && another(place, isEdge),
  'behind NAT': ({ site }) => site.network === 'nat',
  'behind a proxy': ({ site }) => site.network === 'proxy',
  'at a leader': ({ site, machine }) => hasReplicas(site) && site.leader === machine.name,
  'at a follower': ({ site, machine }) => hasReplicas(site) && site.leader !== machine.name,
  'during a move': ({ site }) => site.movingTo !== undefined,
  'after a move': ({ site }) => site.name !== presentName({ sites: [site] }, site.id),
  'after a renaming': ({ site }) => Object.keys(site.renamed).length > 0,
  'after a restore': ({ site }) => site.wasRestored,
  'after a change of rules': ({ site }) => site.undo !== undefined,
  'during a trial': ({ site }) => site.recent.trial === true,
  'during a pause': ({ site }) => site.decisions.some(({ paused }) => paused.length > 0),
  'with calls': ({ site }) =>
    site.decisions.some(({ requested, allowed }) => requested.length + allowed.length > 0),
  'on a full disk': ({ machine }) => machine.faults.includes('full-disk'),
  'while a site is away': (place) => another(place, ({ machines }) => !machines.some(isRunning)),
  'beside a short absence policy': (place) => another(place, removesSoon),
  'beside an older version': (place) => another(place, ({ isReleased }) => isReleased),
  'while a rule names it': (place) =>
    another(place, ({ decisions }) =>
      decisions
        .flatMap(({ exports, imports }) => [...exports, ...imports])
        .some(({ match, to = [], except = [] }) =>
          [match.cluster, ...to, ...except].includes(place.site.name),
        ),
    ),
};

export function situationsAt(place: Place): readonly string[] {
  return Object.keys(situations).filter((name) => situations[name]!(place));
}

/** Returns texts such as `pause at a follower`. */
export function pairsOf(operation: string, present: readonly string[]): readonly string[] {
  return present.map((situation) => `${operation} ${situation}`);
}
