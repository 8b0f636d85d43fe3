// Check 5: if a command says yes, the registries agree.

import type { Finding } from '../history.ts';
import { callsOf } from '../model/calls.ts';
import {
  isEdge,
  isHealthy,
  isMember,
  registriesOf,
  relaysBetween,
  servicesOf,
  siteOf,
  type Model,
  type Site,
} from '../model/model.ts';
import type { Pool } from '../pool/pool.ts';
import { mayBeHidden } from './offers.ts';
import { findingAt, type Difference, type View } from './view.ts';

/** A command is only asked where the registries say no. */
interface Contradiction {
  readonly command: string;
  readonly detail: string;
  readonly other?: Site;
}

export async function falseGreens(pool: Pool, view: View): Promise<readonly Finding[]> {
  const { model } = pool;
  const contradictions = [
    ...againstSync(model, view),
    ...againstPath(model, view),
    ...againstWhy(model, view),
    ...againstImpact(model, view),
    ...(await againstMove(pool, view)),
  ];
  const findings = contradictions.map(async ({ command, detail, other }) => {
    if (!(await view.syncer.ask(command)).isOk) return [];
    const kind = `false-green:${command.split(' ')[0]}`;
    return [findingAt(view, kind, `“syncer ${command}” ends with 0, but ${detail}`, other)];
  });
  return (await Promise.all(findings)).flat();
}

function againstSync(model: Model, view: View): readonly Contradiction[] {
  // A copy against the rules is reported as a leak.
  const difference = view.differences.find(
    (one) => one.barrier === undefined && !isExcused(model, view, one),
  );
  if (difference === undefined) return [];
  const { detail, origin: other } = difference;
  return ['status --check', 'diff'].map((command) => ({ command, detail, other }));
}

/** Copies that are rightly out of service are no difference, but both sites have agreed to calls that do not work. */
function againstPath(model: Model, view: View): readonly Contradiction[] {
  const lost = model.instances.find((instance) => {
    const { permitted, working } = callsOf(model, instance, view.registry);
    const isHere = view.found.some(({ endpoint }) => endpoint === instance.endpoint);
    const origin = siteOf(model, instance.site);
    return (
      isHere &&
      permitted === 'yes' &&
      working === 'no' &&
      !isExcused(model, view, { instance, origin })
    );
  });
  if (lost === undefined) return [];
  const other = siteOf(model, lost.site);
  return [{ command: 'status --check', detail: `no site relays calls to ${other.name}`, other }];
}

/** Green makes no claim about a site that has said goodbye or was never met, as long as a fault keeps it from being heard. */
function isExcused(
  model: Model,
  view: View,
  { instance, origin }: Pick<Difference, 'instance' | 'origin'>,
): boolean {
  const { site, state, conditions } = view;
  const hasLeft = conditions.some(
    ({ code, subject }) =>
      subject === instance.registry && /^peer-(left|away|expelled)$/.test(code),
  );
  const isListed =
    state?.peers?.peers.some(({ cluster }) => cluster === instance.registry) === true;
  const isAudible =
    registriesOf(origin).includes(instance.registry) &&
    [site, origin, ...relaysBetween(model, site, origin)].every(
      (one) => isHealthy(one) && one.recent.newAddress !== true,
    );
  return (hasLeft || !isListed) && !isAudible;
}

function againstWhy({ sites }: Model, { found }: View): readonly Contradiction[] {
  return [...new Set(sites.flatMap(servicesOf))]
    .filter(
      (name) =>
        !found.some(({ service, status }) => service === `default/${name}` && status === 'UP'),
    )
    .map((name) => ({ command: `why ${name}`, detail: 'consumers find no instance that is up' }));
}

function againstImpact(model: Model, view: View): readonly Contradiction[] {
  const { site, found } = view;
  const up = model.instances.filter((instance) =>
    found.some(({ endpoint, status }) => endpoint === instance.endpoint && status === 'UP'),
  );
  // They would take the place of the lost ones.
  const hidden = model.instances.filter(
    (one) =>
      one.state === 'running' &&
      one.status === 'UP' &&
      !found.some(({ endpoint }) => endpoint === one.endpoint) &&
      mayBeHidden(model, view, one),
  );
  const hubs = model.sites.filter((one) => isMember(one) && !isEdge(one));
  return model.sites.flatMap((other) => {
    if (other === site) return [];
    // The second daemon of a move is a hub, too.
    const isOnlyHub =
      isMember(site) && hubs.length === 1 && hubs[0] === other && other.movingTo === undefined;
    const isBehind = (origin: Site): boolean => isOnlyHub && origin !== site && isMember(origin);
    const left = [...up, ...hidden].filter(
      (one) => one.registry !== other.name && !isBehind(siteOf(model, one.site)),
    );
    const lost = up.find(({ service }) => !left.some((one) => one.service === service));
    if (lost === undefined) return [];
    return [
      { command: `impact ${other.name} --check`, detail: `${lost.service} would be lost`, other },
    ];
  });
}

async function againstMove(
  pool: Pool,
  { site, registry, found }: View,
): Promise<readonly Contradiction[]> {
  if (site.movingTo === undefined || registry !== site.name) return [];
  const atNew = await pool.registry(site.movingTo).find();
  const offer = { site, registry: site.movingTo, found: atNew };
  const left = pool.model.instances.find((instance) => {
    const { endpoint, state, status, registry: home } = instance;
    const [isAtOld, isAtNew] = [found, atNew].map((all) =>
      all.some(
        (one) => one.endpoint === endpoint && (one.address === endpoint || one.status === 'UP'),
      ),
    );
    return (
      state === 'running' &&
      status === 'UP' &&
      (home === registry ||
        (isAtOld === true && isAtNew === false && !mayBeHidden(pool.model, offer, instance)))
    );
  });
  if (left === undefined) return [];
  const detail = `${left.service} at ${left.endpoint} depends on the old registry`;
  return [{ command: 'move --check', detail, other: siteOf(pool.model, left.site) }];
}
