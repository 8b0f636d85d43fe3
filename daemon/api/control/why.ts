// Answers `why`: collects what is known of the subject, and asks the other sites if that is not
// enough.

import { answerWhy } from '../../monitor/explain/why.ts';
import { commandOf, isReachable } from '../../monitor/explain/answer.ts';
import type { Facts, FoundInstance, Site } from '../../monitor/explain/facts.ts';
import { isAt, isNamed, isOfVersion, readQuestion, type Question } from '../../monitor/explain/question.ts';
import { siteLines } from '../../monitor/explain/sites.ts';
import type { AuditEntry } from '../../store/ports.ts';
import type { InstanceRow } from '../../sync/types.ts';
import { textOf } from '../../../proto/health.ts';
import type { WhyAnswer } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { ControlBackend } from './ports.ts';
import { viewActivity, viewInstance } from './row-view.ts';
import { sitesNotTaking } from './state-view.ts';

/** The parts of the backend that the answer needs. */
export interface WhySources {
  readonly engine: Pick<ControlBackend['engine'], 'status' | 'instances' | 'knownServices'>;
  readonly audit: Pick<ControlBackend['audit'], 'read'>;
  readonly lookup: ControlBackend['lookup'];
  readonly exportLinks: ControlBackend['exportLinks'];
}

/** How many instances an answer shows. The rest is only counted. */
const shownInstances = 20;
const shownDecisions = 20;
/** The longest wait for other sites. */
const patienceMs = 2_000;
/** Registries that treat `Orders` and `orders` as the same name. */
const ignoringCase: readonly string[] = ['eureka', 'consul'];

export async function why(sources: WhySources, subject: string): Promise<WhyAnswer> {
  const { engine, audit } = sources;
  const question = readQuestion(subject);
  const status = engine.status();
  const ignoresCase = ignoringCase.includes(status.registry.kind);
  const rows = fitting(engine, question, ignoresCase);
  const facts: Facts = {
    question,
    cluster: status.cluster,
    registry: {
      address: status.registry.address,
      condition: status.condition,
      sinceMs: status.conditionSinceMs,
      ignoresCase,
      unreadable: listed(status.registry.findings['not-readable-nodes']),
      unreachable: listed(status.registry.findings['not-reachable-from-outside']),
    },
    withdrawn: status.withdrawn === true,
    pausedAll: status.pausedAll,
    ...sitesNotTaking(sources.exportLinks()),
    waiting: status.queue.waiting + status.queue.inFlight,
    sites: status.peers.map((peer) => ({ ...peer, keepsBack: false })),
    instances: rows,
    services: [...engine.knownServices()],
    decisions: await decisionsOn(audit, question, rows),
  };
  const isUnknown = rows.length === 0 && question.name !== '';
  const complete = isUnknown ? { ...facts, sites: await asked(sources, facts) } : facts;
  const { code, sentence, action } = answerWhy(complete);
  const target = action.target === '' ? 'none' : action.target;
  return {
    subject: question.text,
    code,
    reachable: isReachable(code),
    sentence,
    action: {
      ...action,
      label: textOf(`why.do.${action.verb}`, { target }),
      command: commandOf(action, question.name, status.cluster),
    },
    sites: siteLines(complete).map((line) => ({ ...line })),
    instances: rows.slice(0, shownInstances).map(viewInstance),
    total: rows.length,
    history: facts.decisions.map(viewActivity),
  };
}

/** Returns the places in a finding of a driver. */
function listed(finding = 'none'): readonly string[] {
  return finding === 'none' ? [] : finding.split(' ');
}

/** Returns the instances at the address, else those at its host, else those with the name. */
function fitting(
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
  return firstOf(engine.instances({ text: bareName(question) }), [
    ({ key }) => isNamed(name, key, ignoresCase) && isOfVersion(question, key),
    (row) => idsOf(row).includes(name),
    ({ key }) => key.app === name,
  ]);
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

/** Looks for the service's name here, and else for an instance's id. */
async function decisionsOn(
  audit: WhySources['audit'],
  question: Question,
  rows: readonly FoundInstance[],
): Promise<readonly AuditEntry[]> {
  const service = rows[0]?.key.name ?? bareName(question);
  if (service === '') return [];
  const limit = shownDecisions;
  const found = await audit.read({ service, limit });
  return found.length > 0 ? found : audit.read({ instance: service, limit });
}

/** Asks every reachable site whether it has the service but does not export it. */
function asked({ lookup }: WhySources, { question, sites }: Facts): Promise<readonly Site[]> {
  const request = { service: bareName(question), instance: '', pageToken: '', pageSize: 1 };
  return Promise.all(
    sites.map(async (site) => {
      if (site.link !== 'connected') return site;
      try {
        const { keptBack } = await lookup(site.cluster, request, patienceMs);
        return { ...site, keepsBack: keptBack };
      } catch {
        // The site did not answer, so keep what we know.
        return site;
      }
    }),
  );
}
