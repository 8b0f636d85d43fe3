// Checks the orders of the upgrade key (proto/program/order.ts).

import { randomUUID } from 'node:crypto';
import { SyncerError } from '../../proto/errors.ts';
import type { SignedOrder } from '../../proto/gen/syncer/control/v1/upgrade.ts';
import { orderText, type Order } from '../../proto/program/order.ts';
import type { Clock } from '../support/clock.ts';
import { signersOf, type Keys } from './verify.ts';

/** A manager that keeps an order to itself cannot use it after this time. */
const validMs = 600_000;

export class Orders {
  readonly #clock: Clock;
  #open: { readonly challenge: string; readonly madeMs: number } | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** What the next order has to name. It stays valid for some minutes. */
  get challenge(): string {
    if (this.#open === undefined || this.#ageMs > validMs / 2)
      this.#open = { challenge: randomUUID(), madeMs: this.#clock.monotonicMs() };
    return this.#open.challenge;
  }

  /** Uses an order up, and returns the keys that have signed it. Throws unless it is for exactly this change. */
  take(signed: SignedOrder, change: Omit<Order, 'challenge'>, keys: Keys): readonly string[] {
    const { challenge, signature } = signed;
    if (challenge !== this.#open?.challenge || this.#ageMs > validMs)
      throw new SyncerError('upgrade.stale-order');
    const signers = signersOf(
      orderText({ ...change, challenge }),
      signature ? [signature] : [],
      keys,
    );
    this.#open = undefined;
    return signers;
  }

  get #ageMs(): number {
    return this.#clock.monotonicMs() - (this.#open?.madeMs ?? 0);
  }
}
