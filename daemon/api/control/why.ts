// Answers `why`: collects what is known of the subject, and asks the other sites if that is not
// enough.

import type {
  FrameworkFinding,
  WhyAnswer,
  WhyRequest,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../../proto/status/health.ts';
import { commandOf } from '../../../proto/status/why-command.ts';
import { versionlessKey } from '../../model/service.ts';
import { isReachable } from '../../monitor/explain/answer.ts';
import { tryChains } from '../../monitor/explain/calls.ts';
import { chooseProbe, viewOf } from '../../monitor/explain/consumers.ts';
import type { Site, WhyFacts } from '../../monitor/explain/facts.ts';
import { blockedFramework, frameworkFindings } from '../../monitor/explain/frameworks.ts';
import { isAt, type Question } from '../../monitor/explain/question.ts';
import { siteLines } from '../../monitor/explain/sites.ts';
import { answerWhy } from '../../monitor/explain/why.ts';
import { unheardAfterMs } from '../../monitor/health/peer-conditions.ts';
import { isStepEnd, type Steps } from '../../support/steps.ts';
import { calledEndpoints } from '../../sync/rules/address-scope.ts';
import type { InstanceRow, Probe, Trace } from '../../sync/types.ts';
import { askCallers } from './callers.ts';
import type { ControlBackend } from './ports.ts';
import { viewActivity, viewInstance } from './row-view.ts';
import { atOnce, inSlices, type InTurn } from './scheduler.ts';
import { sitesNotTaking } from './state-view.ts';
import { withHeardPeers } from './heard-peers.ts';
import {
  bareName,
  decisionsAbout,
  findSubject,
  statesOf,
  wholeService,
  type Subject,
} from './why-subject.ts';

/** The parts of the backend that the answer needs. */
export type WhySources = Pick<
  ControlBackend,
  'engine' | 'sites' | 'clock' | 'audit' | 'lookup' | 'exportStatuses'
> &
  Partial<Pick<ControlBackend, 'consumersOf' | 'gateway'>>;

/** How many instances an answer shows. The rest is only counted. */
const shownInstances = 20;
const shownDecisions = 20;
/** The longest wait for other sites, and for the registry. */
const lookupTimeoutMs = 2_000;
/** A later attempt of the syncer's own replaces that for the question. */
const sameAttemptMs = 1_000;
/** An application or a host may have thousands of services, and each costs requests to the registry. */
const judgedServices = 10;
/** With these, a list of the sites that do not have it would be read as if no site had the service. */
const misreadCodes = ['unclear', 'other-version', 'other-environment'];

export async function why(
  sources: WhySources,
  typed: string,
  { service, repeated = false }: Omit<WhyRequest, 'subject'> = {},
  inTurn: InTurn = atOnce,
): Promise<WhyAnswer> {
  const { engine, audit } = sources;
  const find = () => inSlices(findSubject(engine, typed, service), inTurn);
  const before = await find();
  const attempts = await engine.tryInstances(rowsToTry(before), repeated);
  // An attempt takes time, and changes what is known of its instance.
  const subject = attempts.size === 0 ? before : await find();
  const traces = await inSlices(tracesOf(engine, subject, attempts), inTurn);
  const { question, rows } = subject;
  const status = engine.status();
  const { ignoresCase = false, blindSpots } = status;
  const sites = sitesOf(sources);
  const facts: WhyFacts = {
    question,
    cluster: status.cluster,
    registry: {
      address: status.registry.address,
      condition: status.condition,
      sinceMs: status.conditionSinceMs,
      ignoresCase,
      unreadable: blindSpots?.unreadable ?? [],
      unreachable: blindSpots?.unreachable ?? [],
      unexported: blindSpots?.unexported ?? [],
    },
    withdrawn: status.withdrawn === true,
    pausedAll: status.pausedAll,
    waiting: status.queue.waiting + status.queue.inFlight,
    ...sitesNotTaking(sources.exportStatuses()),
    instances: rows,
    stateOf: statesOf(sources, subject),
    services: [...engine.knownServices()],
    toolCopies: [...engine.toolCopies()],
    traces,
    rewritten: rewrittenTo(engine, question, rows),
    decisions: await decisionsAbout(audit, subject, shownDecisions),
    sites:
      rows.length === 0 && question.name !== '' ? await askSites(sources, question, sites) : sites,
  };
  const chains =
    engine.importedCalls() &&
    (await tryChains(facts, {
      gateway: sources.gateway,
      chainsOf: (row) => engine.callChains(row),
      nowMs: sources.clock.nowMs(),
    }));
  const frameworks = await judgeFrameworks(sources, rows, sites);
  const general = answerWhy(facts, chains?.answer);
  const blocked = isReachable(general.code) ? blockedFramework(frameworks) : undefined;
  const { sentence, action, code } = blocked ?? general;
  const listed = rows.filter((row) => facts.traces.get(row)?.lostMs === undefined);
  const whole = wholeService(engine, subject);
  const counted =
    whole === subject
      ? facts
      : {
          ...facts,
          instances: whole.rows,
          traces: await inSlices(tracesOf(engine, whole, attempts), inTurn),
        };
  const target = action.target === '' ? 'none' : action.target;
  return {
    subject: question.text,
    code,
    reachable: isReachable(code),
    sentence,
    action: {
      ...action,
      label: textOf(`why.do.${action.verb}`, { target }),
      command: commandOf(action, question.name, facts.cluster),
    },
    sites: misreadCodes.includes(code) ? [] : siteLines(counted),
    instances: listed.slice(0, shownInstances).map(viewInstance),
    total: listed.length,
    history: facts.decisions.map(viewActivity),
    view: viewOf(
      listed,
      listed.flatMap((row) => facts.traces.get(row)?.keptAtHome ?? []),
    ),
    frameworks,
    chain: chains?.chain,
    probe: chains?.probe ?? chooseProbe(listed, sources.clock.nowMs(), facts.traces),
    state: facts.stateOf(rows),
  };
}

/** Returns the instances at the address of the question, or else those that callers get. */
function rowsToTry({ question: { address }, rows }: Subject): readonly InstanceRow[] {
  if (address !== undefined) return rows.filter((row) => isAt(row, address));
  return rows.filter(({ state, instance }) => state !== 'left-out' && instance.status === 'UP');
}

/** Of the attempts for an instance, the best counts: at the address of the question, or else at those that callers use. */
function* tracesOf(
  engine: WhySources['engine'],
  { question: { address }, rows }: Subject,
  attempts: ReadonlyMap<string, Probe | undefined>,
): Steps<WhyFacts['traces']> {
  const traces = new Map<InstanceRow, Trace>();
  for (const [at, row] of rows.entries()) {
    if (isStepEnd(at + 1)) yield;
    const { hostName, endpoints } = row.instance;
    const isMeant = (one: string): boolean =>
      address === undefined
        ? calledEndpoints(endpoints).includes(one)
        : isAt({ instance: { hostName, endpoints: [one] } }, address);
    const made = endpoints.flatMap((one) =>
      attempts.has(one) && isMeant(one) ? (attempts.get(one) ?? []) : [],
    );
    const tried = made.find(({ result }) => result === 'open') ?? made[0];
    const isLatest =
      tried !== undefined && (tried.atMs ?? 0) + sameAttemptMs >= (row.probe?.atMs ?? 0);
    const trace = { ...engine.trace(row), ...(isLatest && { tried }) };
    if (Object.keys(trace).length > 0) traces.set(row, trace);
  }
  return traces;
}

/** Judges the services of these rows in all their versions, because a caller gets all of them. */
async function judgeFrameworks(
  { engine, consumersOf }: WhySources,
  rows: readonly InstanceRow[],
  sites: readonly Site[],
): Promise<FrameworkFinding[]> {
  const services = new Map<string, InstanceRow['key']>();
  for (const { key } of rows) {
    if (services.set(versionlessKey(key), key).size === judgedServices) break;
  }
  const findings = Array.from(services, async ([service, key]) => {
    const facts = engine.frameworkFacts(key);
    if (facts === undefined || facts.versions.every(({ copyIds }) => copyIds.size === 0)) return [];
    const instances = [...engine.instances({ service })];
    const versions =
      facts.applications.length === 0 ? [] : facts.versions.map((each) => each.service);
    const callers = await askCallers({ engine, consumersOf }, versions, lookupTimeoutMs);
    const askedBy = [...callers.values()].flat().flatMap(({ serviceId }) => serviceId ?? []);
    return frameworkFindings(facts, instances, sites, new Set(askedBy));
  });
  return (await Promise.all(findings)).flat();
}

function sitesOf({ sites, clock }: WhySources): readonly Site[] {
  const [status, routes] = [withHeardPeers(sites.status()), sites.routes()];
  const apart = new Map(sites.privateCopies(status, routes).map((one) => [one.cluster, one]));
  return status.peers.map((peer) => ({
    ...peer,
    isOverdue: peer.link === 'connecting' && clock.nowMs() - peer.sinceMs >= unheardAfterMs,
    route: routes.sites.get(peer.cluster),
    privateNetworks: apart.get(peer.cluster)?.networks,
  }));
}

/** Looks for the address among those that rules rewrite, if no instance has it here. */
function rewrittenTo(
  engine: WhySources['engine'],
  { address }: Question,
  rows: readonly InstanceRow[],
): WhyFacts['rewritten'] {
  if (address === undefined || rows.some((row) => isAt(row, address))) return undefined;
  for (const each of engine.rewrittenAt(address.host)) {
    if (isAt({ instance: { hostName: '', endpoints: [each.there] } }, address)) return each;
  }
  return undefined;
}

/** Asks every reachable site whether it has the service but does not export it. */
function askSites(
  { lookup }: WhySources,
  question: Question,
  sites: readonly Site[],
): Promise<readonly Site[]> {
  const request = { service: bareName(question), instance: '', pageToken: '', pageSize: 1 };
  return Promise.all(
    sites.map(async (site) => {
      if (site.link !== 'connected') return site;
      try {
        const { keptBack } = await lookup(site.cluster, request, lookupTimeoutMs);
        return { ...site, withholds: keptBack };
      } catch {
        // The site did not answer, so keep what we know.
        return site;
      }
    }),
  );
}
