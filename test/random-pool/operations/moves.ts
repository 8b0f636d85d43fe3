// A site moves to another registry.

import {
  addInstance,
  changeIdentity,
  commonService,
  decide,
  hasReplicas,
  isMember,
  runningAt,
  servicesOf,
  type Site,
} from '../model/model.ts';
import { within } from '../pool/console.ts';
import { Inconclusive } from '../pool/set-up.ts';
import { values, when, type Operations, type Outcome, type RealTarget } from './operation.ts';

const nextName = ({ id, names }: Site): string => `${id}-${names.length + 1}`;

/** Whether a move runs, and all applications register at that registry. */
const isAllAt = (site: Site, registry: string | undefined): boolean =>
  site.movingTo !== undefined &&
  !site.isRegistryDown &&
  Object.values(site.homes).every((home) => home === registry);

/** Like an operator, it waits a while for a plan without an objection, and never forces. */
async function end({ syncer }: RealTarget, verb: 'finish' | 'cancel'): Promise<Outcome> {
  await within(20_000, async () => {
    const plan = await syncer.read(`${verb}Move`, { dryRun: true, force: false, except: [] });
    return plan !== undefined && plan.refusal === undefined;
  });
  const { isOk, error } = await syncer.run(`move ${verb} --yes`);
  if (isOk) return 'done';
  const { secondDaemon } = (await syncer.read('listMoves', {})) ?? {};
  if (secondDaemon?.state === 'running') return 'refused';
  throw new Inconclusive(`move ${verb} stopped halfway: ${error}`);
}

/** The end of a move is refused during a pause of both directions. */
const isExporting = ({ decisions }: Site): boolean =>
  decisions.every(({ pausedBoth = [] }) => pausedBoth.length === 0);

export const moves: Operations = {
  'start-move': {
    requests: ['startMove'],
    weight: 2,
    isExclusive: true,
    choices: ({ model, site }) =>
      when(
        isMember(site) &&
          !hasReplicas(site) &&
          model.sites.every(({ movingTo }) => movingTo === undefined),
      ),
    async run({ pool, site, syncer }) {
      const name = nextName(site);
      const { lab } = pool.registries.get(name) ?? (await pool.addRegistry(name));
      const { isOk } = await syncer.run(
        `move start --to ${lab.url} --name ${name} registry.pollMinMs=400`,
      );
      // It also fails if the move has begun, but copies do not flow yet.
      const hasBegun = isOk || (await syncer.read('listMoves', {}))?.secondDaemon !== undefined;
      return hasBegun ? 'done' : 'unknown';
    },
    apply({ site }, hasBegun) {
      if (hasBegun) site.movingTo = nextName(site);
      site.names.push(nextName(site));
      changeIdentity(site);
    },
  },
  'move-applications': {
    weight: 4,
    needsNoDaemon: true,
    choices({ site }) {
      const ways = isAllAt(site, site.movingTo) ? ['back'] : ['all', commonService];
      return when(site.movingTo !== undefined && !site.isRegistryDown, values(ways));
    },
    apply({ model, site, value }) {
      const home = value === 'back' ? site.name : site.movingTo!;
      for (const service of value === commonService ? [value] : servicesOf(site)) {
        site.homes[service] = home;
      }
      for (const instance of runningAt(model, site)) {
        if (instance.registry === site.homes[instance.service]) continue;
        instance.state = 'deregistered';
        addInstance(model, site, instance.service);
      }
    },
  },
  'finish-move': {
    requests: ['finishMove'],
    weight: 12,
    choices: ({ site }) => when(isAllAt(site, site.movingTo) && isExporting(site)),
    run: (target) => end(target, 'finish'),
    apply({ site }) {
      Object.assign(site, { name: site.movingTo, movingTo: undefined });
      // A withdrawal was about the old registry.
      decide(site, false, () => ({ isWithdrawn: false }));
      changeIdentity(site);
    },
  },
  'cancel-move': {
    requests: ['cancelMove'],
    choices: ({ site }) => when(isAllAt(site, site.name) && isExporting(site)),
    run: (target) => end(target, 'cancel'),
    apply({ site }) {
      site.movingTo = undefined;
      changeIdentity(site);
    },
  },
};
