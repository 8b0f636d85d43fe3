// Finds the copies that callers here must never get: those that this registry would mix, under one name, with another
// environment or protocol, and those whose name breaks its frameworks. The result follows from what exists, and not from
// what came first.

import { stageOf } from '../../model/environment.ts';
import { serviceCenterKind } from '../../model/frameworks.ts';
import type { Reason } from '../../model/reason.ts';
import { RecordError } from '../../model/record-codec.ts';
import { withoutVersion, type Instance } from '../../model/service.ts';
import { dubboServiceKey, isDubboApplication } from '../../registry/codec/dubbo/metadata.ts';
import { breaksGateways } from '../../registry/codec/gateway-names.ts';
import type { Clock } from '../../support/clock.ts';
import type { LocalCopy, LocalService, LocalView } from '../local/local-view.ts';
import { originalOf, type PeerInstance } from '../peers/peer-records.ts';
import type { PeerRegistry } from '../peers/peer-registry.ts';
import { reconnectMs } from '../rules/absence.ts';
import { isDubbo, roughName } from '../rules/dubbo-names.ts';
import { isNamed } from '../rules/rules.ts';
import type { Contributions } from './contributions.ts';
import type { Derived } from './derived-copies.ts';
import type { Contribution, DesiredInstance } from './desired.ts';
import { allScopes, nameAt, type NamingDriver } from './lookup-names.ts';
import { byClaim, isOtherEnvironment, memberOf, stageAtHome, type Member } from './members.ts';
import {
  barredByEnvironment,
  barredByName,
  barredByProtocol,
  type Holder,
} from './merge-remedy.ts';
import {
  byPreference,
  dubbo,
  http,
  protocolsAt,
  speakerOf,
  tellingPortOf,
  type Speaker,
} from './protocols.ts';

/** A bar outlasts its cause by this long, so that callers get nothing else while the holder of the name restarts. */
const lingerMs = 300_000;

/** The other kinds change the names that would break a gateway. */
const kindsWithGateways = new Set(['eureka', 'consul', 'nacos', 'zookeeper']);

export interface BarsOptions {
  readonly cluster: string;
  readonly driver: NamingDriver;
  readonly clock: Pick<Clock, 'monotonicMs'>;
  readonly view: Pick<LocalView, 'byKey' | 'namesakes' | 'hasOnlyFamily' | 'nativeNamesakes'>;
  readonly peers: Pick<PeerRegistry, 'originOf'>;
}

/** Returns why an instance of one contribution is never offered. */
export type Bar = (instance: Derived) => Reason | undefined;

/** Instances with the protocol that holds a name. */
interface Rival extends Holder {
  readonly protocol: string;
  readonly ports: ReadonlySet<number | undefined>;
}

/** By protocol. */
type Spoken = Map<
  string,
  { readonly members: Set<Member>; readonly ports: Set<number | undefined> }
>;

/** All that callers get under the name of a service, including itself. */
interface Beside {
  /** One family may have thousands of versions, so its members are only made when they are needed. */
  readonly natives: () => Iterable<Member>;
  readonly members: () => readonly Member[];
  /** Whether they are all versions of one service, so that none keeps the name from another. */
  readonly isOneFamily: boolean;
  /** The results of `#rivalOf`, by protocols. */
  readonly rivals: Map<string, Rival | undefined>;
}

type Lingering<Cause> = { readonly cause: Cause; endedMs?: number } | undefined;

export class Bars {
  readonly #options: BarsOptions;
  readonly #contributions: Contributions;
  readonly #derive: (contribution: Contribution, source: PeerInstance) => Derived;
  readonly #environments = new WeakMap<Contribution, Lingering<Holder>>();
  /** By the protocols that are barred. */
  readonly #rivals = new WeakMap<Contribution, Map<string, Lingering<Rival>>>();

  constructor(
    options: BarsOptions,
    contributions: Contributions,
    derive: (contribution: Contribution, source: PeerInstance) => Derived,
  ) {
    this.#options = options;
    this.#contributions = contributions;
    this.#derive = derive;
  }

  /** Returns the keys of the services that callers may get together with those of this `roughName`. */
  namesakes(name: string): ReadonlySet<string> {
    return new Set([...this.#contributions.namesakes(name), ...this.#options.view.namesakes(name)]);
  }

  hasNamesakes(name: string, keyText: string): boolean {
    for (const keys of [this.#contributions.namesakes(name), this.#options.view.namesakes(name)])
      for (const other of keys) if (other !== keyText) return true;
    return false;
  }

  /** Whether a service here has such a name, apart from those that are called `except`. */
  isTaken(name: string, except?: string): boolean {
    return [...this.namesakes(roughName({ name }))].some((keyText) =>
      this.#membersIn(keyText).some(({ here }) => here.name !== except),
    );
  }

  /** Returns the bar of each contribution to one service, during one plan. There may be thousands. */
  inOneService(): (contribution: Contribution) => Bar {
    let last: Beside | undefined;
    const beside = (own: Member): Beside =>
      last?.isOneFamily === true ? last : (last = this.#beside(own));
    return (contribution) => this.#of(contribution, beside);
  }

  #of(contribution: Contribution, besideOf: (own: Member) => Beside): Bar {
    const { verdict, peer, service } = contribution;
    const rules = this.#contributions.rules.source;
    // What moves away from here had its name here before.
    if (!verdict.included || peer.cluster === rules.moves?.successor?.site) return () => undefined;
    const isTaken = (name: string): boolean => this.isTaken(name, service.name);
    const own = memberOf(contribution);
    if (this.#breaksFrameworks(contribution)) {
      const reason = barredByName(own, rules, isTaken);
      return () => reason;
    }
    if (verdict.merge) return () => undefined;
    const beside = besideOf(own);
    const member = beside.isOneFamily ? undefined : this.#holderFor(own, beside.members());
    const holder = this.#linger(this.#environments, contribution, member && { member });
    if (holder !== undefined) {
      const reason = barredByEnvironment(own, holder, rules, isTaken);
      // Nobody calls an application that only consumes.
      return ({ endpoints }) => (endpoints.length === 0 ? undefined : reason);
    }
    if (isDubbo(service)) return () => undefined;
    const found = new Map<string, { reason: Reason; ports: Rival['ports'] } | undefined>();
    return (instance) => {
      const protocols = protocolsAt(this.#options.driver.kind, instance.protocols);
      const slot = protocols.join();
      if (slot === '') return undefined;
      if (!found.has(slot)) found.set(slot, this.#mixed(own, instance, beside, isTaken));
      const { reason, ports } = found.get(slot) ?? {};
      const port = reason && tellingPortOf(instance);
      return port !== undefined && ports?.has(port) === true ? undefined : reason;
    };
  }

  /** Returns why a copy must leave although its site has not sent its export: natives of another environment or protocol have taken its name. */
  ofUnheard({ instance, stamp }: LocalCopy, local: LocalService): Reason | undefined {
    const { driver, peers } = this.#options;
    const { service, keyText } = local;
    const { originCluster: cluster } = stamp;
    const peer = peers.originOf(cluster);
    const rules = this.#contributions.rules.source;
    // The export, which knows more, usually arrives a moment after our start.
    if (peer === undefined || peer.heardHere || peer.listeningForMs < reconnectMs) return undefined;
    const mayBeWanted =
      rules.import.some(({ merge }) => merge === true) || cluster === rules.moves?.successor?.site;
    if (mayBeWanted || instance.endpoints.length === 0) return undefined;
    const home = { cluster, kind: undefined, ignoresCase: undefined };
    const family = withoutVersion(keyText);
    const own = { service, here: service, family, local, home, isNative: false };
    const beside = this.#beside(own);
    const members = () => [...beside.natives()];
    const isTaken = (name: string): boolean => this.isTaken(name, service.name);
    // Without the original's key, nothing tells which parts of this one a rule has set.
    const mayBeRenamed = rules.import.some(({ rename }) => rename !== undefined);
    const member = mayBeRenamed || beside.isOneFamily ? undefined : this.#holderFor(own, members());
    if (member !== undefined) return barredByEnvironment(own, { member }, rules, isTaken);
    const { protocols: all, port } = speakerOf(instance);
    const protocols = protocolsAt(driver.kind, all);
    if (isDubbo(service) || protocols.length === 0) return undefined;
    const rival = this.#rivalOf(protocols, { ...beside, members });
    if (rival === undefined || (port !== undefined && rival.ports.has(port))) return undefined;
    const barred = { protocol: protocols[0] ?? '', original: instance, isWhole: true };
    return barredByProtocol(own, barred, rival, rules, isTaken);
  }

  /** Returns the services whose natives callers get together with a contribution. */
  nativesBeside(contribution: Contribution): readonly LocalService[] {
    return [...this.#beside(memberOf(contribution)).natives()].flatMap(({ local }) => local ?? []);
  }

  /** Whether a new copy waits for the rest of its site's first export, which may hold what bars it. */
  isEarly({ contribution, source }: DesiredInstance): boolean {
    const { peer, service } = contribution;
    if (!peer.isInFirstSnapshot) return false;
    const keepsApart = this.#options.driver.kind === serviceCenterKind;
    const isStaged = !keepsApart && stageOf(allScopes.map((scope) => service[scope])) !== '';
    return isStaged || (this.#derive(contribution, source).protocols[0] ?? http) !== http;
  }

  #breaksFrameworks({ service, verdict, exported, keyText }: Contribution): boolean {
    const { driver, view } = this.#options;
    if (!breaksGateways(service.name) || !kindsWithGateways.has(driver.kind)) return false;
    // These are in a folder that gateways do not read.
    if (driver.kind === 'zookeeper' && dubboServiceKey in service.properties) return false;
    if (isNamed(verdict) && exported.name === service.name) return false;
    return (view.byKey(keyText)?.natives.size ?? 0) === 0;
  }

  #beside(own: Member): Beside {
    const { view } = this.#options;
    const rough = roughName(own.here);
    const membersIn = (keys: Iterable<string>) => [...keys].flatMap((key) => this.#membersIn(key));
    const rivals = new Map<string, Rival | undefined>();
    if ([view, this.#contributions].every((each) => each.hasOnlyFamily(rough, own.family))) {
      const natives = () => this.#nativesIn(view.nativeNamesakes(rough));
      const members = () => membersIn(this.namesakes(rough));
      return { natives, members, isOneFamily: true, rivals };
    }
    const all = membersIn(this.namesakes(rough));
    // The other families may have no member, such as when a rule excludes them.
    const isOneFamily = all.every(({ family }) => family === own.family);
    const name = isOneFamily ? undefined : this.#nameOf(own);
    const members = all.filter(
      (each) => each.family === own.family || (name !== undefined && this.#nameOf(each) === name),
    );
    const natives = () => members.filter(({ isNative }) => isNative);
    return { natives, members: () => members, isOneFamily, rivals };
  }

  *#nativesIn(keys: Iterable<string>): Iterable<Member> {
    for (const keyText of keys) yield* this.#membersIn(keyText).filter(({ isNative }) => isNative);
  }

  #membersIn(keyText: string): readonly Member[] {
    const { cluster, driver, view } = this.#options;
    const members = [...this.#contributions.withAliases(keyText)]
      .filter(({ verdict, peer }) => verdict.included && !peer.isClosed)
      .map(memberOf);
    const local = view.byKey(keyText);
    if (local === undefined) return members;
    const { service } = local;
    const known = { service, here: service, family: withoutVersion(keyText), local };
    if (local.natives.size > 0) {
      const home = { cluster, kind: driver.kind, ignoresCase: driver.ignoresCase === true };
      members.push({ ...known, home, isNative: true });
    }
    // After a restart, copies keep their name until their site has sent its export.
    const site = members.some(({ isNative }) => !isNative)
      ? undefined
      : this.#unheard(local).next().value?.stamp.originCluster;
    if (site !== undefined) {
      const home = { cluster: site, kind: undefined, ignoresCase: undefined };
      members.push({ ...known, home, isNative: false });
    }
    return members;
  }

  *#unheard({ copies }: LocalService): Generator<LocalCopy, undefined> {
    for (const copy of copies.values()) {
      const { originCluster, originService } = copy.stamp;
      const source = this.#options.peers.originOf(originCluster)?.service(originService);
      if (source?.record === undefined) yield copy;
    }
  }

  #nameOf(member: Member): string | undefined {
    const { driver } = this.#options;
    const sample = sampleOf(member);
    const isCalled = sample !== undefined && sample.endpoints.length > 0;
    return nameAt(driver, isCalled ? sample : anyInstance, member.here)?.together;
  }

  /** Returns the service of another environment that keeps the name of `own`. */
  #holderFor(own: Member, members: readonly Member[]): Member | undefined {
    // There, each environment gets a Service of its own.
    if (this.#options.driver.kind === 'kubernetes') return undefined;
    const others = members.filter(({ family }) => family !== own.family);
    if (others.length === 0) return undefined;
    const { predecessor } = this.#contributions.rules.source.moves ?? {};
    const bars = (holder: Member, member: Member): boolean => {
      // The applications that have moved here are those of the former site.
      if (holder.isNative && member.home.cluster === predecessor) return false;
      // A ServiceCenter keeps services without instances for ever. Only production keeps its name that long.
      const isEmpty = holder.contribution?.source.instances.size === 0;
      if (isEmpty && (stageAtHome(holder) !== '' || stageAtHome(member) === '')) return false;
      return isOtherEnvironment(holder, member) && byClaim(holder, member) < 0;
    };
    const holders = others.filter((each) => bars(each, own)).sort(byClaim);
    return holders.find((holder) => !members.some((each) => bars(each, holder)));
  }

  #mixed(
    own: Member,
    { protocols: all, source, contribution }: Derived,
    beside: Beside,
    isTaken: (name: string) => boolean,
  ): { reason: Reason; ports: Rival['ports'] } | undefined {
    const { kind } = this.#options.driver;
    const protocols = protocolsAt(kind, all);
    const isApplication =
      protocols[0] === dubbo && isDubboApplication(originalOf(source).properties);
    // Its driver writes no node for an application of Dubbo.
    if (isApplication && kind === 'zookeeper') return undefined;
    const slot = protocols.join();
    const { rivals } = beside;
    if (!rivals.has(slot)) rivals.set(slot, this.#rivalOf(protocols, beside));
    const found = rivals.get(slot);
    const lingering = this.#rivals.get(contribution) ?? new Map<string, Lingering<Rival>>();
    const isOwn = found?.member.contribution === contribution;
    // A service may change its own protocol.
    const rival = isOwn ? found : this.#linger(lingering, slot, found);
    if (lingering.size > 0) this.#rivals.set(contribution, lingering);
    if (rival === undefined) return undefined;
    const isWhole = [...this.#speakersOf(own)].every((each) => each.protocols[0] === all[0]);
    const barred = { protocol: protocols[0] ?? '', original: originalOf(source), isWhole };
    return {
      reason: barredByProtocol(own, barred, rival, this.#contributions.rules.source, isTaken),
      ports: isApplication ? new Set() : rival.ports,
    };
  }

  /** Returns who holds the name with another protocol: the natives or, without any, the preferred copies. */
  #rivalOf(protocols: readonly string[], beside: Beside): Rival | undefined {
    const ofNatives: Spoken = new Map();
    for (const native of beside.natives()) {
      this.#addSpoken(ofNatives, native);
      if (protocols.some((protocol) => ofNatives.has(protocol))) return undefined;
    }
    if (ofNatives.size > 0) return preferredIn(ofNatives, protocols);
    // A Service has a port for each protocol of its copies.
    if (protocols.includes(http) || this.#options.driver.kind === 'kubernetes') return undefined;
    const ofCopies: Spoken = new Map();
    const members = beside.members();
    for (const member of members) {
      if (beside.isOneFamily || this.#holderFor(member, members) === undefined)
        this.#addSpoken(ofCopies, member);
    }
    return preferredIn(ofCopies, protocols);
  }

  #addSpoken(spoken: Spoken, member: Member): void {
    for (const { protocols, port } of this.#speakersOf(member, true)) {
      // Callers at most registries only get the main port.
      for (const protocol of protocolsAt(this.#options.driver.kind, protocols)) {
        const speakers = spoken.get(protocol) ?? { members: new Set(), ports: new Set() };
        spoken.set(protocol, speakers);
        speakers.members.add(member);
        speakers.ports.add(port);
      }
    }
  }

  *#speakersOf({ contribution, local, isNative }: Member, holdsName = false): Iterable<Speaker> {
    if (isNative) {
      for (const native of local?.natives.values() ?? []) yield speakerOf(native);
      return;
    }
    for (const source of contribution?.source.instances.values() ?? []) {
      const derived = contribution && this.#derive(contribution, source);
      if (derived === undefined || derived.problem !== undefined) continue;
      // A fallback never displaces a copy that works.
      if (holdsName && (derived.status !== 'UP' || derived.isHostLocal)) continue;
      yield { protocols: derived.protocols, port: tellingPortOf(derived) };
    }
    const there = local ?? this.#options.view.byKey(contribution?.keyText ?? '');
    for (const { instance } of there ? this.#unheard(there) : []) yield speakerOf(instance);
  }

  #linger<Key, Cause extends Holder>(
    known: Pick<Map<Key, Lingering<Cause>>, 'get' | 'delete'> & {
      set(key: Key, value: Lingering<Cause>): unknown;
    },
    key: Key,
    cause: Cause | undefined,
  ): Cause | undefined {
    if (cause !== undefined) known.set(key, { cause });
    const last = known.get(key);
    if (cause !== undefined || last === undefined) return cause;
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs - (last.endedMs ??= nowMs) < lingerMs) return { ...last.cause, hasLeft: true };
    known.delete(key);
    return undefined;
  }
}

/** Returns who speaks the preferred protocol, unless that is one of `own`. */
function preferredIn(spoken: Spoken, own: readonly string[]): Rival | undefined {
  const [preferred] = [...spoken].sort(([one], [other]) => byPreference(one, other));
  if (preferred === undefined || own.includes(preferred[0])) return undefined;
  const [protocol, { members, ports }] = preferred;
  const member = [...members].reduce((best, each) => (byClaim(each, best) < 0 ? each : best));
  return { member, protocol, ports };
}

function sampleOf({ contribution, local, isNative }: Member): Instance | undefined {
  if (isNative) return local?.natives.values().next().value;
  const first = contribution?.source.instances.values().next().value;
  try {
    return first ? originalOf(first) : local?.copies.values().next().value?.instance;
  } catch (error) {
    if (error instanceof RecordError) return undefined;
    throw error;
  }
}

/** Stands in for the instances of a service that has none now. */
const anyInstance: Instance = {
  serviceId: '',
  instanceId: '',
  endpoints: ['rest://192.0.2.1:80'],
  hostName: '',
  status: 'UP',
  properties: {},
  healthCheck: undefined,
  dataCenterInfo: undefined,
  version: '',
};
