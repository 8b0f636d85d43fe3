// Probes instances behind the pool. Our own port accepts every connection, so their site has to try.

import type { CallDestination, CallGateway } from '../../model/calls.ts';
import type { Clock } from '../../support/clock.ts';
import type { ProbeResult } from '../peers/prober.ts';

/** A probe of a site without open calls costs a TLS session, which an idle edge cannot afford often. */
const idlePauseMs = 3_600_000;

export class RouteProber {
  readonly #gateway: CallGateway;
  readonly #clock: Clock;
  readonly #triedMs = new Map<string, number>();

  constructor(gateway: CallGateway, clock: Clock) {
    this.#gateway = gateway;
    this.#clock = clock;
  }

  /** Whether the site may be probed although nobody has asked. */
  isDue(site: string): boolean {
    return (
      this.#clock.monotonicMs() - (this.#triedMs.get(site) ?? -Infinity) >= idlePauseMs ||
      this.#gateway.traffic.some(
        (each) => each.site === site && each.direction === 'out' && each.open > 0,
      )
    );
  }

  /** Resolves with `undefined` if the attempt did not get as far as the instance, and so says nothing about it. */
  async probe(destination: CallDestination): Promise<ProbeResult | undefined> {
    this.#triedMs.set(destination.site, this.#clock.monotonicMs());
    const { failure } = await this.#gateway.try(destination);
    if (failure === undefined) return 'open';
    return failure.code === 'refused' || failure.code === 'silent' ? failure.code : undefined;
  }
}
