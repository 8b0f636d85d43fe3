// The instances that services have just lost, to tell what a service had once nothing is left of it.

import type { FormerHome } from '../../model/outage.ts';
import { withoutParameters } from '../../model/service.ts';
import type { Moment } from '../../support/clock.ts';

/** Leases of instances that stop together end within this time. */
const rememberMs = 300_000;
/** They are stored with each outage. */
const maxAddresses = 6;

interface Departure {
  readonly site: string;
  readonly endpoint: string | undefined;
  readonly at: Moment;
}

export class Departures {
  /** By service, then by how many instances remained, so that an instance which was replaced does not count twice. */
  readonly #recent = new Map<string, Map<number, Departure>>();

  add(id: string, remaining: number, departure: Departure): void {
    const ofService = this.#recent.get(id) ?? new Map<number, Departure>();
    this.#recent.set(id, ofService.set(remaining, departure));
  }

  /** Returns what a service had, and forgets it. */
  take(id: string): readonly FormerHome[] {
    const bySite = Map.groupBy(this.#recent.get(id)?.values() ?? [], ({ site }) => site);
    this.#recent.delete(id);
    return Array.from(bySite, ([site, all]) => ({
      site,
      instances: all.length,
      addresses: all
        .slice(0, maxAddresses)
        .flatMap(({ endpoint }) => (endpoint === undefined ? [] : withoutParameters(endpoint)))
        .sort(),
      untilMs: all.reduce((last, { at }) => Math.max(last, at.dateMs), 0),
    }));
  }

  forgetOld(): void {
    for (const [id, ofService] of this.#recent) {
      for (const [remaining, { at }] of ofService) {
        if (at.agoMs > rememberMs) ofService.delete(remaining);
      }
      if (ofService.size === 0) this.#recent.delete(id);
    }
  }
}
