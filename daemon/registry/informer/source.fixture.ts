// An informer on the virtual clock, reading a registry in memory that a test scripts.

import { onTestFinished } from 'vitest';
import { canaryKey } from '../../model/canary.ts';
import type { Instance, Service } from '../../model/service.ts';
import { stampInstance, stampKeys } from '../../model/stamp.ts';
import { silentLogger } from '../../support/logger.ts';
import { seededRandom } from '../../support/random.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { serviceFrom } from '../codec/service-content.ts';
import { defaultKey } from '../codec/service-ids.ts';
import type { InstanceRef, RegistryChange, RegistryCondition, RegistryMemory } from '../driver.ts';
import { badAnswer } from '../result.ts';
import { Informer } from './informer.ts';
import type {
  Cached,
  Entry,
  ListResult,
  Lookup,
  Page,
  PageOutput,
  Read,
  ReadError,
  RegistryDatabase,
  Scope,
  Source,
  SourceStatus,
} from './source.ts';

export const leaseMs = 20_000;
export const pollMs = 100;
export const unreachable: ReadError = {
  reason: 'unreachable',
  detail: 'refused',
  interrupts: true,
};

/** A name is `service/instance`. A service `small:orders` is in the project `small`. */
export function refOf(name: string): InstanceRef {
  const [serviceId = '', instanceId = ''] = name.split('/');
  const project = serviceId.includes(':') ? (serviceId.split(':')[0] ?? '') : 'default';
  return { domain: 'default', project, serviceId, instanceId };
}

export function serviceOf(serviceId: string): Service {
  const key = serviceId === 'canary' ? canaryKey : { name: serviceId };
  const { project } = refOf(serviceId);
  const origin = serviceId === 'canary' ? 'north' : undefined;
  return serviceFrom({ ...defaultKey, ...key, project }, serviceId, undefined, origin);
}

/** An instance whose id begins with `copy`, or that is in the service `canary`, has a stamp. */
export function instanceOf(name: string): Instance {
  const { serviceId, instanceId } = refOf(name);
  const stamp = {
    originCluster: 'north',
    originService: 's',
    originInstance: instanceId,
    epoch: 1,
  };
  const own = serviceId === 'canary' ? { [stampKeys.canary]: '1' } : {};
  const isCopy = instanceId.startsWith('copy') || serviceId === 'canary';
  return {
    serviceId,
    instanceId,
    endpoints: [],
    hostName: '',
    status: 'UP',
    properties: isCopy ? stampInstance(own, stamp, undefined) : {},
    healthCheck: { mode: 'push', port: 0, interval: 5, times: 3, url: '' },
    dataCenterInfo: undefined,
    version: '',
  };
}

/** Returns the names `${prefix}0`, `${prefix}1`, and so on. */
export function numbered(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, index) => `${prefix}${index}`);
}

const nameOf = ({ serviceId, instanceId }: InstanceRef | Instance): string =>
  `${serviceId}/${instanceId}`;

/** Each service is a group. The fields are the script. */
export class ScriptedRegistry {
  readonly clock = new VirtualClock();
  readonly informer: Informer;
  readonly entries = new Map<string, Entry>();
  readonly services = new Set<string>();
  /** Instances that the list lacks, although a lookup finds them at the server in use. */
  readonly unlisted = new Set<string>();
  /** Instances that only another server has. */
  readonly elsewhere = new Set<string>();
  status: Omit<SourceStatus, 'address'> = {};
  listError: ReadError | undefined;
  lookUpFails = false;
  /** Added to every page, and to every result. */
  page: Page = {};
  result: Partial<Extract<ListResult, { ok: true }>> = {};
  /** Runs after the content of an answer was determined, and before it arrives. */
  duringRead: (() => void) | undefined;
  /** For scripts that offer this capability. */
  readonly database: RegistryDatabase = {
    perTenant: true,
    lookUpServices: async (refs) => ({
      absent: refs.filter(({ serviceId }) => !this.services.has(serviceId)),
    }),
    count: async ({ project }) =>
      [...this.entries.keys()].filter((name) => refOf(name).project === project).length,
  };

  readonly scopes: Scope[] = [];
  readonly lookedUp: string[] = [];
  readonly changes: RegistryChange[] = [];
  readonly conditions: RegistryCondition[] = [];
  conditionAtLastChange: string | undefined;
  #registrations = 0;

  constructor(script: (registry: ScriptedRegistry) => Partial<Source> = () => ({})) {
    const options = { pollMinMs: pollMs, ownersWaitMs: 2_000 };
    this.informer = new Informer(
      { ...options, clock: this.clock, random: seededRandom(1), logger: silentLogger },
      () => ({
        list: async (read, output) => this.#list(read, output),
        lookUp: async (missing) => this.#lookUp(missing),
        groupOf: (serviceId) => serviceId,
        status: () => ({ ...this.status, address: 'here' }),
        facts: () => ({ version: '1', findings: {} }),
        ...script(this),
      }),
    );
    onTestFinished(() => this.informer.stop());
  }

  /** The removed instances as `name proof`. */
  get removed(): string[] {
    return this.changes.flatMap((change) =>
      change.removedInstances.map((each) => `${nameOf(each)} ${each.proof}`),
    );
  }
  get removedServices(): string[] {
    return this.changes.flatMap((change) =>
      change.removedServices.map((each) => `${each.serviceId} ${each.proof}`),
    );
  }
  get reported(): string[] {
    return this.changes.flatMap(({ instances }) => instances.map(nameOf));
  }
  /** `answering`, or why the condition is unknown. */
  get condition(): string | undefined {
    const last = this.conditions.at(-1);
    return last?.state === 'unknown' ? last.reason : last?.state;
  }

  add(names: readonly string[], more: Partial<Entry> = {}): this {
    for (const name of names) {
      const instance = instanceOf(name);
      const serviceKey = serviceOf(instance.serviceId);
      const registration = String((this.#registrations += 1));
      this.services.add(instance.serviceId);
      this.entries.set(name, { instance, serviceKey, registration, ...more });
    }
    return this;
  }

  remove(...names: readonly string[]): void {
    for (const name of names) this.entries.delete(name);
  }

  /** Starts, and lets more than a lease pass, so that nothing is young. */
  async start(memory: RegistryMemory = { known: 0 }): Promise<this> {
    this.informer.start(
      {
        changed: (change) => {
          this.changes.push(change);
          this.conditionAtLastChange = this.condition;
        },
        condition: (condition) => this.conditions.push(condition),
      },
      memory,
    );
    await this.pass(leaseMs + 1_000);
    return this;
  }

  pass(ms = 5 * pollMs): Promise<void> {
    return this.clock.advanceAsync(ms);
  }

  /** Fails for half a second as a restart does, and returns a second after it. */
  async restart(meanwhile: () => void = () => undefined): Promise<void> {
    this.listError = unreachable;
    await this.pass(500);
    meanwhile();
    this.listError = undefined;
    await this.pass(1_000);
  }

  #list({ scope, throttled }: Read, output: PageOutput<undefined>): ListResult {
    const { context, source } = this.informer;
    this.scopes.push(scope);
    if (this.listError !== undefined) return { ok: false, error: this.listError };
    context.answered();
    const listed = [...this.entries].flatMap(([name, entry]) =>
      this.unlisted.has(name) ? [] : [entry],
    );
    this.duringRead?.();
    const tenants = ['default', 'small'].map((project) => ({ domain: 'default', project }));
    const cached = tenants.flatMap((tenant) => [...context.cacheOf(tenant).groups()]);
    if (source.traits?.realServices === true && typeof scope === 'string') {
      for (const tenant of source.database?.perTenant === true ? tenants : tenants.slice(0, 1)) {
        const ids = [...this.services].filter((id) => refOf(id).project === tenant.project);
        output.emit({
          database: { tenant },
          services: ids.map(serviceOf),
          serviceIds: new Set(ids),
        });
      }
    }
    for (const group of typeof scope === 'string'
      ? new Set([...this.services, ...cached])
      : scope) {
      if (throttled.has(group)) continue;
      const entries = listed.filter(({ instance }) => instance.serviceId === group);
      const database = { tenant: refOf(group) };
      output.emit({ group, database, entries, complete: true, ...this.page });
    }
    return { ...this.result, ok: true };
  }

  #lookUp(missing: readonly Cached[]): Lookup {
    this.lookedUp.push(...missing.map(({ key }) => key));
    if (this.lookUpFails) return { absent: [], error: badAnswer('no answer to the lookup') };
    const unknown = missing.filter(({ key }) => !this.entries.has(key));
    return {
      absent: unknown.filter(({ key }) => !this.elsewhere.has(key)),
      elsewhere: unknown.filter(({ key }) => this.elsewhere.has(key)),
      late: missing.filter(({ key }) => this.entries.has(key)),
    };
  }
}
