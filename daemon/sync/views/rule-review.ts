// What other rules would change: which site gains and loses which services, and which addresses change. Pure.

import type {
  CalledServices,
  Renames,
  RuleEffects,
  ServiceChanges,
  SiteEffect,
} from '../../../proto/gen/syncer/control/v1/rules.ts';
import type {
  Copy,
  CopyComparison,
  RuleInventory,
  RuleSubject,
} from '../../model/rule-inventory.ts';
import type { Rules } from '../../model/rules.ts';
import {
  serviceKeyText,
  serviceTitle,
  versionlessKey,
  type ServiceKey,
} from '../../model/service.ts';
import { memoised } from '../../support/memoised.ts';
import type { Steps } from '../../support/steps.ts';
import { admits } from '../rules/audience.ts';
import { endpointKeys } from '../rules/copy.ts';
import { rewriteEndpoints } from '../rules/rewrites.ts';
import { choiceFor, compileRules, isOfferedTo, verdictOn } from '../rules/rules.ts';
import { contentOf, type RuleVerdict } from '../rules/verdict.ts';
import { ruleUses, ruleWarnings } from './rule-uses.ts';

/** The longest list in an effect. */
const maxListed = 1_000;
const maxCalled = 50;
/** Stands for the sites that join later: only `*` matches it. */
const laterSite = '';

/** A subject with its verdicts under the present rules and under the others. */
interface Judged {
  readonly subject: RuleSubject;
  readonly before: RuleVerdict;
  readonly after: RuleVerdict;
  /** Whether more may differ than the sites that it is offered to. */
  readonly differs: boolean;
}

export function* reviewRules(inventory: RuleInventory, rules: Rules): Steps<RuleEffects> {
  const present = compileRules(inventory.rules);
  const other =
    rules === inventory.rules ? present : compileRules({ ...rules, moves: inventory.rules.moves });
  const own: Judged[] = [];
  const foreign: Judged[] = [];
  for (const subject of inventory.subjects) {
    yield;
    const { service, cluster } = subject;
    const before = verdictOn(present, service, cluster);
    const after = other === present ? before : verdictOn(other, service, cluster);
    const differs = contentOf(before) !== contentOf(after);
    (cluster === '' ? own : foreign).push({ subject, before, after, differs });
  }
  const changed = foreign.filter(({ differs }) => differs).map(({ subject }) => subject);
  const here = yield* summarise(inventory.compareCopies(rules), new Set());
  const changes = [
    ...(yield* effectsElsewhere(inventory, own, foreign)),
    { ...here, sites: [inventory.cluster], here: true },
  ].filter(isChange);
  const changedSites = new Set(changes.flatMap(({ sites }) => sites));
  const exportUses = yield* ruleUses(rules.export, own, inventory.subjects);
  const importUses = yield* ruleUses(rules.import, foreign, inventory.subjects);
  const uses = { export: exportUses, import: importUses };
  return {
    changes,
    unchangedSites: inventory.sites.filter((site) => !changedSites.has(site)),
    exportUses,
    importUses,
    warnings: yield* ruleWarnings(inventory, other, uses, { export: own, import: foreign }),
    unknownSites: [...inventory.unknownSites],
    origins: { sites: originsOf(inventory, rules, isChange(here) ? changed : []) },
  };
}

function originsOf(
  { sites, unknownSites, rules: present }: RuleInventory,
  rules: Rules,
  changed: readonly RuleSubject[],
): string[] {
  const known = new Set(changed.map(({ cluster }) => cluster));
  // A policy for silent sites also applies without their records.
  const rulesFor = (site: string, { import: list }: Rules): string =>
    JSON.stringify(
      list
        .filter(({ match }) => admits([match.cluster ?? '*'], site))
        .map(({ name: _name, absence: _absence, ...rule }) => rule),
    );
  return sites.filter(
    (site) =>
      known.has(site) ||
      (unknownSites.includes(site) && rulesFor(site, present) !== rulesFor(site, rules)),
  );
}

/** Returns one effect for each group of sites that are treated alike. */
function* effectsElsewhere(
  { sites, cluster }: RuleInventory,
  own: readonly Judged[],
  foreign: readonly Judged[],
): Steps<readonly SiteEffect[]> {
  const provided = new Set(
    foreign.flatMap(({ subject }) => (subject.size > 0 ? [versionlessKey(subject.service)] : [])),
  );
  const groups = new Map<string, { sites: string[]; effect: SiteEffect }>();
  const computed = new Map<string, SiteEffect>();
  const candidates = own.filter(
    ({ before, after, differs }) => differs || before.offeredTo?.join() !== after.offeredTo?.join(),
  );
  const called = own.filter(({ before, after }) => (before.calls ?? after.calls) !== undefined);
  for (const site of [...sites, laterSite]) {
    yield;
    const goes = memoised(
      (verdict: RuleVerdict) => verdict.included && isOfferedTo(site, verdict.offeredTo),
    );
    const affected = new Set(
      candidates
        .filter(
          ({ before, after, differs }) => goes(before) !== goes(after) || (differs && goes(after)),
        )
        .flatMap(namesOf),
    );
    const mayCall = (verdict: RuleVerdict) => goes(verdict) && admits(verdict.calls ?? [], site);
    const callsAllowed = namesIn(
      called.filter((one) => mayCall(one.after) && !mayCall(one.before)),
    );
    const callsRevoked = namesIn(
      called.filter((one) => mayCall(one.before) && !mayCall(one.after)),
    );
    if (affected.size === 0 && (callsAllowed ?? callsRevoked) === undefined) continue;
    // With the other versions of each name, which decide whether any instance is left.
    const related = own.filter((judged) => namesOf(judged).some((name) => affected.has(name)));
    const pattern = own
      .map(({ before, after }) => Number(goes(before)) * 2 + Number(goes(after)))
      .join('');
    const offered =
      computed.get(pattern) ?? (yield* summarise(compareOffers(related, goes, cluster), provided));
    computed.set(pattern, offered);
    const effect = {
      ...offered,
      ...(callsAllowed && { callsAllowed }),
      ...(callsRevoked && { callsRevoked }),
    };
    const key = JSON.stringify(effect);
    const group = groups.get(key) ?? { sites: [], effect };
    groups.set(key, group);
    group.sites.push(site);
  }
  return [...groups.values()]
    .map(({ sites: members, effect }) => ({
      ...effect,
      sites: members.filter((site) => site !== laterSite),
      laterSites: members.includes(laterSite),
    }))
    .sort((a, b) => (b.losses?.instanceCount ?? 0) - (a.losses?.instanceCount ?? 0));
}

function namesIn(services: readonly Judged[]): CalledServices | undefined {
  const names = [...new Set(services.map(({ subject }) => subject.service.name))].sort();
  return names.length === 0 ? undefined : { names: names.slice(0, maxCalled), count: names.length };
}

/** Yields what one site is offered before and after, by exported name; `undefined` where other work may run. */
function* compareOffers(
  services: readonly Judged[],
  goes: (verdict: RuleVerdict) => boolean,
  origin: string,
): Iterable<CopyComparison | undefined> {
  type Copies = Map<string, Copy>;
  const byName = new Map<string, CopyComparison & { before: Copies; after: Copies }>();
  for (const judged of services) {
    for (const when of ['before', 'after'] as const) {
      const verdict = judged[when];
      if (!goes(verdict)) continue;
      const { service: original } = judged.subject;
      const service = verdict.rename?.(original, '') ?? original;
      const key = serviceKeyText(service);
      const entry = byName.get(key) ?? { service, natives: 0, before: new Map(), after: new Map() };
      byName.set(key, entry);
      for (const instance of judged.subject.instances()) {
        if (!choiceFor(verdict, instance, original).included) continue;
        const endpoints = endpointKeys(rewriteEndpoints(instance, verdict.endpoints));
        entry[when].set(`${original.serviceId} ${instance.instanceId}`, {
          origin,
          endpoints,
          isMarked: false,
        });
      }
    }
    yield;
  }
  yield* byName.values();
}

/** `provided` has the names that keep instances from elsewhere. */
function* summarise(
  comparisons: Iterable<CopyComparison | undefined>,
  provided: ReadonlySet<string>,
): Steps<SiteEffect> {
  const effect: SiteEffect = {
    sites: [],
    here: false,
    laterSites: false,
    losses: undefined,
    gains: undefined,
    addresses: [],
    addressCount: 0,
    marked: 0,
    unmarked: 0,
  };
  const counted: Counted[] = [];
  const remaining = new Set<string>();
  for (const comparison of comparisons) {
    yield;
    if (comparison === undefined) continue;
    const { service, natives, before, after, isInvisible = false } = comparison;
    let kept = 0;
    for (const [id, { origin, endpoints, isMarked }] of after) {
      const old = before.get(id);
      if (old === undefined) continue;
      kept += 1;
      if (isMarked !== old.isMarked) effect[isMarked ? 'marked' : 'unmarked'] += 1;
      if (old.endpoints.join() === endpoints.join() || ++effect.addressCount > maxListed) continue;
      effect.addresses.push({
        name: service.name,
        origin,
        before: [...old.endpoints],
        after: [...endpoints],
      });
    }
    if (natives + after.size > 0) remaining.add(versionlessKey(service));
    counted.push({
      service,
      before: natives + before.size,
      after: natives + after.size,
      kept: natives + kept,
      isInvisible,
      leaving: idsOnlyIn(before, after),
      arriving: idsOnlyIn(after, before),
    });
  }
  const isLeft = (key: string): boolean => remaining.has(key) || provided.has(key);
  const renames = pairRenames(counted);
  return {
    ...effect,
    ...(renames.serviceCount > 0 && { renames }),
    losses: listAffected(counted, 'before', isLeft),
    gains: listAffected(counted, 'after', isLeft),
  };
}

/** The instances of a service before and after, and how many of them are the same. */
interface Counted {
  readonly service: ServiceKey;
  readonly before: number;
  readonly after: number;
  readonly kept: number;
  readonly isInvisible: boolean;
  /** The ids of the other copies, as one text. */
  readonly leaving: string;
  readonly arriving: string;
  renamedTo?: string;
  renamedFrom?: string;
}

function idsOnlyIn(copies: ReadonlyMap<string, Copy>, others: ReadonlyMap<string, Copy>): string {
  return [...copies.keys()]
    .filter((id) => !others.has(id))
    .sort()
    .join();
}

/** Marks each two services of which one gains exactly the copies that the other loses. */
function pairRenames(counted: readonly Counted[]): Renames {
  const renames = { serviceCount: 0, instanceCount: 0, visibleCount: 0 };
  const gaining = Map.groupBy(counted, ({ arriving }) => arriving);
  for (const from of counted) {
    const to = from.leaving === '' ? undefined : gaining.get(from.leaving)?.shift();
    if (to === undefined) continue;
    from.renamedTo = serviceTitle(to.service);
    to.renamedFrom = serviceTitle(from.service);
    renames.serviceCount += 1;
    renames.instanceCount += from.before - from.kept;
    if (!from.isInvisible) renames.visibleCount += from.before - from.kept;
  }
  return renames;
}

/** Lists the services with instances that exist only `when`: first those with none left, then the largest changes, renames last. */
function listAffected(
  counted: readonly Counted[],
  when: 'before' | 'after',
  isLeft: (key: string) => boolean,
): ServiceChanges {
  const changed = counted.filter((each) => each[when] > each.kept);
  const services = changed
    .map(({ service, before, after, renamedTo, renamedFrom }) => ({
      name: service.name,
      title: serviceTitle(service),
      before,
      after,
      noneLeft: !isLeft(versionlessKey(service)),
      otherTitle: when === 'before' ? renamedTo : renamedFrom,
    }))
    .sort(
      (a, b) =>
        Number(a.otherTitle !== undefined) - Number(b.otherTitle !== undefined) ||
        Number(b.noneLeft) - Number(a.noneLeft) ||
        Math.abs(b.after - b.before) - Math.abs(a.after - a.before) ||
        (a.title < b.title ? -1 : 1),
    );
  return {
    services: services.slice(0, maxListed),
    serviceCount: services.length,
    instanceCount: changed.reduce((sum, each) => sum + each[when] - each.kept, 0),
  };
}

function isChange(effect: SiteEffect): boolean {
  const { losses, gains, addressCount, marked, unmarked } = effect;
  if ((effect.callsAllowed ?? effect.callsRevoked) !== undefined) return true;
  return (
    (losses?.serviceCount ?? 0) + (gains?.serviceCount ?? 0) + addressCount + marked + unmarked > 0
  );
}

/** Returns the names under which a service is exported before and after. */
const namesOf = memoised(({ subject: { service }, before, after }: Judged) =>
  [before, after].map(({ rename }) => versionlessKey(rename?.(service, '') ?? service)),
);
