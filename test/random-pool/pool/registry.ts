// A lab registry with its applications, and what its consumers find.

import { execFileSync } from 'node:child_process';
import { setTimeout as wait } from 'node:timers/promises';
import type { LabRegistry } from '../../../daemon/lab/lab.ts';
import { startApplications, type Applications } from '../../support/application.ts';
import { readRegistry } from '../../support/checker/read-registry.ts';
import type { TestClock } from '../../support/clock/shared-clock.ts';
import type { Instance } from '../model/model.ts';
import { registeredEndpoint, startProvider } from './callers.ts';
import type { Recorder } from './console.ts';

export interface Found {
  /** `app/name`. */
  readonly service: string;
  /** What the application has registered, and what consumers get. */
  readonly endpoint: string;
  readonly address: string;
  readonly status: string;
}

/** A lease of 16 s, because the test has to wait for it after each crash. */
const healthCheck = { mode: 'push', interval: 4, times: 3 };
const renewMs = 2_000;

const idOf = ({ endpoint }: Instance): string => `i${new URL(endpoint).port}`;

export class RealRegistry {
  readonly name: string;
  readonly lab: LabRegistry;
  readonly #applications: Applications;
  readonly #recorder: Recorder;
  /** What the applications have done, by endpoint. */
  readonly #deployed = new Map<string, Instance>();
  #read: { readonly seq: number; readonly found: readonly Found[] } = { seq: 0, found: [] };

  constructor(name: string, lab: LabRegistry, recorder: Recorder, clock: TestClock) {
    this.name = name;
    this.lab = lab;
    this.#applications = startApplications(lab.url, renewMs, clock);
    this.#recorder = recorder;
    recorder.say(`registry ${name}$ syncer lab --services 0 --listen ${new URL(lab.url).host} &`);
  }

  /** Lets an application do what the model says that it has done. */
  async deploy(instance: Instance): Promise<void> {
    const { endpoint, service, state, status } = instance;
    const before = this.#deployed.get(endpoint);
    if (before?.state === state && before.status === status) return;
    this.#deployed.set(endpoint, { ...instance });
    const applications = this.#applications;
    const instanceId = idOf(instance);
    const verb = before === undefined ? 'registered' : state === 'running' ? status : state;
    this.#say(`${service} at ${endpoint}: ${verb}`);
    if (before === undefined) {
      if (instance.hasMoved !== true) await startProvider(new URL(this.lab.url).hostname, instance);
      const properties = { registeredAt: endpoint };
      const wish = { instanceId, endpoints: [endpoint], properties, healthCheck };
      await applications.instance(await applications.service({ serviceName: service }), wish);
      return;
    }
    const id = applications.ids().find((one) => one.endsWith(`/${instanceId}`))!;
    const [serviceId = ''] = id.split('/');
    if (state === 'crashed') applications.abandon(serviceId, instanceId);
    else if (state === 'deregistered') await applications.remove(serviceId, instanceId);
    else await applications.setStatus(serviceId, instanceId, status);
  }

  async find(): Promise<readonly Found[]> {
    const seq = this.lab.history(this.#read.seq).next;
    if (seq === this.#read.seq) return this.#read.found;
    const { services, instances } = await readRegistry(this.lab.url);
    const found = instances.map((instance) => {
      const { serviceId, endpoints, status } = instance;
      const service = services.get(serviceId)!.key.split('|').slice(1, 3).join('/');
      return {
        service,
        endpoint: registeredEndpoint(instance)!,
        address: endpoints.join(),
        status,
      };
    });
    this.#read = { seq, found };
    return found;
  }

  /** Only syncers are refused. So the leases of applications survive, as they do when a ServiceCenter restarts. */
  setDown(isDown: boolean): void {
    this.#say(isDown ? 'refuses connections' : 'answers again');
    const rule = `INPUT ! -i lo -p tcp --dport ${new URL(this.lab.url).port} -j REJECT --reject-with tcp-reset`;
    execFileSync('iptables', [isDown ? '-A' : '-D', ...rule.split(' ')]);
  }

  async wipe(): Promise<void> {
    this.#say('restarts without its data');
    await this.lab.faults.set({ restart: { data: 'lose', downMs: 1_000 } });
  }

  /** As SDKs do when their next renewal is refused. */
  async registerAgain(instances?: readonly Instance[]): Promise<void> {
    await wait(renewMs);
    this.#say(`${instances?.length ?? 'all'} instances register again`);
    await this.#applications.reviveLost(instances?.map(idOf));
  }

  #say(event: string): void {
    this.#recorder.say(`registry ${this.name}: ${event}`);
  }
}
