// Runs one history against real daemons, and keeps the model in step with it.

import { setTimeout as wait } from 'node:timers/promises';
import { callKnownPorts } from './checks/calls.ts';
import { checkFramed } from './checks/framed.ts';
import { Settler } from './checks/settle.ts';
import { WriteChecker } from './checks/writes.ts';
import { pairsOf, situationsAt } from './coverage.ts';
import type { Step } from './history.ts';
import {
  addInstance,
  hasFault,
  hasReplicas,
  recover,
  runningAt,
  servicesOf,
  siteOf,
  type Site,
} from './model/model.ts';
import { operations, recovery, targetOf } from './operations/index.ts';
import { awaitTrials } from './operations/lockouts.ts';
import type { Operation, Target } from './operations/operation.ts';
import type { Pool } from './pool/pool.ts';
import { Inconclusive, setUp } from './pool/set-up.ts';
import { consoleFor } from './pool/workstation.ts';
import { Stopwatch } from './stopwatch.ts';

interface Running {
  readonly operation: Operation;
  readonly target: Target;
  readonly mustBeRefused: boolean;
}

const watchEveryMs = 500;
/** If this process gets no processor for so long, daemons may not have either, and have rightly been taken for silent. */
const stallMs = 2_500;
/** The manual gives the other daemons of a site "seconds" to follow a command. */
const followMs = 1_500;
/** Long enough for a removal to arrive, so that the next instance may get the freed port. */
const roundMs = 2_000;
/** Long enough for a site to become silent, so that the answers are about the faults. */
const noticeMs = 6_000;

export class Execution {
  /** How many steps have begun. */
  steps = 0;
  readonly stopwatch = new Stopwatch();
  readonly pairs: (readonly string[])[] = [];
  readonly #pool: Pool;
  readonly #writes: WriteChecker;
  readonly #settler: Settler;
  readonly #running = new Map<Running, Promise<void>>();
  /** How far the history of each registry has been checked. */
  readonly #checked = new Map<string, number>();
  #watchedMs = performance.now();

  constructor(pool: Pool) {
    this.#pool = pool;
    this.#writes = new WriteChecker(pool.model);
    this.#settler = new Settler(pool, (registry, one) => this.#writes.hasReceived(registry, one));
  }

  /** Goes on after a failed check, unless the pool does not recover. */
  async run(steps: readonly Step[], forMs = Infinity): Promise<void> {
    const pool = this.#pool;
    // Joining restarts the daemons.
    for (const site of pool.model.sites) site.recent.outage = true;
    setInterval(() => this.#checkWrites(), watchEveryMs);
    await setUp(pool);
    if (!(await this.#settler.recover())) return;
    this.#recovered();
    checkFramed(pool);
    for (const machine of pool.machines.values()) machine.backUp();
    this.stopwatch.begin('steps');
    for (const step of steps) {
      if (performance.now() > forMs) break;
      if (step.do !== recovery) await this.#begin(step);
      else if (!(await this.#recover())) return;
      this.steps += 1;
    }
    await this.#recover();
  }

  async #begin(step: Step): Promise<void> {
    const { model } = this.#pool;
    const operation = operations[step.do]!;
    await this.#waitFor(
      (running) =>
        step.afterMs !== undefined ||
        [operation, running.operation].some(({ isExclusive }) => isExclusive) ||
        [running.target.site, running.target.other].some(
          ({ id }) => id === step.at || id === step.other,
        ),
    );
    await this.#pool.clock.pass(step.afterMs ?? 0);
    await this.#findLeader(siteOf(model, step.at));
    const target = targetOf(model, step);
    if (target === undefined) return;
    this.pairs.push(pairsOf(step.do, situationsAt(target)));
    const running = {
      operation,
      target,
      mustBeRefused: operation.mustBeRefused?.(target) === true,
    };
    for (let left = operation.rounds?.(target) ?? 1; left > 0; left -= 1) {
      this.#running.set(running, this.#perform(step.do, running));
      if (left === 1) return;
      await this.#waitFor((other) => other === running);
      await this.#pool.clock.pass(roundMs);
    }
  }

  async #perform(name: string, running: Running): Promise<void> {
    const pool = this.#pool;
    const { operation, target } = running;
    const real = pool.machine(target.machine);
    const manager = operation.needsNoDaemon === true ? undefined : pool.workstation?.syncer;
    const syncer = await consoleFor(operation, real.syncer, manager);
    const isCalm = (): boolean =>
      this.#running.size === 1 &&
      !pool.model.sites.some((site) => hasFault(site) || site.recent.outage === true);
    const wasCalm = isCalm();
    manager?.lostAnswers.splice(0);
    const outcome = await operation.run?.({ ...target, pool, real, syncer });
    const [lost] = manager?.lostAnswers ?? [];
    if (lost !== undefined && wasCalm && isCalm())
      pool.recorder.fail({ kind: `unanswered:${name}`, sites: [target.site.id], detail: lost });
    if (running.mustBeRefused && outcome === 'done') {
      const detail = `${real.name} has not refused ${name} ${target.value}`;
      pool.recorder.fail({ kind: `accepted:${name}`, sites: [target.site.id], detail });
    }
    if (outcome === 'done' && pool.daemons([target.site]).length > 1) await wait(followMs);
    this.#watch();
    this.#running.delete(running);
    if (outcome !== 'refused' && !running.mustBeRefused)
      operation.apply?.(target, outcome !== 'unknown');
    this.#watch();
    void callKnownPorts(pool, target.site, real);
    await pool.deploy();
  }

  async #waitFor(isInTheWay: (running: Running) => boolean): Promise<void> {
    await Promise.all(
      [...this.#running].filter(([one]) => isInTheWay(one)).map(([, ended]) => ended),
    );
    await this.#pool.deploy();
  }

  async #findLeader(site: Site): Promise<void> {
    if (!hasReplicas(site)) return;
    for (const { machine, syncer } of this.#pool.daemons([site])) {
      if ((await syncer.read('getState', {}))?.identity?.role === 'leader')
        site.leader = machine.name;
    }
  }

  async #recover(): Promise<boolean> {
    const pool = this.#pool;
    const settler = this.#settler;
    const { sites } = pool.model;
    await this.#waitFor(() => true);
    if (sites.some(hasFault)) {
      this.stopwatch.begin('checks during faults');
      await this.#replaceInstances();
      await pool.clock.pass(noticeMs);
      await settler.checkAnswers();
      await settler.checkReports(false);
      await settler.checkDecisions();
    }
    this.stopwatch.begin('recoveries');
    await Promise.all(sites.map((site) => pool.repair(site)));
    await awaitTrials(pool);
    await this.#replaceInstances();
    const isRecovered = await settler.recover();
    if (isRecovered) this.#recovered();
    await settler.checkDecisions();
    if (isRecovered) await settler.checkReplicas();
    await pool.workstation?.start();
    await settler.checkReports(isRecovered);
    this.#checkWrites();
    this.stopwatch.begin('steps');
    return isRecovered;
  }

  /** A path that is broken, or a rule that is lost, only shows when something changes. The oldest instances stay. */
  async #replaceInstances(): Promise<void> {
    const { model } = this.#pool;
    for (const site of model.sites.filter(({ isRegistryDown }) => !isRegistryDown)) {
      for (const name of servicesOf(site)) {
        const [, second] = runningAt(model, site).filter(({ service }) => service === name);
        if (second !== undefined) second.state = 'deregistered';
        addInstance(model, site, name);
      }
    }
    await this.#pool.deploy();
  }

  #recovered(): void {
    this.#checkWrites();
    recover(this.#pool.model);
    this.#writes.recovered();
    this.#pool.recorder.say('the pool is in sync');
  }

  /** Tells the checker what is allowed now. */
  #watch(): void {
    const { model } = this.#pool;
    if (performance.now() - this.#watchedMs > stallMs) {
      for (const site of model.sites) site.recent.outage = true;
    }
    this.#watchedMs = performance.now();
    this.#writes.allow();
    for (const { operation, target, mustBeRefused } of this.#running.keys()) {
      // Applications only act once the model has changed.
      if (operation.run === undefined || mustBeRefused) continue;
      const future = structuredClone(target);
      operation.apply?.(future, true);
      this.#writes.allow(future.model);
    }
  }

  #checkWrites(): void {
    const { registries, recorder, knownPorts } = this.#pool;
    this.#watch();
    for (const { name, lab } of new Set(registries.values())) {
      const { entries } = lab.history(this.#checked.get(name));
      for (const entry of entries) {
        this.#checked.set(name, entry.seq);
        if (this.#writes.hasStarved(name, entry))
          throw new Inconclusive('the machine is too busy to renew the leases of applications');
        knownPorts.follow(name, entry);
        const finding = this.#writes.judge(name, entry);
        if (finding !== undefined) recorder.fail(finding);
      }
    }
  }
}
