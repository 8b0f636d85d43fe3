// Tells the gateway which ports to open, and follows for how long a port or a path has been failing.

import { isDeepStrictEqual } from 'node:util';
import type { CallGateway, PortTable } from '../../model/calls.ts';
import { because } from '../../model/reason.ts';
import { hostPort } from '../../support/address.ts';
import { Moment, type Clock, type Timer } from '../../support/clock.ts';
import type { Obstacle } from '../rules/routed-copy.ts';

/** Shorter failures change no copy. */
const graceMs = 10_000;

export interface CallAddress {
  /** The host in the copies. */
  readonly host: string;
  /** The address of this machine at which their calls arrive; `undefined` if it is gone, so that no port opens. */
  readonly bind: string | undefined;
  /** Set if only this machine may connect: its address, and the networks of its containers. */
  readonly onlyFrom?: readonly string[];
  /** Says that a fixed address was this machine's. It is stored, or after a restart a lost one would pass for a virtual one. */
  readonly ownership?: string;
}

/** `unsure`: calls may not work now, but that is no reason yet to change a copy. */
export type RouteHealth = Obstacle | 'unsure' | undefined;

export class Listeners {
  /** The host at which the ports were last opened. */
  host: string | undefined;
  /** True while a port that leads nowhere counts as a short failure: a lost or restored table needs the records of the sites. */
  isStarting = true;
  readonly #startTimer: Timer;
  readonly #gateway: CallGateway;
  readonly #clock: Clock;
  readonly #changed: () => void;
  #sent: (PortTable & CallAddress) | undefined;
  /** By port, or by the name of a site. */
  readonly #failing = new Map<
    number | string,
    { since: Moment; isOverdue: boolean; timer: Timer }
  >();

  constructor(gateway: CallGateway, clock: Clock, changed: () => void) {
    this.#gateway = gateway;
    this.#clock = clock;
    this.#changed = changed;
    this.#startTimer = clock.after(graceMs, () => {
      this.isStarting = false;
      changed();
    });
  }

  stop(): void {
    this.#startTimer.cancel();
    this.watch(new Set());
  }

  listen(address: CallAddress, content: Omit<PortTable, 'hosts'>): void {
    const table = { ...content, hosts: address.bind === undefined ? [] : [address.bind] };
    const sent = { ...table, ...address };
    if (isDeepStrictEqual(sent, this.#sent)) return;
    this.#sent = sent;
    void this.#gateway.listen(table).then(() => {
      this.host = address.host;
      this.#changed();
    });
  }

  /** Follows exactly these ports and sites from now on. */
  watch(subjects: ReadonlySet<number | string>): void {
    for (const [subject, { timer }] of this.#failing) {
      if (subjects.has(subject) && !this.works(subject)) continue;
      timer.cancel();
      this.#failing.delete(subject);
    }
    for (const subject of subjects) {
      if (this.works(subject) || this.#failing.has(subject)) continue;
      const timer = this.#clock.after(graceMs, () => {
        failing.isOverdue = true;
        this.#changed();
      });
      const failing = { since: new Moment(this.#clock), isOverdue: false, timer };
      this.#failing.set(subject, failing);
    }
  }

  works(subject: number | string): boolean {
    return typeof subject === 'number'
      ? this.#gateway.portState(subject) === 'open'
      : this.#gateway.pathTo(subject).state === 'up';
  }

  healthOf(site: string, ports: readonly number[]): RouteHealth {
    const broken = [...ports, site].filter((subject) => !this.works(subject));
    for (const subject of broken) {
      const failing = this.#failing.get(subject);
      if (failing?.isOverdue !== true) continue;
      const reason =
        typeof subject === 'number'
          ? because('pool-port-closed', {
              address: hostPort(this.#sent?.bind ?? this.host ?? '', subject),
            })
          : because('pool-no-path', { cluster: site });
      return { reason, since: failing.since };
    }
    return broken.length === 0 ? undefined : 'unsure';
  }
}
