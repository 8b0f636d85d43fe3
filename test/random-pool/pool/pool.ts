// The real counterpart of the model: machines, routers and registries. Nothing is stopped or removed here, because all
// of it ends with the namespaces of the run.

import { startLabRegistry } from '../../../daemon/lab/lab.ts';
import type { TestClock } from '../../support/clock/shared-clock.ts';
import { createInternet, type Router } from '../../support/internet.ts';
import { startSquid } from '../../support/squid.ts';
import {
  endFaults,
  isEdge,
  isRunning,
  type Instance,
  type Model,
  type Site,
} from '../model/model.ts';
import { KnownPorts } from './callers.ts';
import type { Console, Recorder } from './console.ts';
import { RealMachine } from './machine.ts';
import { RealRegistry } from './registry.ts';

export interface Daemon {
  readonly site: Site;
  readonly registry: string;
  readonly machine: RealMachine;
  readonly syncer: Console;
}

const gossipPort = 30190;
const rpcPort = 30191;
const burstConnections = 8;

export class Pool {
  readonly model: Model;
  readonly recorder: Recorder;
  readonly clock: TestClock;
  readonly internet = createInternet();
  readonly machines = new Map<string, RealMachine>();
  /** A registry has an entry for each name that its site has had. */
  readonly registries = new Map<string, RealRegistry>();
  readonly knownPorts = new KnownPorts();
  /** By the id of their site. */
  readonly routers = new Map<string, { readonly router: Router; readonly proxy?: string }>();
  workstation: RealMachine | undefined;
  /** The hub has started a new pool, which the workstation has not joined yet. */
  isNew = false;
  readonly #siteOf = new Map<RealMachine, Site>();
  readonly #cutOff = new Set<Site>();
  #deployment = Promise.resolve();

  constructor(model: Model, recorder: Recorder, clock: TestClock) {
    this.clock = clock;
    this.model = model;
    this.recorder = recorder;
  }

  machine({ name }: { readonly name: string }): RealMachine {
    return this.machines.get(name)!;
  }

  registry(name: string): RealRegistry {
    return this.registries.get(name)!;
  }

  /** Returns the daemons that should answer. */
  daemons(sites: readonly Site[] = this.model.sites): readonly Daemon[] {
    return sites.flatMap((site) =>
      site.machines.filter(isRunning).flatMap((one) => {
        const machine = this.machine(one);
        const first = { site, machine, registry: site.name, syncer: machine.syncer };
        if (site.movingTo === undefined) return [first];
        return [first, { ...first, registry: site.movingTo, syncer: machine.second }];
      }),
    );
  }

  /** Returns the gossip addresses of the other sites that can be dialled. */
  joinAddresses(site: Site): readonly string[] {
    const others = this.model.sites.filter((other) => other !== site && !isEdge(other));
    return others.map(({ machines }) => `${this.machine(machines[0]!).host.address}:${gossipPort}`);
  }

  async addRegistry(name: string): Promise<RealRegistry> {
    const port = 30100 + this.registries.size;
    const lab = await startLabRegistry({ host: this.internet.ownAddress, port, clock: this.clock });
    this.registries.set(name, new RealRegistry(name, lab, this.recorder, this.clock));
    return this.registry(name);
  }

  async addRouter({ id, network }: Site): Promise<void> {
    const router = this.internet.addRouter({ forwards: network === 'proxy' ? 'nothing' : 'all' });
    this.routers.set(id, { router });
    if (network !== 'proxy') return;
    const wrap = (command: readonly string[]): readonly string[] => router.wrap(command);
    const { url } = await startSquid({ host: router.privateAddress, allowedPort: rpcPort, wrap });
    this.routers.set(id, { router, proxy: url });
  }

  addMachine(site: Site, name: string): RealMachine {
    const { router, proxy } = this.routers.get(site.id) ?? {};
    const machine = new RealMachine(
      name,
      (router ?? this.internet).addHost(),
      this.recorder,
      this.clock,
    );
    this.recorder.say(`${name}: a machine at ${machine.host.address} (${site.network})`);
    // The providers run in this process.
    const routed = this.model.sites.filter(
      (other) => other === site || !(isEdge(other) && other.hasLocalAddresses),
    );
    const hosts = routed.map(({ providerHost }) => providerHost).join();
    machine.shell(`iptables -t nat -A OUTPUT -d ${hosts} -j DNAT --to ${this.internet.ownAddress}`);
    this.#siteOf.set(machine, site);
    if (this.#cutOff.size > 0) this.#dropCalls(machine, site);
    machine.consumer = this.internet.addContainer(machine.host);
    if (proxy !== undefined) machine.env = { HTTPS_PROXY: proxy };
    machine.isFramed = this.model.isFramed;
    machine.isReleased = site.isReleased;
    machine.onCrash = (reason, hadStarted) => {
      const modelled = site.machines.find((one) => one.name === name);
      if (modelled !== undefined) modelled.state = 'stopped';
      site.recent.outage = true;
      this.recorder.say(`${name}: the daemon has ended`);
      // A daemon may refuse to start on a full disk.
      if (!hadStarted && modelled?.faults.includes('full-disk') === true) return;
      this.recorder.fail({ kind: 'crash:daemon', sites: [site.id], detail: `${name}: ${reason}` });
    };
    this.machines.set(name, machine);
    return machine;
  }

  /** Lets the applications follow the model. New instances come first, as in a deployment without downtime. */
  deploy(): Promise<void> {
    const instances = structuredClone(this.model.instances).reverse();
    this.#deployment = this.#deployment.then(async () => {
      const deploy = (one: Instance): Promise<void> => this.registry(one.registry).deploy(one);
      for (const instance of instances.filter(({ isExtra }) => isExtra !== true))
        await deploy(instance);
      const extras = instances.filter(({ isExtra }) => isExtra).values();
      const deployExtras = async (): Promise<void> => {
        for (const instance of extras) await deploy(instance);
      };
      await Promise.all(Array.from({ length: burstConnections }, deployExtras));
    });
    return this.#deployment;
  }

  /** Ends the calls between a site and the instances of all others, in both directions, or lets them pass again. */
  setCutOff(site: Site, isCutOff: boolean): void {
    if (isCutOff) this.#cutOff.add(site);
    else if (!this.#cutOff.delete(site)) return;
    for (const [machine, own] of this.#siteOf) this.#dropCalls(machine, own);
  }

  #dropCalls(machine: RealMachine, site: Site): void {
    const rules = this.model.sites
      .filter((other) => other !== site && [site, other].some((one) => this.#cutOff.has(one)))
      .map(({ providerHost }) => `-A OUTPUT -d ${providerHost} -j DROP`);
    machine.shell(['-F', ...rules].map((rule) => `iptables -t mangle ${rule}`).join(' && '));
  }

  /** Ends all faults of a site, and starts its daemons. */
  async repair(site: Site): Promise<void> {
    const { machines, isRegistryDown, splitFrom } = structuredClone(site);
    // First, so that a failed start is not excused by a fault that has ended.
    endFaults(site);
    this.setCutOff(site, false);
    if (isRegistryDown) this.registry(site.name).setDown(false);
    const repairs = machines.map(async ({ name, state, faults }) => {
      const machine = this.machine({ name });
      if (faults.includes('cut') || splitFrom.length > 0) machine.shell('iptables -F');
      if (faults.includes('full-disk')) machine.freeDisk();
      if (state === 'frozen') machine.signal('CONT');
      if (faults.includes('wrong-clock') || faults.includes('wrong-name')) await machine.stop();
      machine.clockOffset = undefined;
      await machine.start();
    });
    await Promise.all(repairs);
  }
}
