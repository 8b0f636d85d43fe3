// Notices services of which no instance here is up. All versions count as one service, and a service without instances
// is not down.

import { because } from '../../model/reason.ts';
import { withoutVersion } from '../../model/service.ts';
import type { Clock } from '../../support/clock.ts';
import type { LocalView } from '../local/local-view.ts';
import type { DecisionLog } from './decision-log.ts';

/** An application that is starting is not up either. */
const patienceMs = 30_000;
/** The quarantine of a large site takes thousands of services down, which would displace all other incidents. */
const maxOpen = 20;

interface Down {
  readonly name: string;
  readonly instances: number;
  /** Monotonic. */
  readonly sinceMs: number;
}

export class DownWatch {
  readonly #view: Pick<LocalView, 'versionsOf'>;
  readonly #decisions: Pick<DecisionLog, 'add' | 'servicesDown'>;
  readonly #clock: Clock;
  /** By `withoutVersion`. */
  readonly #down = new Map<string, Down>();

  constructor(
    view: Pick<LocalView, 'versionsOf'>,
    decisions: Pick<DecisionLog, 'add' | 'servicesDown'>,
    clock: Clock,
  ) {
    this.#view = view;
    this.#decisions = decisions;
    this.#clock = clock;
  }

  /** Looks at a service that may have changed. A healthy one costs a look at its first instance. */
  check(keyText: string): void {
    const found = this.#downOf(keyText);
    if (found === undefined && this.#down.size === 0) return;
    const key = withoutVersion(keyText);
    const sinceMs = this.#down.get(key)?.sinceMs ?? this.#clock.monotonicMs();
    if (found === undefined) this.#down.delete(key);
    else this.#down.set(key, { ...found, sinceMs });
  }

  /** Records what has begun or ended. All services must have been checked. */
  record(): void {
    const about = { cluster: '', instance: '' };
    const open = new Set(this.#decisions.servicesDown);
    const names = new Set([...this.#down.values()].map(({ name }) => name));
    for (const service of [...open].filter((name) => !names.has(name))) {
      this.#decisions.add({
        action: 'down-ended',
        ...about,
        service,
        reason: because('down-ended'),
      });
      open.delete(service);
    }
    for (const { name: service, instances, sinceMs } of this.#down.values()) {
      const durationMs = Math.round(this.#clock.monotonicMs() - sinceMs);
      if (durationMs < patienceMs || open.has(service) || open.size >= maxOpen) continue;
      const reason = because('down', { instances, time: { durationMs } });
      this.#decisions.add({ action: 'down', ...about, service, reason });
      open.add(service);
    }
  }

  #downOf(keyText: string): Omit<Down, 'sinceMs'> | undefined {
    let name = '';
    let instances = 0;
    for (const { service, natives, copies } of this.#view.versionsOf(keyText)) {
      for (const { status } of natives.values()) if (status === 'UP') return undefined;
      for (const { instance } of copies.values()) if (instance.status === 'UP') return undefined;
      name = service.name;
      instances += natives.size + copies.size;
    }
    return instances === 0 ? undefined : { name, instances };
  }
}
