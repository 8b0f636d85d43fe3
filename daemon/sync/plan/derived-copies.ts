// Derives the copy of one instance of a peer under one set of rules: its id, its content, or why there is none.

import { serviceCenterKind } from '../../model/frameworks.ts';
import { because, verbatim, type Reason } from '../../model/reason.ts';
import { RecordError } from '../../model/record-codec.ts';
import type { Instance } from '../../model/service.ts';
import { readInstanceStamp, stampKeys } from '../../model/stamp.ts';
import { hasSameEndpoints } from '../../registry/codec/instance-fields.ts';
import { memoised } from '../../support/memoised.ts';
import type { LocalView } from '../local/local-view.ts';
import { originalOf, type PeerInstance } from '../peers/peer-records.ts';
import { leaseSecondsFor } from '../rules/absence.ts';
import { hostLocalReason } from '../rules/address-scope.ts';
import {
  asAdopted,
  buildCopy,
  copyHash,
  copyInstanceId,
  firstIdOf,
  idAtAddress,
  type CopyOptions,
} from '../rules/copy.ts';
import { copiedStatus, outOfServiceAt } from '../rules/copy-status.ts';
import { routed, type Route } from '../rules/routed-copy.ts';
import { choiceFor } from '../rules/rules.ts';
import type { RuleVerdict } from '../rules/verdict.ts';
import type { Contribution, DesiredInstance } from './desired.ts';
import { isIdFree, needsOwnId } from './kept-ids.ts';
import { protocolsOf } from './protocols.ts';

/**
 * What follows from the record of a peer's instance, cached with it until its rules or its route change it. While
 * nothing is wrong with the instance, all plans use this very object as its desired copy.
 */
export interface Derived extends DesiredInstance {
  /** The kind of its registry, which a site may tell after its records. */
  readonly originKind: string | undefined;
  /** `protocolsOf` its original. */
  readonly protocols: readonly string[];
  readonly problem: Problem | undefined;
  readonly minLeaseSeconds: number;
}

interface Problem {
  readonly code: 'import-rule' | 'unreadable' | 'echo';
  readonly reason: Reason;
}

type CopyContent = Pick<CopyOptions, 'quarantined' | 'epoch' | 'localServiceId' | 'copyId'> &
  Pick<DesiredInstance, 'route'>;

export interface DerivedOptions {
  /** The kind of the registry here. */
  readonly kind: string;
  readonly normalise: (instance: Instance) => Instance;
  /** Copies get at least this lease, even if their policy is shorter. */
  readonly minLeaseSeconds: number;
  readonly view: Pick<LocalView, 'addresses' | 'adopted' | 'byKey'>;
  /** The rules are only tried out, so they leave the cached copies of the rules in force alone. */
  readonly isPreview?: boolean;
}

export class DerivedCopies {
  readonly #kind: string;
  readonly #contributionsTo: (keyText: string) => Iterable<Contribution>;
  readonly #normalise: DerivedOptions['normalise'];
  readonly #minLeaseSeconds: number;
  readonly #view: DerivedOptions['view'];
  readonly #isPreview: boolean;
  /** Those of aliases and previews: an instance has room for one `Derived` only. */
  readonly #aside = new WeakMap<Contribution, WeakMap<PeerInstance, Derived>>();

  constructor(
    { kind, normalise, minLeaseSeconds, view, isPreview = false }: DerivedOptions,
    contributionsTo: (keyText: string) => Iterable<Contribution>,
  ) {
    this.#kind = kind;
    this.#contributionsTo = contributionsTo;
    this.#normalise = normalise;
    this.#minLeaseSeconds = minLeaseSeconds;
    this.#view = view;
    this.#isPreview = isPreview;
  }

  /** Returns the id under which the registry has or had the copy. A new address changes it later, in `readdressed`. */
  copyId(contribution: Contribution, source: PeerInstance): string {
    const { cluster } = contribution.peer;
    const { serviceId } = contribution.source;
    if (contribution.aliasOf !== undefined) {
      const instanceId = `${source.instanceId}\n${contribution.service.name}`;
      return this.#latestId(contribution, copyInstanceId({ cluster, serviceId, instanceId }));
    }
    return (
      this.#adoptedOf(contribution, source)?.instanceId ??
      (this.#keepsId(contribution, source)
        ? source.instanceId
        : this.#latestId(
            contribution,
            copyInstanceId({ cluster, serviceId, instanceId: source.instanceId }),
          ))
    );
  }

  /** Returns `wanted` with a new id, if callers know its present one with another address (local/copy-addresses.ts). */
  readdressed(wanted: DesiredInstance): DesiredInstance {
    const { contribution, source, adopted, quarantined, route, endpoints } = wanted;
    if (adopted !== undefined || wanted.copyId === source.instanceId) return wanted;
    // It has no new address before it has its ports.
    if (route?.isReady === false) return wanted;
    const latest = this.#latest(contribution, wanted.copyId);
    if (latest === undefined || hasSameEndpoints(latest, wanted)) return wanted;
    const copyId = idAtAddress(wanted.copyId, endpoints);
    const { hash } = this.read(contribution, source, quarantined, route, copyId);
    return { ...wanted, copyId, hash };
  }

  #latestId(contribution: Contribution, copyId: string): string {
    return this.#latest(contribution, copyId)?.instanceId ?? firstIdOf(copyId);
  }

  #latest({ keyText }: Contribution, copyId: string) {
    if (this.#kind !== serviceCenterKind) return undefined;
    return this.#view.addresses.latest(firstIdOf(copyId), this.#view.byKey(keyText)?.copies);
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
    const known = this.#known(contribution, source)?.copyId;
    return known === undefined
      ? this.copyId(contribution, source)
      : this.#latestId(contribution, known);
  }

  /** Returns the copy with whichever status and route it was last derived. */
  peek(contribution: Contribution, source: PeerInstance): Derived {
    const known = this.#known(contribution, source);
    return known?.contribution === contribution ? known : this.cached(contribution, source, false);
  }

  #known(contribution: Contribution, source: PeerInstance): Derived | undefined {
    const own = source.derived as Derived | undefined;
    if (this.#isCachedInSource(contribution)) return own;
    return this.#aside.get(contribution)?.get(source) ?? (contribution.aliasOf ? undefined : own);
  }

  #isCachedInSource({ aliasOf }: Contribution): boolean {
    return aliasOf === undefined && !this.#isPreview;
  }

  cached(
    contribution: Contribution,
    source: PeerInstance,
    quarantined: boolean,
    route?: Route,
  ): Derived {
    const last = this.#known(contribution, source);
    const known = last && this.#hasId(last, contribution) ? last : undefined;
    const isCurrent =
      known?.quarantined === quarantined &&
      known.route?.contentKey === route?.contentKey &&
      known.originKind === contribution.peer.registryKind;
    if (isCurrent && known.contribution === contribution) return known;
    const derived =
      isCurrent && this.#derivesAlike(known, contribution)
        ? { ...known, contribution }
        : this.read(contribution, source, quarantined, route, known?.copyId);
    if (this.#isCachedInSource(contribution)) source.derived = derived;
    else {
      const aside = this.#aside.get(contribution) ?? new WeakMap<PeerInstance, Derived>();
      this.#aside.set(contribution, aside.set(source, derived));
    }
    return derived;
  }

  /** Whether `copyId` would still return the id of a known copy. */
  #hasId({ copyId, adopted, source }: Derived, contribution: Contribution): boolean {
    return (
      copyId === this.#latestId(contribution, copyId) &&
      adopted === this.#adoptedOf(contribution, source) &&
      (adopted !== undefined ||
        (copyId === source.instanceId) === this.#keepsId(contribution, source))
    );
  }

  /** Whether other rules lead to the same copy. Most do, and deriving 150,000 again takes seconds. */
  #derivesAlike(
    { contribution: before, source, problem, minLeaseSeconds }: Derived,
    after: Contribution,
  ): boolean {
    return (
      // A problem may name its rule.
      problem === undefined &&
      minLeaseSeconds === this.#minLeaseSeconds &&
      before.exported === after.exported &&
      copyingOf(before.verdict) === copyingOf(after.verdict) &&
      (choosingOf(after.verdict) === choosingOf(before.verdict) ||
        !importable(after, source).problem)
    );
  }

  read(
    contribution: Contribution,
    source: PeerInstance,
    quarantined: boolean,
    route?: Route,
    copyId = this.copyId(contribution, source),
  ): Derived {
    const adopted = this.#adoptedOf(contribution, source);
    const options = { quarantined, epoch: 0, localServiceId: '', copyId, route };
    const { original, problem } = importable(contribution, source);
    const copy = original && this.#copy(contribution, original, options, adopted);
    // A list that has grown keeps room for 17 entries, and its copy does not.
    const endpoints = copy?.endpoints.slice() ?? [];
    return {
      contribution,
      source,
      copyId,
      hash: copy === undefined ? 0 : copyHash(copy),
      adopted,
      status: original?.status ?? 'DOWN',
      quarantined,
      kept: undefined,
      fallback: undefined,
      endpoints,
      isHostLocal: route === undefined && hostLocalReason(endpoints) !== undefined,
      route,
      originKind: contribution.peer.registryKind,
      protocols: original === undefined ? [] : protocolsOf(original),
      problem,
      minLeaseSeconds: this.#minLeaseSeconds,
    };
  }

  /** Builds the content of a copy; throws `RecordError` if the payload cannot be read. */
  build(wanted: DesiredInstance, epoch: number, localServiceId: string): Instance {
    const { contribution, source, quarantined, copyId, adopted, route } = wanted;
    const options = { quarantined, epoch, localServiceId, copyId, route };
    // With the id and the endpoints that are in memory already.
    const original = { ...originalOf(source), instanceId: source.instanceId };
    const copy = this.#copy(contribution, original, options, adopted);
    return hasSameEndpoints(copy, wanted) ? { ...copy, endpoints: wanted.endpoints } : copy;
  }

  #copy(
    contribution: Contribution,
    original: Instance,
    options: CopyContent,
    adopted: Instance | undefined,
  ): Instance {
    const built = copyOf(contribution, original, options, this.#minLeaseSeconds);
    const status = options.quarantined
      ? outOfServiceAt(this.#kind)
      : copiedStatus(built.status, this.#kind);
    const copy = status === built.status ? built : { ...built, status };
    return this.#normalise(adopted === undefined ? copy : asAdopted(copy, adopted.instanceId));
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

/** All that `copyOf` reads of a verdict. */
const copyingOf = memoised(({ endpoints, absence }: RuleVerdict) =>
  JSON.stringify([endpoints, leaseSecondsFor(absence)]),
);

/** All that `importable` reads of it. */
const choosingOf = memoised(({ included, choose, sources }: RuleVerdict) =>
  JSON.stringify([included, choose && sources]),
);

/** Returns the instance as its peer exports it, or why it can have no copy. */
function importable(
  { verdict, exported }: Contribution,
  source: PeerInstance,
): { readonly original?: Instance; readonly problem?: Problem } {
  const unusable = (code: Problem['code'], reason: Reason) => ({ problem: { code, reason } });
  if (!verdict.included)
    return unusable('import-rule', because('excluded', { rule: verdict.ruleName }));
  try {
    const original = originalOf(source);
    if (original.instanceId !== source.instanceId) {
      return unusable('unreadable', because('other-id'));
    }
    const stamp = readInstanceStamp(original.properties);
    if (stamp !== undefined) {
      return unusable('echo', because('echo', { cluster: stamp.originCluster }));
    }
    const { included, ruleName } = choiceFor(verdict, original, exported);
    return included
      ? { original }
      : unusable('import-rule', because('excluded', { rule: ruleName }));
  } catch (error) {
    if (!(error instanceof RecordError)) throw error;
    return unusable('unreadable', verbatim(error.message));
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
    leaseSeconds: Math.max(minLeaseSeconds, leaseSecondsFor(verdict.absence)),
  });
  if (aliasOf === undefined) return copy;
  return { ...copy, properties: { ...copy.properties, [stampKeys.alias]: 'true' } };
}
