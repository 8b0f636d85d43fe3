// The invariants that compare the registries with the applications. model-registry.ts checks those of single writes.

import type { Instance } from '../../daemon/model/service.ts';
import { stampKeys } from '../../daemon/model/stamp.ts';
import type { Application } from './application.ts';
import type { Site, WorldState } from './world-state.ts';

/** An instance that has ended may start again while its tombstone is on the way. */
const crossingMs = 6000;

/** Returns the application that this is a copy of. An id is only used again after its application has ended. */
export function originOf(world: WorldState, { properties }: Instance): Application | undefined {
  const site = world.sites.findIndex(({ name }) => name === properties[stampKeys.originCluster]);
  return world.apps.findLast(
    (each) => each.site === site && each.instanceId === properties[stampKeys.originInstance],
  );
}

/** Returns why this copy must not be removed now, if it must not. */
export function removalViolation(
  world: WorldState,
  site: Site,
  copy: Instance,
): string | undefined {
  const siteName = copy.properties[stampKeys.originCluster] ?? '';
  const app = originOf(world, copy);
  if (app === undefined) return `${site.name} held a copy of nothing: ${copy.instanceId}`;
  const nowMs = world.clock.monotonicMs();
  if (!app.alive || nowMs - app.firstRegisteredMs < crossingMs) return undefined;
  const heardMs = world.links.get(`${siteName}>${site.name}`)?.heardMs ?? nowMs;
  // A frozen syncer hears nobody, which says nothing about them.
  const { frozenMs, awakeMs } = site.clock;
  const suspendedMs = Math.max(0, awakeMs - Math.max(frozenMs, heardMs));
  if (nowMs - heardMs - suspendedMs >= world.story.graceSeconds * 1000) return undefined;
  const rival = world.apps.find(
    (each) => each !== app && each.endpoint === app.endpoint && mayBeSeen(world, each),
  );
  if (rival !== undefined) return undefined;
  return `${site.name} removed ${app.instanceId} of ${siteName} at ${nowMs} ms, and it is alive`;
}

/** Whether it is registered somewhere, alive or not yet expired. */
function mayBeSeen(world: WorldState, app: Application): boolean {
  const held = world.sites[app.site]?.registry.services.get(app.serviceId);
  return app.alive || held?.instances.has(app.instanceId) === true;
}

/** The differences between what each registry holds and what it should hold. */
export function differencesIn(world: WorldState): readonly string[] {
  const differences: string[] = [];
  for (const site of world.sites) {
    const expected = new Map<string, Application>();
    for (const app of world.apps) {
      const origin = world.sites[app.site]!.name;
      if (app.alive && app.site !== site.index) expected.set(`${origin}/${app.instanceId}`, app);
    }
    site.registry.expire();
    for (const { instances, service } of site.registry.services.values()) {
      for (const { instance } of instances.values()) {
        const siteName = instance.properties[stampKeys.originCluster];
        if (siteName === undefined) continue;
        const id = `${siteName}/${instance.properties[stampKeys.originInstance] ?? ''}`;
        const app = expected.get(id);
        expected.delete(id);
        const fault = app === undefined ? 'orphan, echo or duplicate' : unlike(app, instance);
        if (fault !== undefined) differences.push(`${site.name}, ${service.name}: ${id} ${fault}`);
      }
      const made = service.properties[stampKeys.originCluster] !== undefined;
      if (made && instances.size === 0 && !isNamed(world, service.name)) {
        differences.push(`${site.name}: the empty ${service.name} is left behind`);
      }
    }
    const known = site.engine?.status().nativeInstances;
    const running = world.apps.filter((app) => app.alive && app.site === site.index).length;
    if (known !== running) differences.push(`${site.name} knows ${known} of ${running} natives`);
    for (const id of expected.keys()) differences.push(`${site.name}: ${id} is missing`);
    for (const app of world.apps) {
      const held = site.registry.services.get(app.serviceId)?.instances.get(app.instanceId);
      if (app.site !== site.index || !app.alive) continue;
      if (held === undefined) differences.push(`${site.name}: native ${app.instanceId} is missing`);
    }
  }
  return differences;
}

/** Whether some registry has the service as a native one. */
function isNamed(world: WorldState, name: string): boolean {
  return world.sites.some(({ registry }) =>
    [...registry.services.values()].some(
      ({ service }) =>
        service.name === name && service.properties[stampKeys.originCluster] === undefined,
    ),
  );
}

function unlike(app: Application, copy: Instance): string | undefined {
  const { content, service } = app;
  const same =
    copy.endpoints.join() === content.endpoints.join() &&
    copy.status === content.status &&
    copy.properties.version === content.properties.version &&
    copy.hostName === content.hostName;
  return same ? undefined : `differs from its origin in ${service.name}`;
}
