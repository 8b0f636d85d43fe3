// Opens TCP connections to endpoints that peers have exported, and closes them at once. Every such connection is made
// here, so that none bypasses the address scope. Three policies use it: reach/reachability.ts samples all copies,
// removal/refused-endpoints.ts checks missing ones in bursts, and reach/address-trial.ts tries on request.

import type { Clock, Timer } from '../../support/clock.ts';
import { probeTargetOf, type ProbeTarget } from '../rules/address-scope.ts';

/** `refused`: the host answers that nothing listens. `silent`: no answer, which proves nothing. */
export type ProbeResult = 'open' | 'refused' | 'silent';

export type Connect = (address: {
  readonly host: string;
  readonly port: number;
}) => Promise<ProbeResult>;

export interface ProbeOptions {
  /** If missing, nothing is probed. */
  readonly connect?: Connect | undefined;
  /** Whether we may connect to a host that a site exports. Default: wherever rules/address-scope.ts allows it. */
  readonly mayProbe?: ((site: string, host: string) => boolean) | undefined;
}

/** The probes of one policy: one round at a time, with pauses between. */
export interface ProbeLane {
  /** False during a round, after a stop, and if probing is off. */
  readonly isIdle: boolean;
  /** Runs a round if the lane is idle. Resolves with `undefined` if it was not, or if the prober stopped meanwhile. */
  run<T>(work: (round: ProbeRound) => Promise<T>): Promise<T | undefined>;
  /** Sets when the policy is woken next, replacing an earlier time. */
  wakeAfter(delayMs: number): void;
}

/**
 * Connects to each address once: many copies share one neighbour, which could not take all their connections. No result
 * outlives its round, because a refusal proves something only beside a control probe of the same moment.
 */
export class ProbeRound {
  readonly #connect: Connect;
  readonly #results = new Map<string, Promise<ProbeResult>>();

  constructor(connect: Connect) {
    this.#connect = connect;
  }

  probe({ host, port }: ProbeTarget): Promise<ProbeResult> {
    const key = `${host} ${port}`;
    const result = this.#results.get(key) ?? this.#connect({ host, port });
    this.#results.set(key, result);
    return result;
  }

  /** Probes the targets in turn until one is open. Returns the last probe; `undefined` without targets. */
  async untilOpen(
    targets: readonly ProbeTarget[],
  ): Promise<{ readonly target: ProbeTarget; readonly result: ProbeResult } | undefined> {
    let last;
    for (const target of targets) {
      last = { target, result: await this.probe(target) };
      if (last.result === 'open') break;
    }
    return last;
  }
}

export class Prober {
  readonly #clock: Clock;
  readonly #mayProbe: ProbeOptions['mayProbe'];
  /** `undefined` if probing is off, or has stopped. */
  #connect: Connect | undefined;
  readonly #timers = new Map<ProbeLane, Timer>();

  constructor(clock: Clock, { connect, mayProbe }: ProbeOptions) {
    this.#clock = clock;
    this.#connect = connect;
    this.#mayProbe = mayProbe;
  }

  get isOn(): boolean {
    return this.#connect !== undefined;
  }

  mayProbe(site: string, host: string): boolean {
    return this.#mayProbe?.(site, host) !== false;
  }

  /** Returns the addresses of those endpoints that may be probed. */
  chooseTargets(site: string, endpoints: readonly string[]): readonly ProbeTarget[] {
    return endpoints.flatMap((endpoint) => {
      const target = probeTargetOf(endpoint);
      return target === undefined || !this.mayProbe(site, target.host) ? [] : target;
    });
  }

  /** Runs a round that waits for no other. Resolves with `undefined` if probing is off, or has stopped meanwhile. */
  async once<T>(work: (round: ProbeRound) => Promise<T>): Promise<T | undefined> {
    const result = this.#connect && (await work(new ProbeRound(this.#connect)));
    return this.isOn ? result : undefined;
  }

  /** Returns a lane for a policy. Lanes do not wait for each other, so a slow sample never delays a removal. */
  lane(wake: () => void): ProbeLane {
    let isRunning = false;
    const isOn = (): boolean => this.isOn;
    const lane: ProbeLane = {
      get isIdle() {
        return isOn() && !isRunning;
      },
      run: async (work) => {
        if (isRunning) return undefined;
        isRunning = true;
        try {
          return await this.once(work);
        } finally {
          isRunning = false;
        }
      },
      wakeAfter: (delayMs) => {
        this.#timers.get(lane)?.cancel();
        if (isOn()) this.#timers.set(lane, this.#clock.after(delayMs, wake));
      },
    };
    return lane;
  }

  stop(): void {
    this.#connect = undefined;
    for (const timer of this.#timers.values()) timer.cancel();
  }
}
