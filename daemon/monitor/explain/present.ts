// The answer if matching instances are known: in the registry, or offered by a site.

import { textArgument, textOf, type TextValue } from '../../../proto/status/health.ts';
import { isRegisteredTwice } from '../../model/move.ts';
import { inNetworks } from '../../model/network.ts';
import { inOneReason, type Reason } from '../../model/reason.ts';
import { serviceTitle, withoutParameters } from '../../model/service.ts';
import { isWithheldReason } from '../../sync/plan/offer.ts';
import { hostLocalReason, hostOf } from '../../sync/rules/address-scope.ts';
import { audienceOf } from '../../sync/rules/audience.ts';
import type { InstanceRow, KnownService, Trace } from '../../sync/types.ts';
import { answer, isReachable, type Answer } from './answer.ts';
import { awaitsReplacement, registryProblem, type Site, type WhyFacts } from './facts.ts';
import { invisibleCopies } from './invisible.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';

/** The situations of an instance, the most important first: what consumers get, then what prevents the others. */
const situations = [
  'unusable',
  'merged',
  'changed',
  'not-removed',
  'here',
  'lost',
  'unconfirmed',
  'unreachable',
  'private-network',
  'own-address',
  'withheld',
  'held',
  'kept',
  'approved',
  'silent',
  'doubtful',
  'paused',
  'excluded',
  'restricted',
  'barred',
  'refused',
  'conflict',
  'expired',
  'pending',
  'leaving',
  'unreadable',
  'down',
  'registered-twice',
] as const;

type Situation = (typeof situations)[number];

const alwaysNamed = ['barred', 'unreachable', 'own-address'] as const;
/** The situations of copies that callers get, although their site does not confirm them. */
const doubts = ['held', 'kept', 'approved', 'unconfirmed', 'doubtful', 'silent'] as const;
const besideHere = [...doubts, 'paused'] as const;

export function answerFromInstances(facts: WhyFacts): Answer | undefined {
  const services = Map.groupBy(facts.instances, ({ key }) => key.name);
  const answers = Array.from(services.values(), (instances) => judge(facts, instances));
  // For an application or a host, prefer the service that has a problem.
  return answers.find(({ code }) => !isReachable(code)) ?? answers[0];
}

function judge(facts: WhyFacts, instances: readonly InstanceRow[]): Answer {
  const sites = new Map(facts.sites.map((site) => [site.cluster, site]));
  const by = Map.groupBy(instances, (each) =>
    assessSituation(each, sites.get(each.originCluster), facts.traces.get(each)),
  );
  const likeliest = situations.find((each) => by.has(each)) ?? 'down';
  // Some calls go to copies that their site may have lost, so the working instances are not the answer.
  const isDoubtful =
    likeliest === 'here' && ['doubtful', 'kept'].includes(facts.stateOf(instances)?.health ?? '');
  const situation = (isDoubtful ? doubts.find((each) => by.has(each)) : undefined) ?? likeliest;
  const main = answerFor(facts, situation, by.get(situation) ?? [], sites);
  // Whoever asks for a name may mean the service that has not got it, or wonder why only some calls fail.
  const besides = [...alwaysNamed, ...(situation === 'here' ? besideHere : [])].flatMap((each) => {
    const rows = by.get(each)?.filter((row) => isNamedBeside(each, row)) ?? [];
    return each === situation || rows.length === 0
      ? []
      : answerFor(facts, each, rows, sites).sentence;
  });
  const found = { ...main, sentence: inOneReason([main.sentence, ...besides]) ?? main.sentence };
  const withheld = situation === 'withheld' ? [] : (by.get('withheld') ?? []);
  const [first] = withheld;
  if (first === undefined) return found;
  const values = { answer: found.sentence, count: withheld.length, ...aboutWithheld(first) };
  return { ...found, sentence: textOf('why.and-withheld', values) };
}

function isNamedBeside(situation: Situation, { state, probe, instance }: InstanceRow): boolean {
  // No call goes to a copy that a pause has kept from being written. Only written ones have a probe.
  if (situation === 'paused') return probe !== undefined && instance.status === 'UP';
  return state !== 'native' || situation === 'unreachable';
}

function aboutWithheld(row: InstanceRow) {
  return { site: row.originCluster, address: endpointOf(row), reason: row.stateReason ?? '' };
}

function assessSituation(found: InstanceRow, site?: Site, trace?: Trace): Situation {
  const { state, stateReason, instance, unreachable } = found;
  if (trace?.lostMs !== undefined) return 'lost';
  const isRefused = stateReason?.key.startsWith('reason.failed-') === true;
  if (found.hasLeft === true && isRefused && instance.status === 'UP') return 'not-removed';
  switch (state) {
    case 'native':
    case 'in-sync':
      break;
    case 'held':
      return found.removal?.decision === 'keep' ? 'kept' : 'held';
    case 'quarantined':
      return unreachability(stateReason) ?? 'silent';
    case 'kept':
      if (awaitsReplacement(found)) return site?.paused === true ? 'paused' : 'leaving';
      return site?.link === 'connected' ? 'doubtful' : 'silent';
    case 'pending':
      if (site?.paused === true)
        return found.removal?.decision === 'approved' ? 'approved' : 'paused';
      // Whatever else waits is a copy that should not be here any more.
      if (stateReason?.key.endsWith('not-written') !== true) return 'leaving';
      if (stateReason.key === 'reason.change-not-written') break;
      return 'pending';
    case 'left-out':
      return isWithheldReason(stateReason) ? 'withheld' : leftOut(stateReason);
  }
  if (instance.status !== 'UP') return 'down';
  const kind = found.view?.differences[0]?.kind;
  if (kind === 'unusable' || kind === 'changed' || kind === 'merged') return kind;
  const { result } = trace?.tried ?? {};
  // Silence says little about a native instance: applications need not let the syncer connect.
  if (result === 'refused' || (result === 'silent' && state !== 'native')) return 'unreachable';
  const reason = state === 'native' ? hostLocalReason(instance.endpoints) : unreachable;
  const isUnconfirmed = trace?.mayBeLost === true || registryProblem(site) !== undefined;
  if (reason === undefined && isPrivate(found, site)) return 'private-network';
  return unreachability(reason) ?? (isUnconfirmed ? 'unconfirmed' : 'here');
}

/** Whether a copy only has addresses in the private networks of its own site. */
export function isPrivate(
  { instance: { endpoints } }: InstanceRow,
  site: Site | undefined,
): boolean {
  if (site?.privateNetworks === undefined || endpoints.length === 0) return false;
  const isThere = inNetworks(site.privateNetworks);
  return endpoints.every((endpoint) => isThere(hostOf(endpoint)));
}

/** Returns whether it is out of reach, according to a connection attempt or the kind of its address. */
function unreachability(reason: Reason | undefined): Situation | undefined {
  if (reason?.key === 'reason.reach-nobody') return 'own-address';
  return reason?.key.startsWith('reason.reach-') === true ? 'unreachable' : undefined;
}

function leftOut(reason: Reason | undefined): Situation {
  const key = reason?.key ?? '';
  if (isRegisteredTwice(reason)) return 'registered-twice';
  if (key === 'reason.excluded' || key === 'reason.reserve') return 'excluded';
  if (key.startsWith('reason.barred-') || key === 'reason.coordinator') return 'barred';
  if (key === 'reason.restricted') return 'restricted';
  if (key === 'reason.policy-over') return 'expired';
  if (key.startsWith('reason.endpoint-')) return 'conflict';
  if (key.startsWith('reason.failed-')) return 'refused';
  return unreachability(reason) ?? 'unreadable';
}

function answerFor(
  facts: WhyFacts,
  situation: Situation,
  instances: readonly InstanceRow[],
  sites: ReadonlyMap<string, Site>,
): Answer {
  const [first] = instances;
  const site = first?.originCluster ?? '';
  const name = first?.key.name ?? '';
  const service = subjectOf(instances);
  const count = instances.length;
  const address = first === undefined ? '' : endpointOf(first);
  const reason = first?.stateReason;
  const argument = (name: string): string => textArgument(reason, name) ?? '';
  switch (situation) {
    case 'unusable':
    case 'merged':
    case 'changed': {
      const values = { service, site, count, reason: first?.view?.differences[0]?.reason ?? '' };
      return answer(situation, values, 'show-differences', site);
    }
    case 'here':
      return (
        notShared(facts, service, instances) ??
        invisibleCopies(service, instances) ??
        underOtherName(service, instances) ??
        answer('here', { service, count, address }, 'show-instances', name)
      );
    case 'lost': {
      const lastMs = instances.reduce(
        (latest, each) => Math.max(latest, facts.traces.get(each)?.lostMs ?? 0),
        0,
      );
      return answer('lost', { service, count, time: { atMs: lastMs } }, 'show-site');
    }
    case 'unconfirmed': {
      const how = registryProblem(sites.get(site));
      return how === undefined
        ? answer('may-be-lost', { service }, 'show-site')
        : answer('unconfirmed', { service, site, how }, 'show-site', site);
    }
    case 'unreachable': {
      const tried = first && facts.traces.get(first)?.tried;
      const isRefused = (first?.unreachable ?? reason)?.key === 'reason.reach-refused';
      // Only this question tries a site's own instances, so all lists go by their status in the registry.
      const own = String(first?.state === 'native');
      const how = tried?.result ?? (isRefused ? 'refused' : 'silent');
      const values = { service, site, address: tried?.address ?? address, how, own };
      return answer('unreachable', values, 'show-instances', name);
    }
    case 'private-network':
      return answer(
        'private-network',
        { service, site, address, word: shellWord(site) },
        'show-site',
        site,
      );
    case 'own-address':
      return answer('own-address', { service, address }, 'show-instances', name);
    case 'withheld':
      return answer(
        'withheld',
        { service, site, address, reason: reason ?? '' },
        'show-instances',
        name,
      );
    case 'down': {
      const states = [...new Set(instances.map(({ instance }) => instance.status))].join(', ');
      return answer('down', { service, count, states }, 'show-instances', name);
    }
    case 'held':
    case 'kept': {
      const listed = String(instances.every((row) => row.unreachable === undefined));
      const values = { service, site, count, listed };
      if (situation === 'held') return answer('held', values, 'decide', site);
      const atMs = instances.reduce(
        (soonest, { removal }) => Math.min(soonest, removal?.keepUntilMs ?? Infinity),
        Infinity,
      );
      const end = atMs === Infinity ? { ends: 'no', until: '' } : { ends: 'yes', until: { atMs } };
      const sentence = textOf('why.kept', { ...values, ...end });
      return { code: 'held', sentence, action: { verb: 'show-instances', target: name } };
    }
    case 'approved': {
      const sentence = textOf('why.approved', { service, site, count });
      const action = { verb: 'resume', target: facts.pausedAll ? '' : site } as const;
      return { code: 'paused', sentence, action };
    }
    case 'silent':
    case 'expired': {
      const since = { elapsedSinceMs: silentSince(sites.get(site)) };
      const link = sites.get(site)?.link ?? 'silent';
      return answer(situation, { service, site, since, link }, 'show-site', site);
    }
    case 'doubtful':
      return answer('doubtful', { service, site }, 'show-activity', name);
    case 'paused': {
      const since = beginOf(sites.get(site)?.pausedSinceMs);
      const listed = String(instances.every((row) => row.probe !== undefined));
      return answer(
        'paused',
        { service, site, listed, ...since },
        'resume',
        facts.pausedAll ? '' : site,
      );
    }
    case 'excluded': {
      const rule = argument('rule');
      return answer('excluded', { service, site, rule }, 'edit-rule', rule);
    }
    case 'restricted':
      return answer('restricted', { service, site }, 'show-differences', site);
    case 'barred':
      return answer('barred', { service, site, reason: reason ?? '' }, 'show-differences', site);
    case 'refused': {
      const detail = argument('detail');
      return answer('refused', { service, site, detail }, 'show-activity', name);
    }
    case 'conflict': {
      const taken = argument('endpoint');
      const by = argument('cluster') || facts.cluster;
      return answer('conflict', { service, site, address: taken, by }, 'ask', taken);
    }
    case 'registered-twice':
      return answer(
        situation,
        { service, site, address, other: argument('cluster') },
        'show-instances',
        name,
      );
    case 'pending':
      return answer('pending', { service, site, count: facts.waiting }, 'watch');
    case 'not-removed': {
      const sentence = textOf('why.not-removed', { service, site, address, reason: reason ?? '' });
      return { code: 'leaving', sentence, action: { verb: 'show-differences', target: site } };
    }
    case 'leaving':
      return answer('leaving', { service, site, reason: reason ?? '' }, 'show-activity', name);
    case 'unreadable':
      return answer('unreadable', { service, site }, 'show-instances', name);
  }
}

/** Has the code `here`, because calls arrive. */
function underOtherName(service: string, instances: readonly InstanceRow[]): Answer | undefined {
  const renamed = instances.find(({ view }) =>
    view?.differences.some(({ reason }) => reason.key === 'reason.view-renamed'),
  );
  if (renamed?.view === undefined) return undefined;
  const { name } = renamed.view;
  const values = { service, name, count: instances.length, address: endpointOf(renamed) };
  const action = { verb: 'show-instances', target: renamed.key.name } as const;
  return { code: 'here', sentence: textOf('why.other-name-here', values), action };
}

/** Since when something is paused, if that is known. */
function beginOf(atMs: number | undefined): Readonly<Record<string, TextValue>> {
  return atMs === undefined ? { known: 'no', since: '' } : { known: 'yes', since: { atMs } };
}

/** Returns the address of an instance without the rest of its endpoint. */
export function endpointOf({ instance }: InstanceRow): string {
  return instance.endpoints.map(withoutParameters)[0] ?? instance.hostName;
}

/** Silence starts at the last contact, not when it was noticed. */
export function silentSince(site: Site | undefined): number {
  return site?.lastHeardMs ?? site?.sinceMs ?? 0;
}

/** Returns the whole title of one version, or the common name of several. */
function subjectOf(instances: readonly InstanceRow[]): string {
  const titles = new Set(instances.map(({ key }) => serviceTitle(key)));
  const [title = ''] = titles;
  return titles.size === 1 ? title : (instances[0]?.key.name ?? '');
}

/** Returns the answer for instances of this site that do not reach all other sites. */
function notShared(
  facts: WhyFacts,
  service: string,
  instances: readonly InstanceRow[],
): Answer | undefined {
  const { services, cluster, sites, traces } = facts;
  if (sites.length === 0 || instances.some(({ state }) => state !== 'native')) return undefined;
  const rules = instances.map((each) => traces.get(each)?.withheldBy);
  const [excludedBy = ''] = rules;
  if (!rules.includes(undefined)) {
    return answer('kept-home', { service, rule: excludedBy }, 'edit-rule', excludedBy);
  }
  const titles = new Set(instances.map(({ key }) => serviceTitle(key)));
  const limited = services.find(
    (each) =>
      each.cluster === cluster && each.offeredTo !== undefined && titles.has(serviceTitle(each)),
  );
  return notTakenThere(facts, service) ?? (limited && offeredToSome(limited));
}

/** Has the code `here`, on which scripts rely. */
function offeredToSome(known: KnownService): Answer {
  const { rule } = known;
  const { to, except } = audienceOf(known.offeredTo);
  const values = { service: serviceTitle(known), rule, sites: to?.join(', ') ?? 'all' };
  const sentence =
    except.length === 0
      ? textOf('why.offered-to', values)
      : textOf('why.offered-except', { ...values, except: except.join(', ') });
  return { code: 'here', sentence, action: { verb: 'edit-rule', target: rule } };
}

/** Returns the answer for a service of this site if another site takes nothing from here. */
function notTakenThere(facts: WhyFacts, service: string): Answer | undefined {
  const [paused] = facts.pausedThere;
  if (paused !== undefined) {
    const { cluster: site, sinceMs } = paused;
    return answer('paused-there', { service, site, ...beginOf(sinceMs) }, 'resume-there', site);
  }
  const [site] = facts.refusedThere;
  if (site === undefined) return undefined;
  return answer('refused-there', { service, site }, 'show-site', site);
}
