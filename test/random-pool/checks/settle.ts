// Lets the pool settle, and runs checks 4 to 8. What is wrong only counts if it stays wrong.

import { setTimeout as wait } from 'node:timers/promises';
import type { Finding } from '../history.ts';
import { hasReplicas, isMember, siteOf, type Model } from '../model/model.ts';
import type { Pool } from '../pool/pool.ts';
import { adviceFor, reconnectWorkstation } from './advice.ts';
import { mayLackCalls, wrongCalls } from './calls.ts';
import { lostDecisions } from './decisions.ts';
import { falseGreens } from './green.ts';
import { noticeLimitMs } from './notice.ts';
import { wrongOffers, type HasReceived } from './offers.ts';
import { disagreements } from './replicas.ts';
import { wrongReports } from './reports.ts';
import { awaitsAcceptance, findingAt, viewOf, type View } from './view.ts';

/** The slowest case in the manual is an edge that is noticed after 40 s, and gossip tries a failed member every 30 s. */
const networkPatienceMs = 75_000;
/** For what only the daemons of one site have to agree on. */
const sitePatienceMs = 15_000;
/** An operator does not act on a condition at first sight. */
const adviceAfterMs = 5_000;
const attemptsPerAdvice = 2;
/** By then, a fast clock has passed the timeouts of the daemons. */
const fastForMs = 10_000;

const keyOf = ({ kind, sites }: Finding): string => [kind, ...sites].join();

export class Settler {
  readonly #pool: Pool;
  /** The kinds that have been reported, and are not waited for again. */
  readonly #reported = new Set<string>();

  readonly #hasReceived: HasReceived;

  constructor(pool: Pool, hasReceived: HasReceived) {
    this.#hasReceived = hasReceived;
    this.#pool = pool;
  }

  /** Checks what the daemons say while faults last. */
  async checkAnswers(): Promise<void> {
    const { model } = this.#pool;
    const patienceOf = ({ kind, sites: [site, origin] }: Finding): number =>
      kind.startsWith('false-green')
        ? noticeLimitMs(model, siteOf(model, site!), siteOf(model, origin!))
        : networkPatienceMs;
    await this.#until(patienceOf, (views) =>
      each(views, async (view) => [
        ...this.#wrongOffers(view),
        ...(await wrongCalls(this.#pool, view)),
        ...(await falseGreens(this.#pool, view)),
      ]),
    );
  }

  async checkDecisions(): Promise<void> {
    const { model } = this.#pool;
    await this.#until(sitePatienceMs, (views) => each(views, (view) => lostDecisions(model, view)));
  }

  async checkReports(isRecovered: boolean): Promise<void> {
    if (this.#pool.workstation?.isStarted !== true) return;
    let mayAdvise = isRecovered;
    const advise = async (): Promise<boolean> => {
      if (!mayAdvise || !(await reconnectWorkstation(this.#pool))) return false;
      mayAdvise = false;
      return true;
    };
    await this.#until(networkPatienceMs, () => wrongReports(this.#pool, isRecovered), advise);
  }

  async checkReplicas(): Promise<void> {
    const sites = this.#pool.model.sites.filter((site) => hasReplicas(site) && isMember(site));
    await this.#until(sitePatienceMs, (views) =>
      each(sites, (site) => disagreements(views.filter((view) => view.site === site))),
    );
  }

  /** Follows the product's advice. Returns whether all registries then hold what they must, and all members are green. */
  async recover(): Promise<boolean> {
    const pool = this.#pool;
    const conditions = new Map<string, { dueMs: number; attempts: number }>();
    const advise = async (
      views: readonly View[],
      findings: readonly Finding[],
    ): Promise<boolean> => {
      for (const view of views.filter(({ site }) => site.membership === 'member')) {
        const hasWrongCalls = findings.some(
          ({ kind, sites }) => kind.startsWith('call:') && sites[0] === view.site.id,
        );
        for (const condition of view.conditions) {
          const follow = adviceFor({ ...view, pool, condition, hasWrongCalls });
          const key = `${view.syncer.name} ${condition.code} ${condition.subject}`;
          const seen = conditions.get(key) ?? {
            dueMs: performance.now() + adviceAfterMs,
            attempts: 0,
          };
          conditions.set(key, seen);
          if (!follow || seen.dueMs > performance.now() || seen.attempts >= attemptsPerAdvice)
            continue;
          pool.recorder.say(`${view.syncer.name} says: ${condition.text} ${condition.remedy}`);
          await follow();
          conditions.set(key, {
            dueMs: performance.now() + sitePatienceMs,
            attempts: seen.attempts + 1,
          });
          // The other views are outdated now.
          return true;
        }
      }
      return false;
    };
    const look = (views: readonly View[]): Promise<Finding[]> =>
      each(views, async (view) => [
        ...unrecovered(pool.model, view),
        ...this.#wrongOffers(view),
        ...(await wrongCalls(pool, view)),
      ]);
    const isRecovered = await this.#until(networkPatienceMs, look, advise);
    // Either way, the pool has had its time.
    await this.#until(isRecovered ? sitePatienceMs : 0, (views) =>
      each(views, (view) => falseGreens(pool, view)),
    );
    return isRecovered;
  }

  #wrongOffers(view: View): readonly Finding[] {
    return awaitsAcceptance(view) ? [] : wrongOffers(this.#pool.model, view, this.#hasReceived);
  }

  /** Looks until nothing is found. Otherwise reports the last findings, and returns false. Patience restarts if `act` acts. */
  async #until(
    patience: number | ((finding: Finding) => number),
    look: (views: readonly View[]) => Finding[] | Promise<Finding[]>,
    act?: (views: readonly View[], findings: readonly Finding[]) => Promise<boolean>,
  ): Promise<boolean> {
    const pool = this.#pool;
    // The time of asking does not count, so a busy machine gets more time.
    let waitedMs = 0;
    let firstSeenMs = new Map<string, number>();
    for (;;) {
      const views = await Promise.all(pool.daemons().map((daemon) => viewOf(pool, daemon)));
      const findings = (await look(views)).filter(({ kind }) => !this.#reported.has(kind));
      if (findings.length === 0) return true;
      if ((await act?.(views, findings)) === true) {
        waitedMs = 0;
        firstSeenMs.clear();
      }
      firstSeenMs = new Map(
        findings.map(keyOf).map((key) => [key, firstSeenMs.get(key) ?? waitedMs]),
      );
      // What has only just appeared may pass by itself, but a pool that never comes to rest has failed, too.
      const lasting = findings.filter((finding) => {
        const patienceMs = typeof patience === 'number' ? patience : patience(finding);
        const isOld = waitedMs - firstSeenMs.get(keyOf(finding))! >= patienceMs / 3;
        return (waitedMs >= patienceMs && isOld) || waitedMs >= 2 * networkPatienceMs;
      });
      if (lasting.length > 0) {
        this.#report(lasting, views);
        return false;
      }
      // Asking costs more than the daemons' own work, so it becomes rarer.
      const pauseMs = Math.min(1_000 + waitedMs / 4, 5_000);
      // Sockets and the gateway keep real time, so only that counts as patience.
      const isFast = waitedMs > 0 && waitedMs < fastForMs;
      await pool.clock.fastForward(wait(pauseMs), isFast ? Infinity : 0);
      waitedMs += pauseMs;
    }
  }

  #report(findings: readonly Finding[], views: readonly View[]): void {
    const { recorder } = this.#pool;
    for (const { syncer, conditions } of views) {
      for (const { code, text, remedy } of conditions)
        recorder.say(`${syncer.name} shows ${code}: ${text} ${remedy}`);
    }
    for (const finding of findings) {
      this.#reported.add(finding.kind);
      recorder.fail(finding);
    }
  }
}

/** The ten minutes of the warning, and one in which a fault leads to another leader. */
const leaderWindowMs = 11 * 60_000;

function unrecovered(model: Model, view: View): readonly Finding[] {
  const { sites } = model;
  const { site, state, isGreen, conditions, differences } = view;
  if (site.membership !== 'member') return [];
  const findings = differences.map(({ kind, barrier, detail, origin }) =>
    findingAt(view, barrier === undefined ? `stuck:${kind}` : `leak:${barrier}`, detail, origin),
  );
  const warnings = conditions.filter(({ severity }) => severity !== 'info');
  if (state === undefined || state.registry?.reason === 'starting') {
    const detail =
      state === undefined ? 'the daemon does not answer' : 'the daemon is still starting';
    findings.push(findingAt(view, 'stuck:start', detail));
  } else if (!isGreen && warnings.length === 0) {
    findings.push(
      findingAt(view, 'stuck:check', '“syncer status --check” fails without a warning'),
    );
  }
  // Right after a start, a site that reaches nobody does not warn yet.
  const isAlone = state?.peers?.peers.every(({ link }) => link !== 'connected') === true;
  if (isAlone && sites.some((other) => other !== site && isMember(other)))
    findings.push(findingAt(view, 'stuck:alone', 'no other site is connected'));
  for (const { code, subject, text } of warnings) {
    const other = sites.find(({ names }) => names.includes(subject));
    // It is right to warn of a site that is outside, and keeps trying.
    const isAboutOutsider = other
      ? other.membership !== 'member'
      : code === 'pool-key-mismatch' && !sites.every(isMember);
    const isAboutCalls =
      code.startsWith('calls-') &&
      other !== undefined &&
      (mayLackCalls(model, site, other) || mayLackCalls(model, other, site));
    // It repeats a condition of the second daemon, which is judged there.
    const isRepeated =
      code === 'second-daemon-trouble' && sites.some((one) => mayLackCalls(model, site, one));
    // It is right, unless the leader has changed more often than the faults of its time explain.
    const faults = site.faultsMs.filter((atMs) => performance.now() - atMs < leaderWindowMs);
    const isAboutFaults =
      code === 'leader-unstable' && Number(/(\d+) times/.exec(text)?.[1]) <= faults.length;
    if (!isAboutOutsider && !isAboutCalls && !isRepeated && !isAboutFaults)
      findings.push(findingAt(view, `stuck:${code}`, text, other));
  }
  return findings;
}

async function each<Item>(
  items: readonly Item[],
  check: (item: Item) => Promise<readonly Finding[]>,
): Promise<Finding[]> {
  return (await Promise.all(items.map(check))).flat();
}
