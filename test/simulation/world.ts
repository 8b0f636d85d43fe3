// Runs the sites of a story: registries, applications, engines and the links between them, on one virtual clock.

import { createSingleCoordinator } from '../../daemon/ha/coordinator-single.ts';
import { defaultGuardLimits, type Rules } from '../../daemon/model/rules.ts';
import type { Instance, Service } from '../../daemon/model/service.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { ModelProcess } from '../../daemon/support/model-process.fixture.ts';
import { randomInt, seededRandom, type Random } from '../../daemon/support/random.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { createSyncEngine } from '../../daemon/sync/engine.ts';
import { Application, type ApplicationOptions } from './application.ts';
import { driverOver } from './assembled-driver.ts';
import { differencesIn, originOf, removalViolation } from './invariants.ts';
import { MemoryStream } from './memory-stream.ts';
import { MemoryDisk, MemoryStore } from './memory-store.ts';
import { ModelRegistry } from './model-registry.ts';
import { SiteClock } from './site-clock.ts';
import { unrestMs, type Step, type Story } from './story.ts';
import type { Site, WorldState } from './world-state.ts';

/**
 * Everything must be correct again within this time after the last fault: a minute in which a registry's
 * owners may come back, the writers' longest back-off, and some rounds.
 */
const settleLimitMs = 150_000;

const noLimits = { share: 1, count: 1_000_000, windowSeconds: 60 };

export class World implements WorldState {
  readonly clock = new VirtualClock();
  readonly story: Story;
  readonly sites: readonly Site[];
  readonly apps: Application[] = [];
  readonly violations: string[] = [];
  readonly links = new Map<string, MemoryStream>();
  readonly #random: Random;
  readonly #rules: Rules;

  constructor(story: Story) {
    this.story = story;
    this.#random = seededRandom(story.seed ^ 0x5eed);
    this.#rules = {
      export: [],
      import: [],
      absence: { kind: 'grace', seconds: story.graceSeconds },
    };
    this.sites = Array.from({ length: story.sites }, (_, index) => ({
      name: `site-${index}`,
      index,
      clock: new SiteClock(this.clock),
      registry: new ModelRegistry(this.clock),
      disk: new MemoryDisk(),
      store: undefined,
      engine: undefined,
      process: undefined,
      stopping: false,
    }));
    for (const site of this.sites) {
      // Every other site has reached its limit of writes, so a crash there loses all recent changes.
      if ((story.seed + site.index) % 2 === 0) site.disk.bytesPerCommit = 10_000_000;
      site.registry.onRemoval = (copy) => {
        const violation = removalViolation(this, site, copy);
        if (violation !== undefined) this.violations.push(violation);
      };
    }
  }

  /** Plays the story. Returns the violations, and the time until all sites were in sync. */
  async live(): Promise<{ readonly violations: readonly string[]; readonly settledMs: number }> {
    for (const site of this.sites) {
      for (let each = 0; each < this.story.apps; each++) {
        this.#addApp(site.index, this.#service(randomInt(this.#random, 4))).start();
      }
    }
    for (const site of this.sites) await this.#startDaemon(site);
    for (const from of this.sites) {
      for (const to of this.sites) if (from !== to) this.#connect(from, to);
    }
    for (const step of this.story.steps) {
      await this.clock.advanceAsync(step.atMs - this.clock.monotonicMs());
      await this.#perform(step);
    }
    await this.clock.advanceAsync(unrestMs - this.clock.monotonicMs());
    await this.#heal();
    const fromMs = this.clock.monotonicMs();
    let differences = differencesIn(this);
    // In sync, and still so a while later.
    for (let calm = 0; calm < 3;) {
      await this.clock.advanceAsync(2500);
      // A person approves what is held. If any of it were alive, that would count as a violation.
      for (const { engine } of this.sites) await engine?.approve({ all: true });
      // A registry that stays empty is only believed when a person says so.
      for (const { engine, registry, index } of this.sites) {
        const isUnused = !this.apps.some(({ site, alive }) => alive && site === index);
        if (!isUnused || registry.services.size > 0) continue;
        void engine?.stopWaiting().catch((error: unknown) => this.violations.push(String(error)));
      }
      differences = differencesIn(this);
      calm = differences.length === 0 ? calm + 1 : 0;
      if (this.clock.monotonicMs() - fromMs > settleLimitMs) break;
    }
    const settledMs = this.clock.monotonicMs() - fromMs;
    await this.#end();
    const violations = [
      ...this.violations,
      ...this.sites.flatMap(({ registry, name }) =>
        registry.violations.map((violation) => `${name}: ${violation}`),
      ),
      ...differences.map((difference) => `after ${settleLimitMs} ms: ${difference}`),
    ];
    return { violations, settledMs };
  }

  #service(index: number): Service {
    return {
      serviceId: '',
      domain: 'default',
      project: 'default',
      environment: '',
      app: 'shop',
      name: `service-${index}`,
      version: '1.0.0',
      alias: '',
      description: '',
      level: 'BACK',
      status: 'UP',
      registerBy: 'SDK',
      framework: undefined,
      properties: {},
      tags: {},
      schemas: [],
      paths: [],
    };
  }

  #addApp(site: number, service: Service, own: Partial<ApplicationOptions> = {}): Application {
    const number = this.apps.length;
    const app = new Application({
      clock: this.clock,
      registry: this.sites[site]!.registry,
      site,
      service,
      instanceId: `instance-${number}`,
      endpoint: `rest://10.0.${site}.${number}:8080`,
      ...own,
    });
    this.apps.push(app);
    return app;
  }

  async #startDaemon(site: Site): Promise<void> {
    if (site.engine !== undefined || site.stopping) return;
    if (site.clock.isFrozen || this.#hasForgottenOwners(site)) {
      this.clock.after(500, () => void this.#startDaemon(site));
      return;
    }
    const process = new ModelProcess(site.clock);
    site.process = process;
    site.store = new MemoryStore(site.disk, process);
    const engine = createSyncEngine({
      cluster: site.name,
      driver: driverOver(site.registry, process),
      coordinator: createSingleCoordinator(site.store),
      rules: this.#rules,
      limits: this.story.guarded ? defaultGuardLimits : noLimits,
      clock: process,
      random: this.#random,
      logger: silentLogger,
      // Only syncers and their links fail in a story, so no site is dark.
      connect: async () => 'open',
    });
    site.engine = engine;
    await engine.start();
  }

  /** A syncer without its disk cannot know that owners are about to come back (docs/concepts/how-it-works.md). */
  #hasForgottenOwners({ index, registry, disk }: Site): boolean {
    if (disk.exported !== undefined) return false;
    if (!registry.isReachable) return true;
    registry.expire();
    return this.apps.some((app) => app.site === index && app.alive && !registry.find(app));
  }

  #killDaemon(site: Site): void {
    site.store?.crash();
    site.process?.kill();
    site.clock.thaw();
    site.engine = undefined;
  }

  async #stopDaemon(site: Site): Promise<void> {
    const { engine } = site;
    if (engine === undefined) return;
    site.engine = undefined;
    site.stopping = true;
    const stopped = engine.stop(5000);
    for (const [edge, link] of this.links) if (edge.startsWith(`${site.name}>`)) link.leave();
    await this.clock.advanceAsync(5500);
    await stopped;
    site.process?.kill();
    site.clock.thaw();
    site.stopping = false;
  }

  /** The old process has lost its disk and its peers, but still reaches the registry. */
  async #replaceDaemon(site: Site, app: number): Promise<void> {
    const { process: old, engine } = site;
    if (old === undefined || engine === undefined) return;
    old.pause();
    site.store?.crash();
    site.engine = undefined;
    await this.#startDaemon(site);
    this.clock.after(2000, () => this.#copyAt(site, app)?.origin.change());
    this.clock.after(4000, () => old.resume());
    this.clock.after(7000, () => old.kill());
  }

  /** Picks one of the copies at a site whose application runs. */
  #copyAt(site: Site, pick: number): { copy: Instance; origin: Application } | undefined {
    const copies = [...site.registry.services.values()]
      .flatMap(({ instances }) => [...instances.values()])
      .flatMap(({ instance: copy }) => {
        const origin = originOf(this, copy);
        return origin?.alive === true ? [{ copy, origin }] : [];
      });
    return copies[pick % copies.length];
  }

  #connect(from: Site, to: Site): void {
    const link = new MemoryStream({
      clock: to.clock,
      exporterClock: from.clock,
      isAnswering: () => !from.clock.isFrozen,
      random: this.#random,
      source: () => from.engine?.exportSource,
      sink: () => to.engine?.peer(from.name),
      clockOffsetMs: () => from.clock.offsetMs - to.clock.offsetMs,
      toWallMs: () => to.clock.nowMs(),
    });
    this.links.set(`${from.name}>${to.name}`, link);
  }

  async #perform(step: Step): Promise<void> {
    const site = this.sites[step.site];
    if (site === undefined) return;
    const own = this.apps.filter((app) => app.site === step.site && app.alive);
    const chosen = 'app' in step && own.length > 0 ? own[step.app % own.length] : undefined;
    const later = (forMs: number, run: () => void): void => {
      this.clock.after(forMs, run);
    };
    switch (step.kind) {
      case 'app-start':
        this.#addApp(step.site, this.#service(step.service)).start();
        return;
      case 'app-stop':
        chosen?.stop();
        return;
      case 'app-crash':
        chosen?.crash();
        return;
      case 'app-change':
        chosen?.change();
        return;
      case 'app-flap':
        for (let each = 0; each < 8; each++) later(each * 230, () => chosen?.change());
        return;
      case 'app-move':
        if (chosen === undefined || this.sites[step.to] === undefined) return;
        chosen.stop();
        this.#addApp(step.to, chosen.service, { endpoint: chosen.endpoint }).start();
        return;
      case 'app-takes-id': {
        const { copy, origin } = this.#copyAt(site, step.app) ?? {};
        if (copy === undefined || origin === undefined || !site.registry.isReachable) return;
        const app = this.#addApp(step.site, origin.service, { instanceId: copy.instanceId });
        app.displace();
        if (step.stops) origin.stop();
        else origin.change();
        later(step.forMs, () => app.stop());
        return;
      }
      case 'mass-restart':
        for (const app of own) app.stop();
        later(1500, () => {
          for (const app of own) app.start();
        });
        return;
      case 'daemon-kill':
        this.#killDaemon(site);
        if (step.wipe) site.disk.wipe();
        later(step.forMs, () => void this.#startDaemon(site));
        return;
      case 'reboot':
        this.#killDaemon(site);
        site.registry.restart(false);
        // One in four is slow, but back within its lease.
        for (const app of own.filter((_, index) => index % 4 === 0)) app.stall(20_000);
        later(step.forMs, () => void this.#startDaemon(site));
        return;
      case 'daemon-stop':
        await this.#stopDaemon(site);
        later(step.forMs, () => void this.#startDaemon(site));
        return;
      case 'daemon-replace':
        await this.#replaceDaemon(site, step.app);
        return;
      case 'daemon-freeze':
        site.clock.freeze(step.forMs);
        return;
      case 'registry-manner':
        site.registry.manner = step.manner;
        later(step.forMs, () => {
          if (site.registry.manner === 'down') site.registry.restart(true);
          site.registry.manner = 'well';
        });
        return;
      case 'registry-restart':
        site.registry.restart(step.keepsData);
        return;
      case 'link-cut': {
        const link = this.links.get(`${site.name}>site-${step.to}`);
        if (link === undefined) return;
        link.cut = true;
        later(step.forMs, () => {
          link.cut = false;
        });
        return;
      }
      case 'clock-jump':
        site.clock.offsetMs += step.byMs;
        return;
    }
  }

  async #heal(): Promise<void> {
    const awakeMs = Math.max(...this.sites.map(({ clock }) => clock.awakeMs));
    await this.clock.advanceAsync(Math.max(0, awakeMs - this.clock.monotonicMs()));
    // Everything that has not healed by itself heals now.
    for (const site of this.sites) {
      if (site.registry.manner === 'down') site.registry.restart(true);
      site.registry.manner = 'well';
      await this.#startDaemon(site);
    }
    for (const link of this.links.values()) link.cut = false;
  }

  async #end(): Promise<void> {
    for (const link of this.links.values()) link.stop();
    for (const site of this.sites) {
      this.#killDaemon(site);
    }
    for (const app of this.apps) app.crash();
  }
}
