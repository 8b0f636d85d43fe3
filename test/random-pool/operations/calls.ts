// Operators let sites call each other through the pool, and the gateway or its daemon crashes.

import {
  commonService,
  changeIdentity,
  decide,
  isEdge,
  isHealthy,
  isMember,
  runningAt,
  servedBy,
  type Consent,
  type Decisions,
  type Site,
} from '../model/model.ts';
import { stopped } from './maintenance.ts';
import { correctSettings } from './lockouts.ts';
import {
  others,
  outcomeOf,
  values,
  when,
  type Operation,
  type Operations,
  type Place,
  type Target,
} from './operation.ts';
import { changeRules } from './rules.ts';

type List = 'requested' | 'allowed';

const knowsCalls = ({ model, site }: Place): boolean => model.isClosed && isMember(site);

const sitesIn = ({ decisions }: Site, list: List): readonly string[] => [
  ...new Set(decisions.flatMap((one) => one[list]).map(({ site }) => site)),
];

const mayHaveGateway = ({ site }: Place) => when(site.hasUsedCalls || site.relaysCalls !== 'no');

function add(target: Target, isCertain: boolean, list: List, added: Consent): void {
  const isWider = ({ site, service = added.service }: Consent): boolean =>
    site === added.site && service === added.service;
  target.site.hasUsedCalls = true;
  changeRules(target, isCertain, (before) =>
    before[list].some(isWider) ? {} : { [list]: [...before[list], added] },
  );
}

function takingBack(verb: string, list: List): Operation {
  return {
    weight: 0.5,
    choices: ({ site }) => values(sitesIn(site, list)),
    run: ({ syncer, value }) => outcomeOf(syncer.run(`calls ${verb} ${value} --yes`)),
    apply(target, isCertain) {
      const without = (names: readonly string[]) => (before: Decisions) => ({
        [list]: before[list].filter(({ site }) => !names.includes(site)),
      });
      changeRules(target, isCertain, without([target.value]));
      // The rules that the site has inherited from a former name end as well.
      const { names } = target.model.sites.find((one) => one.names.includes(target.value))!;
      for (const name of names.slice(0, names.indexOf(target.value)))
        decide(target.site, false, without([name]));
    },
  };
}

export const calls: Operations = {
  'request-calls': {
    requests: ['changeCalls'],
    choices: (place) =>
      when(knowsCalls(place), others(place, isMember, [{}, ...values([commonService])])),
    run: ({ syncer, other, value }) =>
      outcomeOf(syncer.run(`calls request ${other.name} --yes${value && ` --service ${value}`}`)),
    apply(target, isCertain) {
      const { other, value: service } = target;
      add(target, isCertain, 'requested', { site: other.name, ...(service !== '' && { service }) });
    },
  },
  'allow-calls': {
    weight: 2,
    choices(place) {
      const { model, site } = place;
      const services = new Set(runningAt(model, site).map(({ service }) => service));
      const asks = (other: Site): boolean =>
        sitesIn(other, 'requested').some((name) => site.names.includes(name));
      return when(knowsCalls(place), others(place, asks, values([...services])));
    },
    // Without the two flags, the result would depend on which requests and instances have arrived.
    run: ({ site, syncer, other, value }) =>
      outcomeOf(
        syncer.run(`calls allow ${other.name} --yes --service ${value} --serve ${servedBy(site)}`),
      ),
    apply: (target, isCertain) =>
      add(target, isCertain, 'allowed', { site: target.other.name, service: target.value }),
  },
  'cancel-calls': takingBack('cancel', 'requested'),
  'revoke-calls': takingBack('revoke', 'allowed'),
  'relay-calls': {
    choices(place) {
      const { model, site } = place;
      const isHub = !isEdge(site) && model.sites.filter(isEdge).length > 1;
      const value = String(site.relaysCalls !== 'yes');
      return when(knowsCalls(place) && isHub && isHealthy(site), values([value]));
    },
    async run({ pool, site, value }) {
      for (const real of site.machines.map((one) => pool.machine(one))) {
        const { syncer } = real;
        await correctSettings(real);
        const { isOk } = await syncer.run(`config set --yes peers.relayCalls=${value}`);
        if (!isOk || !(await syncer.restart())) return 'unknown';
      }
      return 'done';
    },
    apply(target, isCertain) {
      const { site, value } = target;
      const wish = value === 'true' ? 'yes' : 'no';
      // The second daemon of a move has its own copy of this setting.
      site.relaysCalls = isCertain && site.movingTo === undefined ? wish : 'maybe';
      // The model does not keep it with the backups.
      changeIdentity(site);
    },
  },
  'kill-gateway': { choices: mayHaveGateway, run: ({ real }) => real.signal('KILL', 'gateways') },
  'kill-daemon': {
    choices: mayHaveGateway,
    run: ({ real }) => real.kill('daemons'),
    apply: stopped,
  },
};
