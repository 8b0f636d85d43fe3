// What another compatibility level would change at this site: which rows of the table (proto/compatibility.ts) concern it,
// and who gains and who loses which copies. Pure.

import { isDeepStrictEqual } from 'node:util';
import {
  changes,
  changesBetween,
  hasChange,
  levels,
  type ChangeName,
} from '../../../proto/compatibility.ts';
import type { CompatibilityPlan } from '../../../proto/gen/syncer/control/v1/compatibility.ts';
import type { RuleEffects } from '../../../proto/gen/syncer/control/v1/rules.ts';
import { rulesOf } from '../../config/rule-values.ts';
import type { Config } from '../../config/schema.ts';
import { usesLinks } from '../../mesh/security-mode.ts';
import type { RuleInventory, RuleSubject } from '../../model/rule-inventory.ts';
import { chassisVersionKey, hasPublicKey, serviceCenterKind } from '../../model/frameworks.ts';
import { serviceTitle, type Instance } from '../../model/service.ts';
import { uncopiedKey } from '../../model/stamp.ts';
import { receiversOf } from '../../monitor/notify/receivers.ts';
import { dubboGroupKey } from '../../registry/codec/dubbo/metadata.ts';
import type { ToolCopy } from '../../registry/other-writers.ts';
import type { Steps } from '../../support/steps.ts';
import { lowersCase, namingOf } from '../../sync/plan/lookup-names.ts';
import { capitalsOf } from '../../sync/plan/spellings.ts';
import { rewriteEndpoints } from '../../sync/rules/rewrites.ts';
import { choiceFor, compileRules, verdictOn } from '../../sync/rules/rules.ts';
import type { RuleVerdict } from '../../sync/rules/verdict.ts';
import { reviewRules } from '../../sync/views/rule-review.ts';
import { exportedTools, toolSubjects } from '../../sync/views/tool-subjects.ts';

export interface LevelFacts {
  /** The settings of this syncer, with the defaults of the level in force and with those of the other one. */
  readonly before: Config;
  readonly after: Config;
  /** Whether the site is in a closed pool at one level, and uses its own CA at the other. */
  readonly changesPool?: boolean;
  readonly inventory: RuleInventory;
  readonly toolCopies: readonly ToolCopy[];
  /** The other members, if the pool is closed. */
  readonly members: readonly string[];
  /** Whether this site or one of those only dials out, perhaps through a proxy. */
  readonly hasEdge: boolean;
  readonly goSites: readonly string[];
  /** The addresses among which this syncer chooses the one that it advertises. */
  readonly addresses: readonly string[];
  /** The data directory of an enabled system service, unless that is this daemon. */
  readonly otherService: string | undefined;
}

/** The facts, with the services that are exported at only one of the levels among the subjects. */
interface Comparison extends LevelFacts {
  readonly judged: readonly Judged[];
}

interface Judged {
  readonly subject: RuleSubject;
  readonly before: RuleVerdict;
  readonly after: RuleVerdict;
}

const maxNamed = 100;
/** The properties of further addresses, and the names of their fields while they are not copied. */
const exportedFurther =
  /^(consul-(addresses|ports)|eureka-secure-health-check|(TaggedAddresses|Ports)\..+|secureHealthCheckUrl)$/;
const importedFurther = /^(consul|syncer-dubbo)-ports$/;

/** For each change, what it concerns at this site now. */
const concerns: Readonly<Record<ChangeName, (site: Comparison) => Steps<string[]> | string[]>> = {
  'dubbo-interface-rules': (site) => servicesWhere(site, (one) => !hasSameRules(one)),
  'address-all-endpoints': (site) =>
    servicesWhere(site, (one) => hasSameRules(one) && choosesOthers(one)),
  'rename-dubbo-group': (site) =>
    servicesWhere(site, ({ subject: { service, cluster }, before, after }) => {
      const [one, other] = [before, after].map(({ rename }) => rename?.(service, cluster));
      return (
        (one ?? service).properties[dubboGroupKey] !== (other ?? service).properties[dubboGroupKey]
      );
    }),
  'skip-tool-copies': (site) => [
    ...site.inventory.subjects.flatMap(({ service, only }) =>
      only ? [serviceTitle(service)] : [],
    ),
    ...(differs(site, 'overlapTools', false)
      ? site.toolCopies.map(({ key }) => serviceTitle(key))
      : []),
  ],
  'dubbo-default-group': (site) =>
    differs(site, 'dubboDefaults', true)
      ? servicesWhere(site, ({ subject }) =>
          hasOwnWith(subject, ['default.version', 'default.group']),
        )
      : [],
  'capital-names': (site) =>
    namingOf(site.before.registry.kind).ignoresCase || lowersCase(site.before.registry.kind)
      ? []
      : servicesWhere(site, ({ subject, after }) => {
          if (subject.cluster === '' || !after.included) return false;
          const [first] = subject.instances();
          return first !== undefined && capitalsOf(subject.service, () => first) !== undefined;
        }),
  'down-at-servicecenter': (site) =>
    copiedToServiceCenter(site, ({ status }) => status === 'OUTOFSERVICE' || status === 'STARTING'),
  'public-key-ids': (site) => copiedToServiceCenter(site, hasPublicKey),
  'chassis-version': (site) =>
    site.before.registry.kind === 'nacos'
      ? servicesWhere(site, ({ subject }) => hasOwnWith(subject, [chassisVersionKey]))
      : [],
  'further-addresses': (site) => servicesWhere(site, hasFurtherAddresses),
  // It only matters after a registry has lost data.
  'return-at-address': () => [],
  'nacos-stalls': () => [],
  'eureka-list-polls': () => [],
  'few-call-ports': () => [],
  'ended-services': () => [],
  'history-retention': () => [],
  'pool-before-own-ca': ({ changesPool }) => (changesPool === true ? ['tls.ca'] : []),
  'unstable-leader': () => [],
  'unattended-fails': () => [],
  'previous-logs': () => [],
  'single-etcd-warns': ({ before: { mode, cluster } }) =>
    mode === 'single' ? [...cluster.etcd] : [],
  'members-relay': reroutedMembers,
  'go-syncer-exchange': ({ goSites }) => [...goSites],
  'sign-in-matching': ({ before: { ui } }) =>
    ui.signIn.issuer === undefined ? [] : [ui.signIn.issuer],
  'advertise-routed-address': ({ addresses }) => (addresses.length > 1 ? [...addresses] : []),
  'desktop-uses-service': ({ otherService }) => (otherService === undefined ? [] : [otherService]),
  'strict-health': ({ before, after }) =>
    before.notify.strict === after.notify.strict
      ? []
      : [
          ...receiversOf(before.notify).map(({ name }) => name),
          ...(before.metrics.bind === undefined ? [] : ['/metrics']),
        ],
};

export function* planLevel(facts: LevelFacts): Steps<CompatibilityPlan> {
  const [level, target] = [facts.before.compatibility, facts.after.compatibility];
  const tools = { before: exportedTools(facts.before), after: exportedTools(facts.after) };
  const subjects = yield* toolSubjects(facts.inventory.subjects, facts.toolCopies, tools);
  const inventory = { ...facts.inventory, subjects };
  const present = compileRules(inventory.rules);
  const other = compileRules({ ...inventory.rules, compatibility: target });
  const judged: Judged[] = [];
  for (const subject of subjects) {
    yield;
    const { service, cluster } = subject;
    const before = verdictOn(present, service, cluster);
    judged.push({ subject, before, after: verdictOn(other, service, cluster) });
  }
  const site = { ...facts, inventory, judged };
  const rows: CompatibilityPlan['changes'] = [];
  for (const name of changesBetween(level, target)) {
    const found = concerns[name](site);
    const names = [...new Set(Array.isArray(found) ? found : yield* found)].sort();
    const { since, about } = changes[name];
    rows.push({
      name,
      since,
      about,
      concerns: names.slice(0, maxNamed),
      concernCount: names.length,
    });
  }
  // Rules in the file that still wait for a person come into force with the level.
  const effects = yield* withGoSites(site, yield* reviewRules(inventory, rulesOf(facts.after)));
  // The driver would read these services under other names, which only a restart shows.
  const isRenaming = rows.some((row) => row.name === 'dubbo-default-group' && row.concernCount > 0);
  // Only trying shows which members reach each other, and no relay can read what they offer each other.
  const unforeseen = [...(isRenaming ? [inventory.cluster] : []), ...reroutedMembers(facts)];
  const unknownSites = [...new Set([...effects.unknownSites, ...unforeseen])];
  const unchangedSites = effects.unchangedSites.filter((name) => !unforeseen.includes(name));
  return {
    level,
    target,
    levels: [...levels],
    changes: rows,
    effects: { ...effects, unknownSites, unchangedSites, warnings: [] },
  };
}

/** Returns the members that may get or lose a route, to this site or through it. */
function reroutedMembers({ before, after, members, hasEdge }: LevelFacts): string[] {
  const isSame = usesLinks(before) === usesLinks(after) && before.peers.relay === after.peers.relay;
  return isSame || (members.length < 2 && !hasEdge) ? [] : [...members];
}

/** Go syncers get the whole export, or nothing. What they would send is not known. */
function* withGoSites(site: Comparison, effects: RuleEffects): Steps<RuleEffects> {
  const { before, after, inventory, goSites } = site;
  const exchanges = hasChange(after.compatibility, 'go-syncer-exchange');
  if (goSites.length === 0 || exchanges === hasChange(before.compatibility, 'go-syncer-exchange')) {
    return effects;
  }
  const only = exchanges ? 'after' : 'before';
  const subjects = inventory.subjects
    .filter((subject) => subject.cluster === '' && (subject.only ?? only) === only)
    .map((subject): RuleSubject => ({ ...subject, only }));
  const ofGo = yield* reviewRules(
    { ...inventory, sites: goSites, subjects, compareCopies: () => [] },
    rulesOf(after),
  );
  const isOurs = (name: string): boolean => !goSites.includes(name);
  return {
    ...effects,
    changes: [
      ...effects.changes.map((effect) => ({ ...effect, sites: effect.sites.filter(isOurs) })),
      ...ofGo.changes.map((effect) => ({ ...effect, laterSites: false })),
    ].filter(({ sites, laterSites }) => sites.length > 0 || laterSites),
    unchangedSites: effects.unchangedSites.filter(isOurs),
    unknownSites: [...new Set([...effects.unknownSites, ...goSites])],
  };
}

function* servicesWhere({ judged }: Comparison, test: (one: Judged) => boolean): Steps<string[]> {
  const titles: string[] = [];
  for (const one of judged) {
    yield;
    if (test(one)) titles.push(serviceTitle(one.subject.service));
  }
  return titles;
}

/** Whether an option of the driver differs between the levels. */
function differs({ before, after }: LevelFacts, name: string, byDefault: boolean): boolean {
  const [one, other] = [before, after].map(({ registry }) => registry.options[name] ?? byDefault);
  return one !== other;
}

/** Whether an instance of this site has one of these properties. */
function hasOwnWith(subject: RuleSubject, keys: readonly string[]): boolean {
  if (subject.cluster !== '') return false;
  return [...subject.instances()].some(({ properties }) => keys.some((key) => key in properties));
}

/** Whether an instance has addresses besides its endpoints that only one of the levels exports, rewrites or warns of. */
function hasFurtherAddresses({ subject, before, after }: Judged): boolean {
  if (!after.included) return false;
  const pattern = subject.cluster === '' ? exportedFurther : importedFurther;
  return [...subject.instances()].some((instance) => {
    const { properties } = instance;
    const names = [...Object.keys(properties), ...(properties[uncopiedKey]?.split(',') ?? [])];
    const [one, other] = [before, after].map(
      ({ level }) => rewriteEndpoints(instance, after.endpoints, level).properties,
    );
    return names.some((name) => pattern.test(name)) || !isDeepStrictEqual(one, other);
  });
}

function hasSameRules({ before, after }: Judged): boolean {
  const { sources } = after;
  return (
    before.sources.length === sources.length &&
    before.sources.every((rule, at) => rule === sources[at])
  );
}

function choosesOthers({ subject, before, after }: Judged): boolean {
  if (before.choose === undefined) return false;
  const { service } = subject;
  return [...subject.instances()].some(
    (each) =>
      choiceFor(before, each, service).included !== choiceFor(after, each, service).included,
  );
}

function copiedToServiceCenter(site: Comparison, test: (instance: Instance) => boolean) {
  if (site.before.registry.kind !== serviceCenterKind) return [];
  return servicesWhere(
    site,
    ({ subject, after }) =>
      subject.cluster !== '' && after.included && [...subject.instances()].some(test),
  );
}
