// Two sites in a closed pool, and their applications. Callers are at `home`. `far` provides two services, one of which
// also has a healthy instance at `home`.

import { setTimeout as wait } from 'node:timers/promises';
import { expect } from 'vitest';
import type { WhyAnswer } from '../../../proto/gen/syncer/control/v1/control.ts';
import { freePort } from '../../support/free-port.ts';
import { createNetwork } from '../../support/netns.ts';
import { layLine } from '../eureka/cut-line.ts';
import {
  loopback,
  pullMs,
  type Application,
  type Build,
  type Framework,
  type Registry,
} from './framework.ts';
import { ages, placements, type Age, type Placement } from './results.ts';
import { deleteService } from './servicecenter.ts';
import { startSite, type Site } from './site.ts';
import { firstBuild, type Situation } from './situations.ts';
import type { Row } from './table.ts';

/** Only reached if something never happens, even on a busy machine. */
export const limitMs = 120_000;

/** A third service of the other site, which stays healthy. */
const bystander = 'billing';

type State = Omit<Situation, 'title'>;
type Running = Application & { readonly port: number };
interface Platform {
  readonly framework: Framework;
  readonly registry: Registry;
}

export class World {
  readonly home: Site;
  readonly far: Site;
  readonly #row: Row;
  readonly #stack: AsyncDisposableStack;
  /** A neighbour at which nothing listens. */
  readonly #nowhere: string;
  readonly #here: Platform;
  #there: Platform;
  #state: State = { provider: 'killed' };
  readonly #callers = new Map<Age, Application>();
  #local: Running | undefined;
  #hasBystander = false;
  readonly #providers = new Map<Placement, Running>();
  /** The ports that the import rule gives to the copies, by those of their providers. */
  #ports: Record<number, number> = {};

  static async start(row: Row, stack: AsyncDisposableStack): Promise<World> {
    // The syncer probes no loopback address.
    const { ownAddress, hosts } = stack.adopt(createNetwork(1), (network) => network.close());
    const home = await startSite('home', row.framework, ownAddress, stack);
    const far = await startSite('far', row.framework, ownAddress, stack);
    const { code } = JSON.parse(await home.run('invite', '--json')) as { code: string };
    await far.run('join', code);
    // Otherwise `new-contract` would be `own-build` at the other site.
    await home.set({ 'rules.export': [{ match: { service: 'stock' }, action: 'exclude' }] });
    const world = new World(row, home, far, hosts[0]!.address, stack);
    await world.restartLocal();
    await world.#restartCaller('running');
    // A caller may remember that a service did not exist.
    await world.#callBoth();
    return world;
  }

  private constructor(
    row: Row,
    home: Site,
    far: Site,
    nowhere: string,
    stack: AsyncDisposableStack,
  ) {
    this.#nowhere = nowhere;
    this.home = home;
    this.far = far;
    this.#row = row;
    this.#stack = stack;
    this.#here = { framework: row.framework, registry: home.registry };
    this.#there = { framework: row.framework, registry: far.registry };
  }

  get framework(): Framework {
    return this.#row.framework;
  }

  callerOf(age: Age): Application {
    return this.#callers.get(age)!;
  }

  /** Returns the name that callers ask for. */
  nameOf(placement: Placement): string {
    const { suffix = '' } = this.#state;
    return this.#registeredName(placement) + (placement === 'alone' ? suffix : '');
  }

  /** Returns the answers of the instances that are meant to get calls. */
  answersOf(placement: Placement): { readonly local?: string; readonly far?: string } {
    return {
      ...(placement === 'beside' && { local: String(this.#local?.port) }),
      ...(this.#isUsed(placement) && { far: String(this.#providers.get(placement)?.port) }),
    };
  }

  why(placement: Placement): Promise<WhyAnswer> {
    const name = this.nameOf(placement);
    return this.home.why(this.#row.framework.subjectOf?.(name) ?? name);
  }

  async restartCallers(): Promise<void> {
    await Promise.all(ages.map((age) => this.#restartCaller(age)));
  }

  async restartLocal(): Promise<void> {
    const { localBuild = firstBuild } = this.#state;
    await this.#local?.kill();
    this.#local = await this.#start(this.#here, this.#registeredName('beside'), localBuild);
  }

  /** Returns when the copies are as the situation says, and callers have had the time to ask for them. */
  async enter(next: State): Promise<void> {
    if (next.move !== undefined && this.#state.move === undefined) await this.#startMove(next);
    await this.#change(next);
    await Promise.all([this.#restartCaller('new'), wait(2 * pullMs)]);
  }

  async #change(next: State): Promise<void> {
    await this.#callers.get('new')?.kill();
    const former = this.#state;
    this.#state = next;
    if (former.silent && !next.silent) this.far.setSilent(false);
    // A registry that is suddenly empty may have lost its data, so the syncer would keep the copies. And failed probes
    // only count if another address of the site answers.
    if (!this.#hasBystander && (next.provider === 'killed' || next.address === 'nowhere')) {
      await this.#start(this.#there, bystander, firstBuild);
      this.#hasBystander = true;
    }
    if (next.prefix !== former.prefix && next.localBuild === undefined) await this.restartLocal();
    // Such copies never have an address that works.
    if (next.address === 'nowhere') await this.setImportRules();
    await Promise.all(placements.map((placement) => this.#provide(placement, former)));
    await this.#rewritePorts();
    await this.setImportRules();
    if (former.silent === undefined || next.silent === undefined) await this.#setExportRule();
    if (next.silent && !former.silent) {
      await this.#untilCopies(() => true);
      this.far.setSilent(true);
    }
    if (next.move === 'finished' && former.move !== 'finished') await this.#finishMove();
    await this.#untilCopies(
      (placement) =>
        this.#isUsed(placement) ||
        (placement === 'alone' && next.address === 'nowhere' && !next.import),
    );
    if (next.localBuild !== undefined) {
      await this.#callBoth();
      // If it cannot register, the calls show that.
      await this.restartLocal().catch(() => undefined);
    }
  }

  /** Sets the situation's rule. `remedy` has further effects for the service with a local instance. */
  async setImportRules(remedy?: object): Promise<void> {
    const { suffix, address } = this.#state;
    const { host } = this.far;
    const to = address === 'gateway' ? host : this.#nowhere;
    const rule = {
      match: {},
      action: 'include',
      ...(suffix !== undefined && { rename: { service: `{service}${suffix}` } }),
      ...(address && { endpoints: [{ from: `${host}/32`, to, ports: this.#ports }] }),
      ...this.#state.import,
    };
    const match = { service: this.#registeredName('beside') };
    const spared =
      address === 'nowhere' ? [{ match: { service: `*${bystander}*` }, action: 'include' }] : [];
    await this.home.set({
      'rules.import': [...spared, ...(remedy ? [{ ...rule, match, ...remedy }] : []), rule],
    });
  }

  async #setExportRule(): Promise<void> {
    await this.far.set({
      'rules.export': [{ match: {}, action: 'include', ...this.#state.export }],
      'calls.serve': Array.from(
        this.#providers.values(),
        ({ port }) => `${this.far.host}/32:${port}`,
      ),
    });
  }

  async #provide(placement: Placement, former: State): Promise<void> {
    const { provider, build, prefix, replacesContract } = this.#state;
    const name = this.#registeredName(placement);
    if (provider === 'killed' || build !== former.build || prefix !== former.prefix)
      await this.#kill(placement);
    if (provider === 'killed') return;
    const { registry } = this.#there;
    if (replacesContract && registry.kind === 'servicecenter') await deleteService(registry, name);
    const running =
      this.#providers.get(placement) ?? (await this.#start(this.#there, name, build ?? firstBuild));
    this.#providers.set(placement, running);
    if ([provider, former.provider].includes('out-of-service'))
      await running.setInService(provider === undefined);
  }

  async #kill(placement: Placement): Promise<void> {
    await this.#providers.get(placement)?.kill();
    this.#providers.delete(placement);
  }

  async #rewritePorts(): Promise<void> {
    const { host } = this.far;
    this.#ports = {};
    for (const { port } of this.#providers.values()) {
      if (this.#state.address === 'gateway')
        this.#ports[port] = this.#stack.adopt(await layLine(port, host, host), (line) =>
          line.close(),
        ).port;
    }
  }

  /** Replaces the providers, which callers know, with ones at the new registry. */
  async #startMove({ prefix = '' }: State): Promise<void> {
    await this.#change({ prefix });
    await this.#callBoth();
    const framework = this.#row.movesTo;
    const registry = this.#stack.adopt(await framework.startRegistry(), (each) => each.close());
    // The former providers were most of the registry. The syncer waits longer for them than `move start` does for it.
    await this.far.run('stop-waiting', '--json');
    await this.far.run('move', 'start', '--to', `${registry.kind}://${loopback}:${registry.port}`);
    this.#there = { framework, registry };
    const old = [...this.#providers.values()];
    this.#providers.clear();
    await Promise.all(placements.map((placement) => this.#provide(placement, this.#state)));
    for (const provider of old) await provider.kill();
  }

  async #finishMove(): Promise<void> {
    await this.#untilCopies(() => true);
    // Killed providers may still be registered.
    await this.far.run('move', 'finish', '--yes', '--force');
    await expect
      .poll(() => this.home.run('activity', '--json'), { timeout: limitMs, interval: 500 })
      .toContain('"retired"');
    await wait(2 * pullMs);
  }

  async #untilCopies(isUp: (placement: Placement) => boolean): Promise<void> {
    for (const placement of placements) await this.untilCopy(placement, isUp(placement));
  }

  /** Waits until the copy is up with its present address, or until none is up. */
  async untilCopy(placement: Placement, isUp: boolean): Promise<void> {
    const port = this.#providers.get(placement)?.port ?? 0;
    const wanted = this.#state.import?.via === 'pool' ? 'pool' : (this.#ports[port] ?? port);
    // A ZooKeeper loses most of its services with the killed providers, so these get a lease to return.
    const getsLease =
      this.#there.registry.kind === 'zookeeper' && this.#state.provider === 'killed';
    const timeout = limitMs + (getsLease ? 120_000 : 0);
    await expect
      .poll(() => this.#portsOfCopies(placement), { timeout, interval: 500 })
      .toEqual(isUp ? [wanted] : []);
  }

  async #portsOfCopies(placement: Placement): Promise<readonly (number | 'pool')[]> {
    const { instances } = await this.why(placement);
    const { suffix } = this.#state;
    // Only a written copy has a view. `why` also lists renamed copies under their former name.
    const ports = instances
      .filter(({ view, status }) => view !== undefined && status === 'UP')
      .filter(
        ({ key }) =>
          suffix === undefined ||
          placement === 'alone' ||
          key?.name.toLowerCase().endsWith(suffix) !== true,
      )
      .map(({ endpoints: [first = ''] }) => Number(new URL(first).port));
    return [...new Set(ports.map((port) => (this.home.isCallPort(port) ? 'pool' : port)))];
  }

  async #restartCaller(age: Age): Promise<void> {
    await this.#callers.get(age)?.kill();
    this.#callers.set(age, await this.#start(this.#here, `${age}-caller`));
  }

  async #callBoth(): Promise<void> {
    await Promise.allSettled(
      placements.map((each) => this.callerOf('running').call(this.nameOf(each), 'who')),
    );
  }

  async #start({ framework, registry }: Platform, name: string, build?: Build): Promise<Running> {
    const port = await freePort();
    const application = await framework.start({
      registry,
      name,
      host: this.home.host,
      port,
      ...(build && { build }),
    });
    this.#stack.defer(() => application.kill());
    return { ...application, port };
  }

  #registeredName(placement: Placement): string {
    return (this.#state.prefix ?? '') + (placement === 'alone' ? 'orders' : 'stock');
  }

  #isUsed(placement: Placement): boolean {
    return this.#state.unused !== true && this.#state.unused !== placement;
  }
}
