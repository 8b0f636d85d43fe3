// A site moves to another registry.

import {
  addInstance,
  changeIdentity,
  commonService,
  decide,
  hasReplicas,
  isExportPaused,
  isMember,
  nextName,
  runningAt,
  servicesOf,
  type Site,
} from '../model/model.ts';
import { within } from '../pool/console.ts';
import { Inconclusive } from '../pool/set-up.ts';
import {
  values,
  when,
  type Operations,
  type Outcome,
  type Place,
  type RealTarget,
} from './operation.ts';

/** Whether a move runs, and all applications register at that registry. */
const isAllAt = (site: Site, registry: string | undefined): boolean =>
  site.movingTo !== undefined &&
  !site.isRegistryDown &&
  Object.values(site.homes).every((home) => home === registry);

/** The end of a move removes copies, and a pause of both directions would keep their replacements from a third site. */
const hasPausedExport = ({ model, site }: Place): boolean =>
  isMember(site) &&
  model.sites.some((other) => other !== site && isMember(other) && isExportPaused(site, other));

/** Like an operator, it waits a while for a plan without an objection, and never forces. */
async function end(target: RealTarget, verb: 'finish' | 'cancel'): Promise<Outcome> {
  const { syncer, machine, real } = target;
  await within(20_000, async () => {
    const plan = await syncer.read(`${verb}Move`, { dryRun: true, force: false, except: [] });
    return plan !== undefined && [undefined, 'move.export-paused'].includes(plan.refusal?.code);
  });
  const { isOk, error } = await syncer.run(`move ${verb} --yes`);
  if (isOk) return 'done';
  if (machine.faults.includes('full-disk')) {
    real.freeDisk();
    machine.faults = machine.faults.filter((fault) => fault !== 'full-disk');
    await within(20_000, async () => (await secondState(target)) === 'running');
    return end(target, verb);
  }
  await within(60_000, async () => (await secondState(target)) !== 'starting');
  if ((await secondState(target)) === 'running') return 'refused';
  throw new Inconclusive(`move ${verb} stopped halfway: ${error}`);
}

const secondState = async ({ syncer }: RealTarget): Promise<string | undefined> =>
  (await syncer.read('listMoves', {}))?.secondDaemon?.state;

function moveApplications({ model, site }: Place, home: string, way = 'all'): void {
  for (const service of way === commonService ? [way] : servicesOf(site))
    site.homes[service] = home;
  for (const instance of runningAt(model, site)) {
    if (instance.registry === site.homes[instance.service]) continue;
    instance.state = 'deregistered';
    const same = {
      endpoint: `${instance.endpoint.split('?')[0]}?n=${model.instances.length}`,
      hasMoved: true,
    };
    if (instance.isExtra !== true)
      addInstance(model, site, instance.service, way === 'in-place' ? same : {});
  }
}

/** The new site is gone, and all applications are at the old registry again. */
export function abandonMove(place: Place): void {
  const { site } = place;
  moveApplications(place, site.name);
  site.movingTo = undefined;
  changeIdentity(site);
}

export const moves: Operations = {
  'start-move': {
    requests: ['startMove'],

    isExclusive: true,
    choices: ({ site }) => when(isMember(site)),
    mustBeRefused: ({ site }) => hasReplicas(site) || site.movingTo !== undefined,
    async run(target) {
      const { pool, site, syncer } = target;
      const name = nextName(site);
      const { lab } = pool.registries.get(name) ?? (await pool.addRegistry(name));
      const { isOk } = await syncer.run(
        `move start --to ${lab.url} --name ${name} registry.pollMinMs=400`,
      );
      if (!isOk && site.movingTo !== undefined) return 'refused';
      // It also fails if the move has begun, but copies do not flow yet, or if the answer to a manager is lost. A start that
      // is still under way may yet be undone.
      if (!isOk) await within(60_000, async () => (await secondState(target)) !== 'starting');
      const hasBegun = isOk || (await secondState(target)) !== undefined;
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
      const ways = isAllAt(site, site.movingTo) ? ['back'] : ['all', 'in-place', commonService];
      return when(site.movingTo !== undefined && !site.isRegistryDown, values(ways));
    },
    apply(target) {
      const { site, value } = target;
      const home = value === 'back' ? site.name : site.movingTo!;
      moveApplications(target, home, value);
    },
  },
  'finish-move': {
    requests: ['finishMove'],
    weight: 12,
    choices: ({ site }) => when(isAllAt(site, site.movingTo)),
    mustBeRefused: hasPausedExport,
    async run(target) {
      const expectPorts = target.pool.knownPorts.carryOver(target.site);
      const outcome = await end(target, 'finish');
      if (outcome === 'done') expectPorts();
      return outcome;
    },
    apply({ site }) {
      Object.assign(site, { name: site.movingTo, movingTo: undefined });
      // A withdrawal was about the old registry.
      decide(site, false, () => ({ isWithdrawn: false }));
      changeIdentity(site);
    },
  },
  'cancel-move': {
    requests: ['cancelMove'],
    weight: 3,
    choices: ({ site }) => when(isAllAt(site, site.name)),
    mustBeRefused: hasPausedExport,
    run: (target) => end(target, 'cancel'),
    apply: abandonMove,
  },
};
