// Where the instances of a service are registered, which of them consumers here find, and the health that follows.

import type { ServiceKey } from './service.ts';

/** What has become of held removals, the most urgent first. */
const decisions = ['waiting', 'keep', 'approved'] as const;
export type Decision = (typeof decisions)[number];

/** Returns the one that stands for several removals: a single one that waits still needs a person. */
export function decisionOf(all: readonly (string | undefined)[]): Decision | undefined {
  return decisions.find((each) => all.includes(each));
}

/** The instances that one site has of one version of a service. */
export interface OriginCounts {
  readonly site: string;
  /** The ids of the service at that site. There are several if a rule has given services the same name. */
  readonly serviceIds: readonly string[];
  /** At that site, as far as it has told. */
  readonly registered: number;
  readonly registeredUp: number;
  /** In the registry here. */
  readonly found: number;
  readonly foundUp: number;
  /** Of `foundUp`: copies that the site no longer lists as UP. */
  readonly outdated: number;
  /** Set if removals of its copies were held, and are not carried out yet. */
  readonly decision?: Decision | undefined;
  /** Of `foundUp`: copies that cannot be reached. */
  readonly unreachable: number;
  /** Of `foundUp`: copies that consumers cannot call as at their site. */
  readonly impaired?: number;
  /** The private network of a copy that is called directly; empty if its address is public. */
  readonly network?: string;
  /** Of `registered`: left out by an export rule if the site is this one, otherwise by an import rule. */
  readonly leftOut: number;
  /** Of `registered`: fallbacks that are kept from callers. */
  readonly withheld?: number;
  /** Of `registeredUp`: those that consumers here find as the instance of the other site of a move, or as another tool's copy. */
  readonly twice?: number;
  /** The site had the last instances of the service, which is reported as an outage. */
  readonly isLost?: boolean;
  /** The rule here that decides about the service; empty if there is none. */
  readonly rule: string;
  /** Only for this site: how many exported instances are UP, and the sites that they are offered to. */
  readonly exportedUp?: number;
  readonly offeredTo?: readonly string[] | undefined;
}

/** One version of a service, under its name here. */
export interface ServicePresence {
  readonly key: ServiceKey;
  /** Empty if the registry here does not have the service. */
  readonly serviceId: string;
  readonly origins: readonly OriginCounts[];
}

export interface Presence {
  /** This site. */
  readonly site: string;
  /** All other sites. */
  readonly peers: readonly string[];
  /** The sites whose figures are current: their registry answers, and they are connected. May include this one. */
  readonly current: ReadonlySet<string>;
  /** The sites that offer some services to some sites only. */
  readonly limited: ReadonlySet<string>;
  /** The other sites at which removals wait. */
  readonly holding?: ReadonlySet<string>;
  /** The other sites that may have lost instances: their registry has lost data, or removals of their copies are held here, also by a decision to keep. */
  readonly doubted?: ReadonlySet<string>;
  /** By site, the networks that only exist there, as far as is known. */
  readonly privateNetworks?: ReadonlyMap<string, readonly string[]>;
  readonly services: readonly ServicePresence[];
}

/** From the worst. */
export const serviceHealths = [
  /** Consumers find instances and none is UP, or the service has lost them all. */
  'down',
  /** Other sites have instances that should be here, and none is. */
  'missing',
  /** No instance is confirmed as UP: the sites that have some are silent, or no longer list them. */
  'unknown',
  /** No instance that is UP can be reached. */
  'unreachable',
  /** The same is likely, because they are in private networks of their sites. */
  'private',
  /** Beside confirmed instances, consumers get copies that their site may have lost. */
  'doubtful',
  /** Consumers cannot call some copies as at their origin. */
  'differs',
  /** Some instances are UP, and some are not. */
  'partial',
  /** A person keeps the copies that their site no longer lists, and nothing else is wrong. */
  'kept',
  /** No site has instances. Many registries keep such services for ever. */
  'empty',
  'well',
  /** A rule keeps all instances out of this site, or callers get better ones under its name. */
  'left-out',
] as const;
export type ServiceHealth = (typeof serviceHealths)[number];

/** What consumers here find. */
export interface Found {
  readonly health: ServiceHealth;
  readonly instances: number;
  /** UP, and confirmed by their site. */
  readonly up: number;
  /** Listed as UP, which their site does not confirm now. */
  readonly kept: number;
}

export function foundHere(
  origins: readonly OriginCounts[],
  {
    site,
    current,
    doubted,
    privateNetworks,
  }: Pick<Presence, 'site' | 'current' | 'doubted' | 'privateNetworks'>,
): Found {
  let [total, up, kept, unreachable, registered, leftOut] = [0, 0, 0, 0, 0, 0];
  let isDoubtful = false;
  /** Of `kept`: by the decision of a person. */
  let chosen = 0;
  for (const origin of origins) {
    const confirmed = current.has(origin.site) ? origin.foundUp - origin.outdated : 0;
    total += origin.found;
    up += confirmed;
    kept += origin.foundUp - confirmed;
    if (origin.decision === 'keep' && current.has(origin.site)) chosen += origin.outdated;
    else isDoubtful ||= origin.foundUp > confirmed && doubted?.has(origin.site) === true;
    unreachable += Math.min(confirmed, origin.unreachable);
    registered += origin.registered;
    leftOut += origin.leftOut + (origin.withheld ?? 0);
  }
  // What stands in for them may be listed under another key, or not at all.
  if (total === 0) total = up = origins.reduce((sum, { twice = 0 }) => sum + twice, 0);
  const isOutOfReach = ({
    site: origin,
    foundUp,
    twice = 0,
    network = '',
  }: OriginCounts): boolean =>
    foundUp + twice === 0 || privateNetworks?.get(origin)?.includes(network) === true;
  const health = (): ServiceHealth => {
    if (!current.has(site)) return 'unknown';
    if (total === 0 && origins.some(({ isLost }) => isLost === true)) return 'down';
    if (total === 0)
      return registered === 0 ? 'empty' : leftOut < registered ? 'missing' : 'left-out';
    if (up === 0) return kept === 0 ? 'down' : kept === chosen ? 'kept' : 'unknown';
    if (unreachable === up) return 'unreachable';
    if (origins.every(isOutOfReach)) return 'private';
    if (isDoubtful) return 'doubtful';
    const differs = (origin: OriginCounts): boolean =>
      (origin.impaired ?? 0) > 0 || (origin.foundUp > 0 && isOutOfReach(origin));
    if (origins.some(differs)) return 'differs';
    return up + kept < total ? 'partial' : chosen > 0 ? 'kept' : 'well';
  };
  return { health: health(), instances: total, up, kept };
}
