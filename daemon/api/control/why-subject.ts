// What a question to `why` or `explain` is about: its instances, the state of their service, and what was decided.

import { serviceKeyText, versionlessKey, type ServiceKey } from '../../model/service.ts';
import { foundHere } from '../../model/service-presence.ts';
import type { WhyFacts } from '../../monitor/explain/facts.ts';
import {
  isAt,
  isNamed,
  isOfVersion,
  readQuestion,
  type Question,
} from '../../monitor/explain/question.ts';
import type { AuditEntry, AuditLog } from '../../store/ports.ts';
import type { Steps } from '../../support/steps.ts';
import type { InstanceRow, Queries } from '../../sync/types.ts';
import { presenceOf } from './services/service-state.ts';

type Engine = Pick<Queries, 'status' | 'instances' | 'knownServices' | 'prepare'>;

export interface Subject {
  readonly question: Question;
  readonly rows: readonly InstanceRow[];
  /** Whether the question names this service, whether or not it has instances. */
  readonly names: (key: ServiceKey) => boolean;
}

/** `service` tells services of one name apart, as in `InstanceFilter`. */
export function* findSubject(engine: Engine, typed: string, service?: string): Steps<Subject> {
  const question = questionOf(engine, typed.trim());
  if (service !== undefined) {
    const names = (key: ServiceKey): boolean => versionlessKey(key) === service;
    return { question, rows: [...engine.instances({ service })], names };
  }
  const { ignoresCase = false } = engine.status();
  const names = (key: ServiceKey): boolean =>
    isNamed(question.name, key, ignoresCase) && isOfVersion(question, key);
  return { question, rows: yield* matchingInstances(engine, question, names), names };
}

export function statesOf(
  sources: Parameters<typeof presenceOf>[0],
  { names, rows: ofSubject }: Subject,
): WhyFacts['stateOf'] {
  const idOf = ({ key }: { readonly key: ServiceKey }) => versionlessKey(key);
  const meant = new Set(ofSubject.map(idOf));
  const presence = presenceOf(sources, (key) => names(key) || meant.has(idOf({ key })));
  const byId = Map.groupBy(presence.services, idOf);
  return (rows) => {
    const ids = new Set(rows.map(idOf));
    const all =
      rows.length === 0 ? presence.services : [...ids].flatMap((id) => byId.get(id) ?? []);
    const named = all.filter(({ key }) => names(key));
    // An address, an id or an application means all versions.
    const versions = named.length > 0 || rows.length === 0 ? named : all;
    if (new Set(versions.map(idOf)).size !== 1) return undefined;
    return foundHere(
      versions.flatMap(({ origins }) => origins),
      presence,
    );
  };
}

/** Widens an address or an id to its service, which is what `statesOf` counts. */
export function wholeService(engine: Engine, subject: Subject): Subject {
  const { question, rows, names } = subject;
  if (question.address === undefined && rows.every(({ key }) => names(key))) return subject;
  const [service, other] = new Set(rows.map(({ key }) => versionlessKey(key)));
  if (service === undefined || other !== undefined) return subject;
  const all = [...engine.instances({ service })];
  const named = all.filter(({ key }) => names(key));
  return { ...subject, rows: named.length > 0 ? named : all };
}

/** Returns the instances that the question names by their id, here or at their origin. */
export function rowsWithId({ rows, question: { name } }: Subject): readonly InstanceRow[] {
  return rows.filter((row) => row.originInstanceId === name || row.instance.instanceId === name);
}

export async function decisionsAbout(
  audit: Pick<AuditLog, 'read'>,
  subject: Subject,
  limit: number,
): Promise<readonly AuditEntry[]> {
  const [one] = rowsWithId(subject);
  if (one !== undefined) return audit.read({ instance: one.instance.instanceId, limit });
  const name = subject.rows[0]?.key.name ?? bareName(subject.question);
  if (name === '') return [];
  // What is gone may have been a service or an instance.
  const ofService = await audit.read({ service: name, limit });
  return ofService.length > 0 ? ofService : audit.read({ instance: name, limit });
}

/** The exact name or key of a service is not taken apart, whatever characters it has. */
function questionOf(engine: Engine, text: string): Question {
  const question = readQuestion(text);
  if (text === question.name && !text.includes('|')) return question;
  const exact = { text, name: text, version: '', environment: '', address: undefined };
  for (const service of engine.knownServices()) {
    if (isNamed(text, service, false)) return exact;
    if (text !== serviceKeyText(service)) continue;
    const { app, name, version, environment } = service;
    return { ...exact, name: `${app}/${name}`, version, environment };
  }
  return question;
}

/** Returns the instances at the address, else those at its host, else those with the name. */
function* matchingInstances(
  engine: Engine,
  question: Question,
  names: Subject['names'],
): Steps<readonly InstanceRow[]> {
  const { name, address } = question;
  function* search(text: string, tests: Parameters<typeof firstOf>[1]) {
    yield* engine.prepare('search');
    return firstOf(engine.instances({ text }), tests);
  }
  const there =
    address === undefined
      ? []
      : yield* search(address.host, [
          (row) => isAt(row, address),
          (row) => isAt(row, address, 'any-port'),
        ]);
  if (there.length > 0 || name === '') return there;
  // A name is the usual question, and needs no look at the instances of other services.
  const named = firstOf(engine.instances({ isMeant: names }), [({ key }) => names(key)]);
  if (named.length > 0) return named;
  const others = yield* search(bareName(question), [
    (row) => idsOf(row).includes(name),
    ({ key }) => key.app === name,
  ]);
  return others.length > 0 ? others : renamedTo(engine, name);
}

/** Returns the copies that consumers get under this name, which is not that of their service. */
function renamedTo(engine: Engine, name: string): readonly InstanceRow[] {
  const { peers } = engine.status();
  if (!peers.some(({ renamed = 0, impaired = 0 }) => renamed + impaired > 0)) return [];
  return firstOf(engine.instances({ state: 'in-sync' }), [
    // A name in DNS may be given with or without its namespace.
    ({ view }) => view !== undefined && `${view.name}.`.startsWith(`${name}.`),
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
export function bareName({ name }: Question): string {
  return name.slice(name.lastIndexOf('/') + 1);
}

function idsOf(row: InstanceRow): readonly string[] {
  const { instance, originInstanceId, originServiceId } = row;
  const { instanceId, serviceId, hostName } = instance;
  return [instanceId, originInstanceId, serviceId, originServiceId, hostName];
}
