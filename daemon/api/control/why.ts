// Answers `why`: collects what is known of the subject, and asks the other sites if that is not
// enough.

import type { FrameworkFinding, WhyAnswer } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../../proto/status/health.ts';
import { commandOf } from '../../../proto/status/why-command.ts';
import { serviceKeyText, withoutVersion } from '../../model/service.ts';
import { isReachable } from '../../monitor/explain/answer.ts';
import { tryChains } from '../../monitor/explain/calls.ts';
import { chooseProbe, viewOf } from '../../monitor/explain/consumers.ts';
import type { Site, WhyFacts } from '../../monitor/explain/facts.ts';
import { blockedFramework, frameworkFindings } from '../../monitor/explain/frameworks.ts';
import {
  isAt,
  isNamed,
  isOfVersion,
  readQuestion,
  type Question,
} from '../../monitor/explain/question.ts';
import { siteLines } from '../../monitor/explain/sites.ts';
import { answerWhy } from '../../monitor/explain/why.ts';
import { unheardAfterMs } from '../../monitor/health/peer-conditions.ts';
import type { InstanceRow, Queries, Trace } from '../../sync/types.ts';
import { presentFacts, withDecisions, type FactSource } from '../../sync/views/facts.ts';
import { askCallers } from './callers.ts';
import type { ControlBackend } from './ports.ts';
import { viewActivity, viewInstance } from './row-view.ts';
import { sitesNotTaking } from './state-view.ts';
import { withHeardPeers } from './heard-peers.ts';

/** The parts of the backend that the answer needs. */
export interface WhySources {
  readonly engine: FactSource &
    Pick<Queries, 'trace' | 'rewrittenAt' | 'services' | 'frameworkFacts'> &
    Partial<Pick<Queries, 'toolCopies' | 'importedCalls' | 'callChains'>>;
  readonly consumersOf?: ControlBackend['consumersOf'];
  readonly gateway?: ControlBackend['gateway'];
  readonly sites: ControlBackend['sites'];
  readonly clock: Pick<ControlBackend['clock'], 'nowMs'>;
  readonly audit: Pick<ControlBackend['audit'], 'read'>;
  readonly lookup: ControlBackend['lookup'];
  readonly exportStatuses: ControlBackend['exportStatuses'];
}

/** How many instances an answer shows. The rest is only counted. */
const shownInstances = 20;
const shownDecisions = 20;
/** The longest wait for other sites, and for the registry. */
const lookupTimeoutMs = 2_000;
/** An application or a host may have thousands of services, and each costs requests to the registry. */
const judgedServices = 10;

/** `service` tells services of one name apart, as in `InstanceFilter`. */
export async function why(
  sources: WhySources,
  subject: string,
  service?: string,
): Promise<WhyAnswer> {
  const { engine, audit } = sources;
  const question = questionOf(engine, subject);
  const present = presentFacts(engine, (ignoresCase) =>
    service === undefined
      ? matchingInstances(engine, question, ignoresCase)
      : [...engine.instances({ service })],
  );
  const rows = present.instances;
  // The subject may be the name of a service here, or else the id of an instance.
  const name = rows[0]?.key.name ?? bareName(question);
  const limit = shownDecisions;
  const filters =
    name === ''
      ? []
      : [
          { service: name, limit },
          { instance: name, limit },
        ];
  const isUnknown = rows.length === 0 && question.name !== '';
  const sites = sitesOf(sources);
  const facts: WhyFacts = {
    ...(await withDecisions(present, audit, filters)),
    ...sitesNotTaking(sources.exportStatuses()),
    question,
    toolCopies: [...(engine.toolCopies?.() ?? [])],
    traces: tracesOf(engine, rows),
    rewritten: rewrittenTo(engine, question, rows),
    sites: isUnknown ? await askSites(sources, question, sites) : sites,
  };
  const tried =
    engine.importedCalls?.() &&
    (await tryChains(facts, {
      gateway: sources.gateway,
      chainsOf: (row) => engine.callChains?.(row) ?? [],
      nowMs: sources.clock.nowMs(),
    }));
  const frameworks = await judgeFrameworks(sources, rows, sites);
  const general = answerWhy(facts, tried?.answer);
  const blocked = isReachable(general.code) ? blockedFramework(frameworks) : undefined;
  const { sentence, action, ...answer } = blocked ?? general;
  const code = answer.code;
  const listed = rows.filter((row) => facts.traces.get(row)?.lostMs === undefined);
  const target = action.target === '' ? 'none' : action.target;
  return {
    subject: question.text,
    code,
    reachable: isReachable(answer.code),
    sentence,
    action: {
      ...action,
      label: textOf(`why.do.${action.verb}`, { target }),
      command: commandOf(action, question.name, facts.cluster),
    },
    sites: siteLines(facts).map((line) => ({ ...line })),
    instances: listed.slice(0, shownInstances).map(viewInstance),
    total: listed.length,
    history: facts.decisions.map(viewActivity),
    view: viewOf(
      listed,
      listed.flatMap((row) => facts.traces.get(row)?.keptAtHome ?? []),
    ),
    frameworks,
    chain: tried?.chain,
    probe: tried?.probe ?? chooseProbe(listed, sources.clock.nowMs()),
  };
}

/** Judges the services of these rows in all their versions, because a caller gets all of them. */
async function judgeFrameworks(
  { engine, consumersOf }: WhySources,
  rows: readonly InstanceRow[],
  sites: readonly Site[],
): Promise<FrameworkFinding[]> {
  const services = new Map<string, InstanceRow['key']>();
  for (const { key } of rows) {
    if (services.set(withoutVersion(serviceKeyText(key)), key).size === judgedServices) break;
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

/** The exact name of a service is not taken apart, whatever characters it has. */
function questionOf(engine: WhySources['engine'], subject: string): Question {
  const question = readQuestion(subject);
  const name = subject.trim();
  if (name === question.name) return question;
  for (const service of engine.knownServices()) {
    if (isNamed(name, service, false)) {
      return { text: name, name, version: '', environment: '', address: undefined };
    }
  }
  return question;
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

/** Returns the instances at the address, else those at its host, else those with the name. */
function matchingInstances(
  engine: WhySources['engine'],
  question: Question,
  ignoresCase: boolean,
): readonly InstanceRow[] {
  const { name, address } = question;
  const there =
    address === undefined
      ? []
      : firstOf(engine.instances({ text: address.host }), [
          (row) => isAt(row, address),
          (row) => isAt(row, address, 'any-port'),
        ]);
  if (there.length > 0 || name === '') return there;
  const named = firstOf(engine.instances({ text: bareName(question) }), [
    ({ key }) => isNamed(name, key, ignoresCase) && isOfVersion(question, key),
    (row) => idsOf(row).includes(name),
    ({ key }) => key.app === name,
  ]);
  return named.length > 0 ? named : renamedTo(engine, name);
}

/** Returns the copies that consumers get under this name, which is not that of their service. */
function renamedTo(engine: WhySources['engine'], name: string): readonly InstanceRow[] {
  const { peers } = engine.status();
  if (!peers.some(({ renamed = 0, impaired = 0 }) => renamed + impaired > 0)) return [];
  return firstOf(engine.instances({ state: 'in-sync' }), [
    // A name in DNS may be given with or without its namespace.
    ({ view }) => view !== undefined && `${view.name}.`.startsWith(`${name}.`),
  ]);
}

function tracesOf(engine: WhySources['engine'], rows: readonly InstanceRow[]): WhyFacts['traces'] {
  const traces = new Map<InstanceRow, Trace>();
  for (const row of rows) {
    const trace = engine.trace(row);
    if (Object.keys(trace).length > 0) traces.set(row, trace);
  }
  return traces;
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

/** Returns the rows that pass the first test that any row passes. */
function firstOf(
  rows: Iterable<InstanceRow>,
  tests: readonly ((row: InstanceRow) => boolean)[],
): readonly InstanceRow[] {
  const found = tests.map((): InstanceRow[] => []);
  for (const row of rows) found[tests.findIndex((test) => test(row))]?.push(row);
  return found.find((those) => those.length > 0) ?? [];
}

/** Returns the name without the application before it. */
function bareName({ name }: Question): string {
  return name.slice(name.lastIndexOf('/') + 1);
}

function idsOf(row: InstanceRow): readonly string[] {
  const { instance, originInstanceId, originServiceId } = row;
  const { instanceId, serviceId, hostName } = instance;
  return [instanceId, originInstanceId, serviceId, originServiceId, hostName];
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
