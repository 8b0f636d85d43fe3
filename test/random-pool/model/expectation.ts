// What a registry must and may hold of an instance that is registered at another one.

import {
  allSites,
  isMember,
  presentName,
  registriesOf,
  relaysBetween,
  removesSoon,
  siteOf,
  type Answer,
  type Decisions,
  type Instance,
  type Model,
  type Site,
} from './model.ts';

export type Barrier =
  | 'export-rule'
  | 'import-rule'
  | 'withdrawal'
  | 'pause'
  | 'export-pause'
  | 'membership';

export interface Expectation {
  /** What certainly forbids a new copy. */
  readonly barriers: readonly Barrier[];
  /** Whether an operator's rule, policy or decision may remove the copy, or the instance has ended. */
  readonly isRemovable: boolean;
  /** What holds once the two sites have exchanged everything. */
  readonly settled: 'present' | 'absent' | 'either';
}

export function expectationOf(model: Model, instance: Instance, registry: string): Expectation {
  const site = model.sites.find((one) => registriesOf(one).includes(registry));
  // A move has left this registry behind.
  if (site === undefined) return { barriers: [], isRemovable: true, settled: 'either' };
  const origin = siteOf(model, instance.site);
  const answers = barriersBetween(origin, site, instance, registry);
  const barriers = (Object.keys(answers) as Barrier[]).filter((key) => answers[key] === 'yes');
  const removal = any([
    answers['export-rule'],
    answers['import-rule'],
    answers.withdrawal,
    instance.state === 'running' ? 'no' : 'yes',
  ]);
  const isStuck = any([answers.pause, answers['export-pause'], answers.membership]) !== 'no';
  return {
    barriers,
    isRemovable:
      removal !== 'no' ||
      origin.expulsion?.removesCopies === true ||
      site.recent.retired?.includes(origin.id) === true ||
      mayTimeOut(model, origin, site),
    settled: isStuck || removal === 'maybe' ? 'either' : removal === 'yes' ? 'absent' : 'present',
  };
}

/** What an operator has said about one name of a site holds after a renaming, and may hold after a move. */
export function names(listed: readonly string[], name: string, named: Site): Answer {
  const known = listed.filter((one) => named.orphanedNames?.includes(one) !== true);
  if (known.some((one) => presentName({ sites: [named] }, one) === name)) return 'yes';
  return named.names.some((other) => listed.includes(other)) ? 'maybe' : 'no';
}

/** What is granted to a name holds for a new key once an operator has agreed, which a recovery does and a restore undoes. */
export function granted(byName: Answer, origin: Site, site: Site): Answer {
  const mayWait = site.hasNewKey === true && (site.recent.outage ?? origin.recent.outage) === true;
  return byName === 'yes' && mayWait ? 'maybe' : byName;
}

export function barriersBetween(
  origin: Site,
  site: Site,
  instance: Instance,
  registry: string,
): Readonly<Record<Barrier, Answer>> {
  const { service, registry: home } = instance;
  /** What is decided against a site holds for its successor. */
  const against = (listed: readonly string[], name: string, named: Site): Answer =>
    names(listed, name, named) === 'no' ? 'no' : 'yes';
  const decided = (by: Site, answerOf: (decisions: Decisions) => Answer): Answer =>
    agreed(by.decisions.map(answerOf));
  const withholds = ({ exports }: Decisions): Answer => {
    const rule = exports.find(({ match }) => match.service === service);
    if (rule === undefined) return 'no';
    if (origin === site) return 'maybe';
    if (rule.action === 'exclude') return 'yes';
    if (rule.to !== undefined)
      return opposite[granted(names(rule.to, registry, site), origin, site)];
    return against(rule.except ?? [], registry, site);
  };
  const refuses = ({ imports }: Decisions): Answer => {
    const rules = imports.filter(({ match }) => match.service === service);
    return against(
      rules.map(({ match }) => match.cluster!),
      home,
      origin,
    );
  };
  const pauses = ({ paused }: Decisions): Answer => {
    if (!paused.includes(allSites)) return against(paused, home, origin);
    return origin === site ? 'maybe' : 'yes';
  };
  const sendsNothing = ({ pausedBoth = [] }: Decisions): Answer => {
    const answer = pausedBoth.includes(allSites) ? 'yes' : against(pausedBoth, registry, site);
    // What the other site had received before, it may write at any time.
    const isCertain =
      instance.unsentTo?.includes(site.id) === true && !origin.wasRestored && origin !== site;
    return answer === 'yes' && !isCertain ? 'maybe' : answer;
  };
  const withdraws = ({ isWithdrawn }: Decisions): Answer => {
    if (!isWithdrawn) return 'no';
    return registry === site.name ? 'yes' : 'maybe';
  };
  return {
    'export-rule': decided(origin, withholds),
    'import-rule': decided(site, refuses),
    pause: decided(site, pauses),
    'export-pause': decided(origin, sendsNothing),
    withdrawal: decided(site, withdraws),
    membership: any([locksOut(origin, site), locksOut(site, origin)]),
  };
}

function locksOut(site: Site, other: Site): Answer {
  if (isMember(other)) return 'no';
  if (site === other) return 'maybe';
  const isKnown = other.membership === 'uninvited' || other.expulsion?.knownAt.includes(site.id);
  return isKnown === true && isMember(site) ? 'yes' : 'maybe';
}

/** Whether the absence policy of `site` may have run out. An announced absence of either end does not count. */
function mayTimeOut(model: Model, origin: Site, site: Site): boolean {
  // After a restart, a syncer cannot tell a clock that has jumped from time that has passed.
  if (!removesSoon(site)) return site.absence !== 'keep' && site.recent.clockJump === true;
  const wasOut = (one: Site): boolean => one.recent.outage === true || !isMember(one);
  return (
    wasOut(origin) ||
    wasOut(site) ||
    // A site that is away misses the announcement of the other.
    (origin.recent.absence === true && site.recent.absence === true) ||
    relaysBetween(model, origin, site).some((relay) => relay.recent.outage ?? relay.recent.absence)
  );
}

export const opposite = { yes: 'no', no: 'yes', maybe: 'maybe' } as const;

export function any(answers: readonly Answer[]): Answer {
  if (answers.includes('yes')) return 'yes';
  return answers.includes('maybe') ? 'maybe' : 'no';
}

export function agreed(answers: readonly Answer[]): Answer {
  return new Set(answers).size === 1 ? answers[0]! : 'maybe';
}
