// Answers a plan: which ports an instance has, and whether calls get through. It changes nothing, so previews can ask too.

import { callTarget, readCallTarget, type CallDestination } from '../../model/calls.ts';
import { because, type Reason } from '../../model/reason.ts';
import { RecordError } from '../../model/record-codec.ts';
import { serviceKeyText, withoutVersion, type Service } from '../../model/service.ts';
import { announcedPorts } from '../../registry/codec/dubbo/metadata.ts';
import { Moment, type Clock } from '../../support/clock.ts';
import { hash52 } from '../../support/hash.ts';
import type { LocalCopy } from '../local/local-view.ts';
import { originalOf, type PeerInstance } from '../peers/peer-records.ts';
import type { Contribution } from '../plan/desired.ts';
import { hostOf } from '../rules/address-scope.ts';
import { callableEndpoints } from '../rules/callable-endpoints.ts';
import {
  isRouted,
  stampedPorts,
  type Obstacle,
  type OwnedPort,
  type Route,
} from '../rules/routed-copy.ts';
import type { Listeners, RouteHealth } from './listeners.ts';
import { existingOwner, oldestName, ownerOf, type KnownSites } from './port-owner.ts';
import type { PortTable } from './port-table.ts';

/** What follows from the record of an instance alone. */
interface Needs {
  readonly exported: Service;
  readonly isUp: boolean;
  readonly ports: readonly Omit<Route['ports'][number], 'local'>[];
  readonly leftOut: Route['leftOut'];
  /** The last one, which has the time at which it began. */
  obstacle?: Obstacle | undefined;
}

interface RouterState extends KnownSites {
  readonly leads: boolean;
}

/** Only previews show it. */
const unknownHost = 'pool';

/** `PortKeeper` sets its fields. */
export class Router {
  open: { readonly table: PortTable; readonly listeners: Listeners } | undefined;
  /** The owners for which no port is left. */
  denied: ReadonlySet<string> = new Set();
  isStopping = false;
  readonly #kind: string;
  readonly #isAvailable: boolean;
  readonly #clock: Clock;
  readonly #state: () => RouterState;
  readonly #needs = new WeakMap<PeerInstance, Needs>();

  constructor(kind: string, isAvailable: boolean, clock: Clock, state: () => RouterState) {
    this.#state = state;
    this.#kind = kind;
    this.#isAvailable = isAvailable;
    this.#clock = clock;
  }

  /** The host in the copies, which is the leader's, once it is known. */
  get host(): string | undefined {
    return (
      (this.#state().leads ? undefined : this.open?.table.address) ?? this.open?.listeners.host
    );
  }

  /** Returns `undefined` for an instance that has no endpoints, or is unreadable. `present` is its copy in the registry. */
  routeOf(
    contribution: Contribution,
    source: PeerInstance,
    present: LocalCopy | undefined,
  ): Route | undefined {
    const needs = this.#needsOf(contribution, source);
    if (needs === undefined) return undefined;
    const table = this.open?.table;
    const ports = this.#portsOf(contribution, needs, present);
    const locals = ports.map(({ local }) => local);
    const isDenied = ports.some(({ owner }) => this.denied.has(owner));
    const health = isDenied
      ? this.#now(because('pool-no-port'))
      : this.#healthOf(contribution, source, needs.isUp, locals);
    const wasUp = present?.instance.status === 'UP' && isRouted(present.instance);
    const checking = wasUp || !needs.isUp ? undefined : this.#now(because('pool-checking'));
    const obstacle = health === 'unsure' ? checking : health;
    needs.obstacle = obstacle && {
      ...obstacle,
      since: needs.obstacle?.since ?? obstacle.since,
    };
    const host = this.host ?? unknownHost;
    return {
      host,
      ports,
      kind: this.#kind,
      contentKey: [host, ...ports.flatMap(({ local, owner }) => [local, owner])].join(' '),
      isReady: locals.every((port) => this.host !== undefined && table?.isSaved(port) === true),
      obstacle: needs.obstacle,
      // A copy that exists waits for its ports: their lack is no reason to remove it.
      leftOut:
        isDenied && present === undefined
          ? { code: 'unreachable', reason: because('pool-no-port') }
          : needs.leftOut,
    };
  }

  /** Whether calls of a copy fail as it is in the registry. For those that cannot be written from their record. */
  isBroken(copy: LocalCopy, origin: Contribution['peer'] | undefined): boolean {
    const { instance } = copy;
    if (!isRouted(instance)) return false;
    if (this.open === undefined || this.isStopping) return true;
    const { site, peer, ids } = this.#calledBy(copy, origin);
    const consent = peer?.callConsent(...ids) ?? 'unknown';
    if (consent !== 'allowed' && consent !== 'unknown') return true;
    const { table, listeners } = this.open;
    if (this.host !== undefined && hostOf(instance.endpoints[0] ?? '') !== this.host) return true;
    const ports = stampedPorts(instance);
    if (!listeners.isStarting && ports.some((port) => isLost(table, port, peer))) return true;
    const locals = ports.map(({ local }) => local);
    return typeof listeners.healthOf(site, locals) === 'object';
  }

  /** Whether calls of a copy are known to reach an instance that is up. An uncertain route is neither this nor broken. */
  isWorking(copy: LocalCopy, origin: Contribution['peer']): boolean {
    if (this.open === undefined || this.isBroken(copy, origin)) return false;
    const { peer = origin } = this.#calledBy(copy, origin);
    const { table, listeners } = this.open;
    const arrives = (port: OwnedPort): boolean => {
      const to = table.entries.get(port.local)?.to;
      if (to === undefined || isLost(table, port, peer)) return false;
      const [source, ids] = [instanceAt(to, peer), readCallTarget(to.target)];
      const isUp =
        source?.unproven === false ? this.#needs.get(source)?.isUp : peer.calls.servesKept(...ids);
      return (
        isUp === true &&
        peer.callConsent(...ids) === 'allowed' &&
        listeners.healthOf(to.site, [port.local]) === undefined
      );
    };
    return stampedPorts(copy.instance).every(arrives);
  }

  /** Returns where the first port of a copy leads. */
  destinationOf({ instance }: LocalCopy): CallDestination | undefined {
    const [port] = stampedPorts(instance);
    const { owner, to } = this.open?.table.entries.get(port?.local ?? 0) ?? {};
    return owner === port?.owner ? to : undefined;
  }

  #portsOf(
    { peer, exported }: Contribution,
    needs: Needs,
    present: LocalCopy | undefined,
  ): Route['ports'] {
    const table = this.open?.table;
    const stamped = present === undefined ? [] : stampedPorts(present.instance);
    return needs.ports.map((each) => {
      let { owner } = each;
      if (!stamped.some((port) => port.owner === owner)) {
        const endpoint = {
          site: peer.cluster,
          service: serviceKeyText(exported),
          address: each.address,
        };
        owner = existingOwner(this.#state(), table, endpoint, stamped) ?? owner;
      }
      return { ...each, owner, local: table?.portOf(owner) ?? 0 };
    });
  }

  /** Returns what the ports of a copy lead to. During a move, that may be its twin at the other site. */
  #calledBy(copy: LocalCopy, peer: Contribution['peer'] | undefined) {
    const { stamp } = copy;
    const to = this.destinationOf(copy);
    return to === undefined || to.site === stamp.originCluster
      ? {
          site: stamp.originCluster,
          peer,
          ids: [stamp.originService, stamp.originInstance] as const,
        }
      : {
          site: to.site,
          peer: this.#state().peers.all.get(to.site),
          ids: readCallTarget(to.target),
        };
  }

  #healthOf(
    { peer, source }: Contribution,
    { instanceId, unproven }: PeerInstance,
    isUp: boolean,
    ports: readonly number[],
  ): RouteHealth {
    if (!this.#isAvailable) return this.#now(because('pool-unavailable'));
    if (this.isStopping) return this.#now(because('pool-stopped'));
    const { cluster } = peer;
    const isServed = unproven
      ? peer.calls.servesKept(source.serviceId, instanceId)
      : !(isUp && peer.calls.refuses(source.serviceId, instanceId));
    const consent = peer.callConsent(source.serviceId, instanceId);
    // A site says nothing about a service that it has lost.
    const isUnsaid = unproven && isServed === false && consent === 'not-allowed';
    if (consent !== 'allowed' && consent !== 'unknown' && !isUnsaid) {
      return this.#now(because(`pool-${consent}`, { cluster }));
    }
    if (isServed === false) return this.#now(because('pool-not-exported', { cluster }));
    if (this.open === undefined) return 'unsure';
    // After a deliberate stop there, the failure will not be short.
    if (peer.streamState === 'left' && !this.open.listeners.works(cluster)) {
      return this.#now(because('pool-no-path', { cluster }));
    }
    return (
      this.open.listeners.healthOf(cluster, ports) ??
      (consent === 'unknown' || isServed === undefined ? 'unsure' : undefined)
    );
  }

  #now(reason: Reason): Obstacle {
    return { reason, since: new Moment(this.#clock) };
  }

  #needsOf(contribution: Contribution, source: PeerInstance): Needs | undefined {
    const known = this.#needs.get(source);
    if (known?.exported === contribution.exported) return known;
    try {
      const needs = this.#read(contribution, source);
      if (needs !== undefined) this.#needs.set(source, needs);
      return needs;
    } catch (error) {
      if (!(error instanceof RecordError)) throw error;
      return undefined;
    }
  }

  #read(
    { peer, exported, source: { serviceId } }: Contribution,
    source: PeerInstance,
  ): Needs | undefined {
    const original = originalOf(source);
    if (original.endpoints.length === 0) return undefined;
    const none = { exported, isUp: original.status === 'UP', ports: [], leftOut: undefined };
    if (!this.#isAvailable) return none;
    if (this.#kind === 'nacos' && announcedPorts(original.properties).length > 0) {
      return {
        ...none,
        leftOut: { code: 'import-rule', reason: because('pool-dubbo-application') },
      };
    }
    const site = oldestName(this.#state(), peer.cluster);
    const service = serviceKeyText(exported);
    const ports = callableEndpoints(original).map((each) => ({
      ...each,
      owner: ownerOf({ site, service, address: each.address }),
      group: hash52(`${site}\n${withoutVersion(service)}\n${each.endpoint}`),
      target: callTarget(serviceId, source.instanceId, each.endpoint),
    }));
    if (ports.length > 0) return { ...none, ports };
    const reason = because('pool-not-tcp', { endpoints: original.endpoints.join(', ') });
    return { ...none, leftOut: { code: 'unreachable', reason } };
  }
}

/** Whether the table says that the port of a copy does not lead to its instance. */
function isLost(
  table: PortTable,
  { local, owner }: OwnedPort,
  peer: Contribution['peer'] | undefined,
): boolean {
  const entry = table.entries.get(local);
  if (entry === undefined) return false;
  if (entry.isGivenUp === true) return true;
  if (entry.owner !== owner) return entry.owner !== '';
  return entry.to === undefined || isUnexported(entry.to, peer);
}

/** Whether a site neither exports an instance, nor serves it for a copy that is kept here. */
export function isUnexported(to: CallDestination, peer: Contribution['peer'] | undefined): boolean {
  const isMissing = instanceAt(to, peer)?.unproven ?? peer?.isCurrent === true;
  const ids = readCallTarget(to.target);
  return isMissing
    ? peer?.calls.servesKept(...ids) === false
    : peer?.calls.refuses(...ids) === true;
}

export function instanceAt(
  { target }: CallDestination,
  peer: Contribution['peer'] | undefined,
): PeerInstance | undefined {
  const [serviceId, instanceId] = readCallTarget(target);
  return peer?.service(serviceId)?.instances.get(instanceId);
}
