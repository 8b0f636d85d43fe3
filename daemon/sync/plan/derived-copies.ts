// Derives the copy of one instance of a peer under one set of rules: its id, its content, or why there is none.

import { serviceCenterKind } from '../../model/frameworks.ts';
import { because, verbatim, type Reason } from '../../model/reason.ts';
import { RecordError } from '../../model/record-codec.ts';
import type { Instance } from '../../model/service.ts';
import { readInstanceStamp, stampKeys } from '../../model/stamp.ts';
import { ownText } from '../../support/compact-strings.ts';
import type { LocalView } from '../local/local-view.ts';
import { originalOf, type PeerInstance } from '../peers/peer-records.ts';
import { leaseSecondsFor } from '../rules/absence.ts';
import { hostLocalReason } from '../rules/address-scope.ts';
import {
  asAdopted,
  buildCopy,
  copyHash,
  copyInstanceId,
  endpointKeys,
  type CopyOptions,
} from '../rules/copy.ts';
import { copiedStatus, outOfServiceAt } from '../rules/copy-status.ts';
import { routed, type Route } from '../rules/routed-copy.ts';
import { choiceFor } from '../rules/rules.ts';
import type { Contribution, DesiredInstance } from './desired.ts';
import { isIdFree, needsOwnId } from './kept-ids.ts';

/** Derived from the payload of a peer's instance, and cached with it until the payload, the rules or its route change. */
export interface Derived {
  readonly rulesVersion: number;
  /** The kind of its registry, which a site may tell after its records. */
  readonly originKind: string | undefined;
  readonly quarantined: boolean;
  readonly adopted: Instance | undefined;
  readonly copyId: string;
  readonly hash: number;
  readonly endpoints: readonly string[];
  readonly isHostLocal: boolean;
  /** `Route.contentKey`. */
  readonly routeKey?: string;
  readonly problem:
    | { readonly code: 'import-rule' | 'unreadable' | 'echo'; readonly reason: Reason }
    | undefined;
}

type CopyContent = Pick<CopyOptions, 'quarantined' | 'epoch' | 'localServiceId' | 'copyId'> &
  Pick<DesiredInstance, 'route'>;

let rulesVersions = 0;

export interface DerivedOptions {
  /** The kind of the registry here. */
  readonly kind: string;
  readonly normalise: (instance: Instance) => Instance;
  /** Copies get at least this lease, even if their policy is shorter. */
  readonly minLeaseSeconds: number;
  readonly view: Pick<LocalView, 'adopted' | 'byKey'>;
}

export class DerivedCopies {
  readonly #version = ++rulesVersions;
  readonly #kind: string;
  readonly #contributionsTo: (keyText: string) => Iterable<Contribution>;
  readonly #normalise: DerivedOptions['normalise'];
  readonly #minLeaseSeconds: number;
  readonly #view: DerivedOptions['view'];
  /** An instance has room for one `Derived` only. */
  readonly #ofAliases = new WeakMap<Contribution, WeakMap<PeerInstance, Derived>>();

  constructor(
    { kind, normalise, minLeaseSeconds, view }: DerivedOptions,
    contributionsTo: (keyText: string) => Iterable<Contribution>,
  ) {
    this.#kind = kind;
    this.#contributionsTo = contributionsTo;
    this.#normalise = normalise;
    this.#minLeaseSeconds = minLeaseSeconds;
    this.#view = view;
  }

  copyId(contribution: Contribution, source: PeerInstance): string {
    const { cluster } = contribution.peer;
    const { serviceId } = contribution.source;
    if (contribution.aliasOf !== undefined) {
      const instanceId = `${source.instanceId}\n${contribution.service.name}`;
      return copyInstanceId({ cluster, serviceId, instanceId });
    }
    return (
      this.#adoptedOf(contribution, source)?.instanceId ??
      (this.#keepsId(contribution, source)
        ? source.instanceId
        : copyInstanceId({ cluster, serviceId, instanceId: source.instanceId }))
    );
  }

  #keepsId(contribution: Contribution, source: PeerInstance): boolean {
    if (this.#kind !== serviceCenterKind || !needsOwnId(contribution, source)) return false;
    const { keyText } = contribution;
    return isIdFree(
      contribution,
      source,
      this.#view.byKey(keyText),
      this.#contributionsTo(keyText),
    );
  }

  /** Returns `copyId` without hashing, if the copy was derived before. */
  knownId(contribution: Contribution, source: PeerInstance): string {
    return this.#known(contribution, source)?.copyId ?? this.copyId(contribution, source);
  }

  #known(contribution: Contribution, source: PeerInstance): Derived | undefined {
    return contribution.aliasOf === undefined
      ? (source.derived as Derived | undefined)
      : this.#ofAliases.get(contribution)?.get(source);
  }

  cached(
    contribution: Contribution,
    source: PeerInstance,
    quarantined: boolean,
    route?: Route,
  ): Derived {
    const known = this.#known(contribution, source);
    const isCurrent =
      known?.rulesVersion === this.#version &&
      known.quarantined === quarantined &&
      known.routeKey === route?.contentKey &&
      known.originKind === contribution.peer.registryKind &&
      known.adopted === this.#adoptedOf(contribution, source) &&
      (known.adopted !== undefined ||
        (known.copyId === source.instanceId) === this.#keepsId(contribution, source));
    if (isCurrent) return known;
    const derived = this.read(contribution, source, quarantined, route);
    if (contribution.aliasOf === undefined) source.derived = derived;
    else {
      const ofAlias = this.#ofAliases.get(contribution) ?? new WeakMap<PeerInstance, Derived>();
      this.#ofAliases.set(contribution, ofAlias.set(source, derived));
    }
    return derived;
  }

  read(
    contribution: Contribution,
    source: PeerInstance,
    quarantined: boolean,
    route?: Route,
  ): Derived {
    const rulesVersion = this.#version;
    const originKind = contribution.peer.registryKind;
    const adopted = this.#adoptedOf(contribution, source);
    const copyId = this.copyId(contribution, source);
    const unusable = (code: NonNullable<Derived['problem']>['code'], reason: Reason): Derived => {
      const nothing = { hash: 0, endpoints: [], isHostLocal: false };
      return {
        rulesVersion,
        originKind,
        quarantined,
        adopted,
        copyId,
        ...nothing,
        problem: { code, reason },
      };
    };
    try {
      const original = originalOf(source);
      if (original.instanceId !== source.instanceId) {
        return unusable('unreadable', because('other-id'));
      }
      const stamp = readInstanceStamp(original.properties);
      if (stamp !== undefined) {
        return unusable('echo', because('echo', { cluster: stamp.originCluster }));
      }
      const { verdict, exported } = contribution;
      const choice = choiceFor(verdict, original, exported);
      if (!choice.included) {
        return unusable('import-rule', because('excluded', { rule: choice.ruleName }));
      }
      const options = { quarantined, epoch: 0, localServiceId: '', copyId, route };
      const copy = this.#copy(contribution, original, options, adopted);
      const endpoints = endpointKeys(copy).map(ownText);
      const isHostLocal = route === undefined && hostLocalReason(endpoints) !== undefined;
      const hash = copyHash(copy);
      const problem = undefined;
      const derived = {
        rulesVersion,
        originKind,
        quarantined,
        adopted,
        copyId,
        hash,
        endpoints,
        isHostLocal,
        problem,
      };
      return route === undefined ? derived : { ...derived, routeKey: route.contentKey };
    } catch (error) {
      if (!(error instanceof RecordError)) throw error;
      return unusable('unreadable', verbatim(error.message));
    }
  }

  /** Builds the content of a copy; throws `RecordError` if the payload cannot be read. */
  build(wanted: DesiredInstance, epoch: number, localServiceId: string): Instance {
    const { contribution, source, quarantined, copyId, adopted, route } = wanted;
    const options = { quarantined, epoch, localServiceId, copyId, route };
    // With the id that is in memory already.
    const original = { ...originalOf(source), instanceId: source.instanceId };
    const copy = this.#copy(contribution, original, options, adopted);
    // The same for endpoints. Also, a list that a driver has filtered keeps room for 17 entries, and this one does not.
    const endpoints = copy.endpoints.map((endpoint, index) => {
      const cached = wanted.endpoints[index];
      return cached === endpoint ? cached : endpoint;
    });
    return { ...copy, endpoints };
  }

  #copy(
    contribution: Contribution,
    original: Instance,
    options: CopyContent,
    adopted: Instance | undefined,
  ): Instance {
    const { peer, verdict } = contribution;
    const built = copyOf(contribution, original, options, this.#minLeaseSeconds);
    const status = options.quarantined
      ? outOfServiceAt(this.#kind)
      : copiedStatus(built.status, peer.registryKind, this.#kind, verdict.level);
    const copy = status === built.status ? built : { ...built, status };
    if (adopted === undefined) return this.#normalise(copy);
    // An announced absence needs the longer lease.
    const check = this.#minLeaseSeconds === 0 ? adopted.healthCheck : undefined;
    return this.#normalise(asAdopted(copy, adopted.instanceId, check));
  }

  #adoptedOf(
    { peer, source, aliasOf }: Contribution,
    { instanceId }: PeerInstance,
  ): Instance | undefined {
    if (aliasOf !== undefined) return undefined;
    const copy = this.#view.adopted(peer.cluster, instanceId);
    if (copy === undefined) return undefined;
    // The Go syncer has its own ids for the services of a Eureka, so an unknown id proves nothing.
    const named = peer.service(copy.stamp.originService);
    const isOfOther = named !== source && named?.instances.has(instanceId) === true;
    return isOfOther ? undefined : copy.instance;
  }
}

/** Returns the copy of `original` under the rules of its service, before the driver normalises it. */
export function copyOf(
  { peer, verdict, aliasOf }: Contribution,
  original: Instance,
  options: CopyContent,
  minLeaseSeconds = 0,
): Instance {
  const { route } = options;
  const copy = buildCopy(routed(original, route), {
    ...options,
    cluster: peer.cluster,
    endpoints: route === undefined ? verdict.endpoints : [],
    level: verdict.level,
    leaseSeconds: Math.max(minLeaseSeconds, leaseSecondsFor(verdict.absence)),
  });
  if (aliasOf === undefined) return copy;
  return { ...copy, properties: { ...copy.properties, [stampKeys.alias]: 'true' } };
}
