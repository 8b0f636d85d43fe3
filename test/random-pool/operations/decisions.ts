// An operator pauses, withdraws, decides on removals, and manages tokens.

import {
  allSites,
  decide,
  isRunning,
  tokenSuffix,
  type Decisions,
  type Site,
} from '../model/model.ts';
import {
  command,
  others,
  outcomeOf,
  values,
  when,
  type Choice,
  type Operations,
  type Place,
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

const pausable = (place: Place): readonly Choice[] => [{}, ...others(place)];

/** Without a name, `resume` ends all pauses. */
const resuming =
  (name: string) =>
  ({ paused, pausedBoth }: Decisions) => {
    const stays = (one: string): boolean => name !== allSites && one !== name;
    return {
      paused: paused.filter(stays),
      ...(pausedBoth && { pausedBoth: pausedBoth.filter(stays) }),
    };
  };

const tokenOf = ({ model, site, machine }: Place, name: string): string =>
  name + tokenSuffix(model, site, machine);
const tokenNames = (place: Place, exists: boolean): readonly Choice[] =>
  values(
    ['ci', 'grafana'].filter(
      (name) => possibly(place.site, 'tokens').includes(tokenOf(place, name)) === exists,
    ),
  );

export const decisions: Operations = {
  pause: {
    requests: ['pause'],
    choices: pausable,
    run: (target) => outcomeOf(target.syncer.run(naming('pause', pausedBy(target)))),
    apply: (target, isCertain) =>
      decide(target.site, isCertain, adding('paused', pausedBy(target))),
  },
  'pause-both': {
    choices: pausable,
    run: (target) =>
      outcomeOf(target.syncer.run(naming('pause --direction both', pausedBy(target)))),
    apply(target, isCertain) {
      // An earlier pause may have ended since.
      for (const instance of target.model.instances) {
        if (instance.site === target.site.id) instance.unsentTo = [];
      }
      decide(target.site, isCertain, (before) => ({
        ...adding('paused', pausedBy(target))(before),
        pausedBoth: [...new Set([...(before.pausedBoth ?? []), pausedBy(target)])],
      }));
    },
  },
  resume: {
    requests: ['resume'],
    choices: ({ site }) => values(possibly(site, 'paused')),
    run: ({ syncer, value }) => outcomeOf(syncer.run(naming('resume', value))),
    apply({ model, site, value }, isCertain) {
      const { names = [] } = model.sites.find((one) => one.names.includes(value)) ?? {};
      decide(site, isCertain, resuming(value));
      // That also ends the pauses that a successor has inherited.
      for (const name of names.slice(0, names.indexOf(value))) decide(site, false, resuming(name));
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
  // Nothing changes in the model: no copy may be removed, and all have their status again once the site is back.
  quarantine: {
    requests: ['quarantine'],
    choices: (place) => others(place, ({ machines }) => !machines.some(isRunning)),
    run: ({ syncer, other }) => outcomeOf(syncer.run(`quarantine ${other.name}`)),
  },
  // These three change nothing in the model: only the removals of instances that have ended may ever wait.
  'approve-held': { requests: ['approve'], run: command('held approve --all') },
  'keep-held': { requests: ['keep'], run: command('held keep --all --for 10s') },
  'stop-waiting': { requests: ['stopWaiting'], run: command('stop-waiting') },
  dismiss: { requests: ['dismissServices'], weight: 0.5, run: command('dismiss --all') },
  'create-token': {
    requests: ['createToken'],
    choices: (place) => tokenNames(place, false),
    run: (target) =>
      outcomeOf(
        target.syncer.run(`token create --role viewer --name ${tokenOf(target, target.value)}`),
      ),
    apply: (target, isCertain) =>
      decide(target.site, isCertain, adding('tokens', tokenOf(target, target.value))),
  },
  'change-demo': {
    requests: ['changeDemo'],
    mustBeRefused: () => true,
    run: async ({ syncer }) =>
      (await syncer.read('changeDemo', { action: 'lose-data' })) === undefined ? 'refused' : 'done',
  },
  'withdraw-token': {
    requests: ['withdrawToken'],
    choices: (place) => tokenNames(place, true),
    run: (target) => outcomeOf(target.syncer.run(`token revoke ${tokenOf(target, target.value)}`)),
    apply: (target, isCertain) =>
      decide(target.site, isCertain, removing('tokens', tokenOf(target, target.value))),
  },
};
