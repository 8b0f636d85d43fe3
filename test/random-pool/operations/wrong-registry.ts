// A site is led to the registry of another one. It has to refuse that, and the checks of every write go on meanwhile.

import { isHealthy, isMember, type Site } from '../model/model.ts';
import { within } from '../pool/console.ts';
import { others, outage, outcomeOf, values, when } from './operation.ts';
import type { Choice, Operations, Place, RealTarget } from './operation.ts';

const limitMs = 60_000;

/** The two sites must have met, and the registry must have something by which it can be known. */
function takenRegistries(place: Place, choices?: readonly Choice[]): readonly Choice[] {
  const { model, site } = place;
  const isSound = (one: Site): boolean =>
    isHealthy(one) && isMember(one) && one.recent.outage !== true && one.recent.crash !== true;
  const isInUse = ({ name }: Site): boolean =>
    model.instances.some(({ registry, state }) => registry === name && state === 'running');
  const fits = (other: Site): boolean => isSound(other) && isInUse(other);
  return when(isSound(site) && !site.isReleased, others(place, fits, choices));
}

async function untilRefusing({ pool, site, real }: RealTarget, isWanted: boolean): Promise<void> {
  const isSo = async (): Promise<boolean> => {
    const { summary } = (await real.syncer.read('getState', {})) ?? {};
    return summary?.conditions.some(({ code }) => code === 'registry-replaced') === isWanted;
  };
  if (await within(limitMs, isSo)) return;
  const kind = isWanted ? 'accepted:registry' : 'refused:registry';
  pool.recorder.fail({ kind, sites: [site.id], detail: real.name });
}

export const wrongRegistry: Operations = {
  'set-taken-registry': {
    weight: 0.5,
    choices: (place) => takenRegistries(place),
    mustBeRefused: () => true,
    run: ({ pool, other, syncer }) =>
      outcomeOf(
        syncer.run(`config set --yes registry.addresses=${pool.registry(other.name).lab.url}`),
      ),
  },
  'reach-taken-registry': {
    isLocal: true,
    isExclusive: true,
    choices: (place) => takenRegistries(place, values(['flag', 'balancer'])),
    async run(target) {
      const { pool, site, other, real, value } = target;
      const [own, taken] = [site, other].map(
        ({ name }) => new URL(pool.registry(name).lab.url),
      ) as [URL, URL];
      if (value === 'flag') {
        await real.stop();
        await real.start('--registry-addr', taken.origin);
        await untilRefusing(target, true);
        await real.stop();
        await real.start();
        return;
      }
      // The second rule only meets the connections that were open before.
      const match = `OUTPUT -p tcp -d ${own.hostname} --dport ${own.port}`;
      const rules = (verb: string): string =>
        `iptables -t nat ${verb} ${match} -j DNAT --to ${taken.host} && iptables ${verb} ${match} -j REJECT --reject-with tcp-reset`;
      real.shell(rules('-A'));
      await untilRefusing(target, true);
      real.shell(rules('-D'));
      await untilRefusing(target, false);
    },
    apply: outage,
  },
};
