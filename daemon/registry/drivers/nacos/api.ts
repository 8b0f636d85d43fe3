// The calls that the driver makes to a Nacos server, in the API of its version.

import { decoded } from '../../http/json.ts';
import { badAnswer, type Result, type RegistryError } from '../../result.ts';
import { isOfNacosSync } from '../../codec/nacos-sync.ts';
import {
  dialect2,
  dialect3,
  type Dialect,
  type PageQuery,
  type Question,
  type ServerState,
} from './read-dialects.ts';
import type { Call, HttpClient } from './client.ts';
import type { NacosAddress, NacosSettings } from './options.ts';
import {
  type Address,
  type NacosInstance,
  type Page,
  type ServiceCount,
  type ServicePlace,
} from './wire.ts';
import { writes1, writes3, type Held, type Writes } from './write-dialects.ts';

/** Options of a read. */
type How = Pick<Call, 'signal' | 'address'>;

export interface NacosApi {
  /** Returns all instances in the namespace of a project. */
  all(project: string, how?: How): Promise<Result<readonly NacosInstance[]>>;
  /**
   * Returns the number of instances of each service in the namespace of a project. This costs the
   * server little.
   */
  counts(project: string, how?: How): Promise<Result<readonly ServiceCount[]>>;
  /**
   * Returns the instances of one service as the server lists them, half a second late (README.md,
   * "Reading"). Instances that nacos-sync wrote are omitted, because they may have the same ids as
   * their originals.
   */
  service(place: ServicePlace, how?: How): Promise<Result<readonly NacosInstance[]>>;
  /** Registers an instance, and replaces any other at its address. */
  register(instance: NacosInstance, signal: AbortSignal): Promise<Result<void>>;
  /** Registers an instance if its address is free. Returns what is registered there afterwards. */
  claim(instance: NacosInstance, signal: AbortSignal): Promise<Result<Held>>;
  /** Renews the registration at this address. Returns `undefined` if there is none. */
  renew(target: ServicePlace & Address, signal: AbortSignal): Promise<Result<Held | undefined>>;
  /** Removes the registration at this address, whoever wrote it over HTTP. */
  deregister(target: ServicePlace & Address, signal: AbortSignal): Promise<Result<void>>;
  /**
   * Call this if `renew` has shown that somebody else has the address of this copy, or nobody.
   * Returns whether an operator's edit makes them look like the copy in all lists.
   */
  isEdited(copy: NacosInstance, signal: AbortSignal): Promise<boolean>;
  /** Removes the metadata that an operator has edited at this address, and that hides any other. */
  uncover(edited: NacosInstance, signal: AbortSignal): Promise<Result<void>>;
  /** Returns what the server reports about itself, or `undefined` if it reports nothing. */
  state(): Promise<ServerState | undefined>;
}

/** How many times all pages are read, at most, until they match each other. */
const readings = 3;
/**
 * If servers do not forward writes, each write is sent to all of them. This is the time limit for
 * those that are not in use.
 */
const othersTimeoutMs = 2_000;

export function createApi(
  http: HttpClient,
  settings: Pick<NacosSettings, 'addresses' | 'namespace' | 'pageSize'>,
): NacosApi {
  const namespaceOf = (project: string): string =>
    project === 'default' ? settings.namespace : project;

  const send = async <T>(question: Question<T>, how: How = {}): Promise<Result<T>> => {
    const { call } = question;
    const answer = await http.call({ ...call, ...how });
    if (answer.kind !== 'ok') return { ok: false, error: answer };
    return decoded(() => question.decode(answer.body), `${call.method} ${call.path}`);
  };

  const reads = createTongue<Dialect>([dialect3, dialect2]);
  const writes = createTongue<Writes>([writes1, writes3]);
  const ask = <T>(question: (words: Dialect) => Question<T>, how?: How): Promise<Result<T>> =>
    reads.speak((words) => send(question(words), how));

  const write = async <T>(
    { forwarded }: Writes,
    question: Question<T>,
    signal: AbortSignal,
  ): Promise<Result<T>> => {
    if (forwarded) return send(question, { signal });
    const elsewhere = async (address: NacosAddress): Promise<void> => {
      const limited = AbortSignal.any([signal, AbortSignal.timeout(othersTimeoutMs)]);
      // Failures are ignored, because only the server in use determines the result.
      await send(question, { signal: limited, address }).catch(() => undefined);
    };
    const others = settings.addresses.filter((address) => address !== http.address);
    const [here] = await Promise.all([send(question, { signal }), ...others.map(elsewhere)]);
    return here;
  };

  /** Reads all pages. If services were added or removed meanwhile, it reads all of them again. */
  const pages = async <T>(
    project: string,
    { name, group }: Pick<PageQuery, 'name' | 'group'>,
    question: (words: Dialect, query: PageQuery) => Question<Page<T>>,
    how?: How,
  ): Promise<Result<readonly T[]>> => {
    const namespace = namespaceOf(project);
    let trouble: RegistryError = badAnswer('no page was read');
    for (let reading = 0; reading < readings; reading += 1) {
      const services = new Set<string>();
      const items: T[] = [];
      const totals = new Set<number>();
      let last = 1;
      for (let number = 1; number <= last; number += 1) {
        const query = { project, namespace, number, size: settings.pageSize, name, group };
        const read = await ask((words) => question(words, query), how);
        if (!read.ok) return read;
        last = read.value.pages;
        totals.add(read.value.total);
        for (const service of read.value.services) services.add(service);
        for (const item of read.value.items) items.push(item);
      }
      if (totals.size === 1 && totals.has(services.size)) return { ok: true, value: items };
      trouble = badAnswer(
        `the pages of namespace '${namespace}' do not fit together: ` +
          `${services.size} services, the server counts ${[...totals].join(', then ')}`,
      );
    }
    return { ok: false, error: trouble };
  };

  const known = new Set(['public']);
  /**
   * Returns why an empty namespace is invalid. Returns `undefined` if it exists, or if the server
   * does not list its namespaces.
   */
  const namespaceProblem = async (id: string): Promise<string | undefined> => {
    if (known.has(id)) return undefined;
    const listed = await ask((words) => words.namespaces());
    if (!listed.ok) return undefined;
    // At a 2.x server, the id of `public` is an empty text.
    for (const each of listed.value) known.add(each.id || 'public');
    if (known.has(id)) return undefined;
    const meant = listed.value.find(({ name }) => name === id);
    if (meant !== undefined) {
      return `'${id}' is the name of a namespace; give its id, which is '${meant.id}'`;
    }
    const ids = [...known].sort().join(', ').slice(0, 500);
    return `no namespace has the id '${id}', and nothing is registered there; there are ${ids}`;
  };

  return {
    async all(project, how) {
      const read = await pages(project, allServices, (words, query) => words.instances(query), how);
      if (!read.ok) return read;
      // Applications can use a namespace that nobody has created, or that the server has lost.
      if (read.value.length > 0) known.add(namespaceOf(project));
      const problem = await namespaceProblem(namespaceOf(project));
      return problem === undefined ? read : { ok: false, error: badAnswer(problem) };
    },
    counts: (project, how) =>
      pages(project, allServices, (words, query) => words.counts(query), how),

    async service(place, how) {
      const { project, group, name } = place;
      const filter = { name: patternOf(name), group: patternOf(group) };
      const found = await pages(project, filter, (words, query) => words.instances(query), how);
      if (!found.ok) return found;
      const own = found.value.filter(
        (each) => each.name === name && each.group === group && !isOfNacosSync(each.metadata),
      );
      return { ok: true, value: own };
    },

    register: (instance, signal) =>
      writes.speak((words) =>
        write(words, words.register(instance, namespaceOf(instance.project)), signal),
      ),
    claim: (instance, signal) =>
      writes.speak(async (words): Promise<Result<Held>> => {
        const namespace = namespaceOf(instance.project);
        const claimed = words.claim(instance, namespace);
        const there = await write(words, claimed ?? words.renew(instance, namespace), signal);
        if (!there.ok) return there;
        if (there.value !== undefined) return { ok: true, value: there.value };
        const registered = await write(words, words.register(instance, namespace), signal);
        return registered.ok ? { ok: true, value: instance } : registered;
      }),
    renew: (target, signal) =>
      writes.speak((words) =>
        write(words, words.renew(target, namespaceOf(target.project)), signal),
      ),
    deregister: (target, signal) =>
      writes.speak((words) =>
        write(words, words.deregister(target, namespaceOf(target.project)), signal),
      ),

    async isEdited(copy, signal) {
      const said = await writes.speak(async (words): Promise<Result<boolean>> => {
        const question = words.isEdited(copy, namespaceOf(copy.project));
        return question === undefined ? { ok: true, value: false } : send(question, { signal });
      });
      return said.ok && said.value;
    },
    uncover: (edited, signal) =>
      ask((words) => words.uncover(edited, namespaceOf(edited.project)), { signal }),

    async state() {
      const said = await ask((words) => words.state());
      if (said.ok) return said.value;
      // A 2.x server without its console does not answer this call, and nor does a proxy that blocks
      // the console. There may be other servers.
      return reads.current === dialect2 ? { version: '2.x', isOfCluster: true } : undefined;
    },
  };
}

const allServices = { name: '', group: '' } as const;

interface Tongue<W> {
  readonly current: W;
  speak<T>(say: (words: W) => Promise<Result<T>>): Promise<Result<T>>;
}

/**
 * Uses the version of the API that the servers understand, even if it changes while the syncer
 * runs.
 */
function createTongue<W>(versions: readonly [W, W]): Tongue<W> {
  let [current, other] = versions;
  return {
    get current() {
      return current;
    },
    async speak(say) {
      const [first, second] = [current, other];
      const answer = await say(first);
      if (answer.ok || !isMissing(answer.error)) return answer;
      const next = await say(second);
      if (next.ok) [current, other] = [second, first];
      return !next.ok && isMissing(next.error) ? noneHere(answer.error) : next;
    },
  };
}

function noneHere(trouble: RegistryError): { readonly ok: false; readonly error: RegistryError } {
  const message =
    'no Nacos answers here; give the address of the server, not of its console (8848 and 8080 as a rule), ' +
    'with its context path';
  return { ok: false, error: trouble.kind === 'refused' ? { ...trouble, message } : trouble };
}

/**
 * Returns whether the server lacks the call. 3.x answers 410 if it is disabled, and 501 if it is a
 * call of `/v1` that 3.x never had.
 */
function isMissing(trouble: RegistryError): boolean {
  return trouble.kind === 'refused' && [404, 410, 501].includes(trouble.status);
}

/**
 * The filter treats a name as a pattern, which also matches parts of names. So a name with brackets
 * would not be found.
 */
function patternOf(name: string): string {
  return name.replace(/[^\w-]/gu, '.');
}
