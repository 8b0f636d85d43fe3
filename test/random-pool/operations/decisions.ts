// An operator pauses, withdraws, decides on removals, and manages tokens.

import {
  allSites,
  decide,
  hasReplicas,
  isRunning,
  type Decisions,
  type Site,
} from '../model/model.ts';
import {
  command,
  others,
  outcomeOf,
  values,
  when,
  type Operations,
  type Target,
} from './operation.ts';

/** Returns what may be in one of a site's lists. */
function possibly({ decisions }: Site, list: 'paused' | 'tokens'): readonly string[] {
  return [...new Set(decisions.flatMap((one) => one[list]))];
}

const adding = (list: 'paused' | 'tokens', entry: string) => (before: Decisions) => ({
  [list]: [...new Set([...before[list], entry])],
});
const removing = (list: 'paused' | 'tokens', entry: string) => (before: Decisions) => ({
  [list]: before[list].filter((one) => one !== entry),
});

const pausedBy = ({ site, other }: Target): string => (other === site ? allSites : other.name);
const naming = (verb: string, name: string): string =>
  name === allSites ? verb : `${verb} ${name}`;

export const decisions: Operations = {
  pause: {
    requests: ['pause'],
    // The manual does not say how a pause of all sites combines with that of one.
    choices(place) {
      const paused = possibly(place.site, 'paused');
      return [...when(paused.length === 0), ...when(!paused.includes(allSites), others(place))];
    },
    run: (target) => outcomeOf(target.syncer.run(naming('pause', pausedBy(target)))),
    apply: (target, isCertain) =>
      decide(target.site, isCertain, adding('paused', pausedBy(target))),
  },
  resume: {
    requests: ['resume'],
    choices: ({ site }) => values(possibly(site, 'paused')),
    run: ({ syncer, value }) => outcomeOf(syncer.run(naming('resume', value))),
    apply({ model, site, value }, isCertain) {
      const { names = [] } = model.sites.find((one) => one.names.includes(value)) ?? {};
      decide(site, isCertain, removing('paused', value));
      // That also ends the pauses that a successor has inherited.
      for (const name of names.slice(0, names.indexOf(value)))
        decide(site, false, removing('paused', name));
    },
  },
  withdraw: {
    requests: ['closeSite'],
    weight: 0.5,
    run: command('withdraw --yes'),
    apply: ({ site }, isCertain) => decide(site, isCertain, () => ({ isWithdrawn: true })),
  },
  'undo-withdraw': {
    weight: 3,
    choices: ({ site }) => when(site.decisions.some(({ isWithdrawn }) => isWithdrawn)),
    run: command('withdraw --undo'),
    apply: ({ site }, isCertain) => decide(site, isCertain, () => ({ isWithdrawn: false })),
  },
  retire: {
    choices: (place) => others(place, ({ machines }) => !machines.some(isRunning)),
    run: ({ syncer, other }) => outcomeOf(syncer.run(`retire ${other.name} --yes`)),
    apply: ({ site, other }) => void (site.recent.retired ??= []).push(other.id),
  },
  // These three change nothing in the model: only the removals of instances that have ended may ever wait.
  'approve-held': { requests: ['approve'], run: command('held approve --all') },
  'keep-held': { requests: ['keep'], run: command('held keep --all --for 10s') },
  'stop-waiting': { requests: ['stopWaiting'], run: command('stop-waiting') },
  dismiss: { requests: ['dismissServices'], weight: 0.5, run: command('dismiss --all') },
  'create-token': {
    requests: ['createToken'],
    // In an open pool, each replica has its own tokens, which the model does not describe.
    choices: ({ model, site }) =>
      hasReplicas(site) && !model.isClosed
        ? []
        : values(['ci', 'grafana'].filter((name) => !possibly(site, 'tokens').includes(name))),
    run: ({ syncer, value }) => outcomeOf(syncer.run(`token create --role viewer --name ${value}`)),
    apply: ({ site, value }, isCertain) => decide(site, isCertain, adding('tokens', value)),
  },
  'withdraw-token': {
    requests: ['withdrawToken'],
    choices: ({ site }) => values(possibly(site, 'tokens')),
    run: ({ syncer, value }) => outcomeOf(syncer.run(`token withdraw ${value}`)),
    apply: ({ site, value }, isCertain) => decide(site, isCertain, removing('tokens', value)),
  },
};
