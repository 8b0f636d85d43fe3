// Sends the outbox of one receiver, one request at a time, and knows why that fails.

import type { FailingWebhook } from '../health/notify-conditions.ts';
import { Moment, type Clock, type Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import type { Delivery } from './responses.ts';
import type { Notification } from './alerts.ts';
import type { WebhookFormat } from '../../model/webhook-format.ts';
import { Outbox } from './outbox.ts';
import type { Receiver } from './receivers.ts';

export interface ChannelOptions {
  /** Never rejects. */
  readonly send: (receiver: Receiver, notification: Notification) => Promise<Delivery>;
  readonly maySend: () => boolean;
  /** Called when a message has left the outbox. */
  readonly onDone: () => void;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** DingTalk and WeCom allow 20 messages a minute. The strictest of the others, Slack, allows one a second. */
function gapMsOf(form: WebhookFormat): number {
  return form === 'dingtalk' || form === 'wecom' ? 4_000 : 1_000;
}

export class Channel {
  readonly receiver: Receiver;
  readonly outbox: Outbox;
  readonly #parts: ChannelOptions;
  #timer: Timer | undefined;
  #isStopped = false;
  #failure: (Pick<FailingWebhook, 'why' | 'isRefused'> & { since: Moment }) | undefined;

  constructor(receiver: Receiver, parts: ChannelOptions) {
    this.receiver = receiver;
    this.outbox = new Outbox(gapMsOf(receiver.form), parts.random);
    this.#parts = parts;
  }

  /** Lasts until every message that failed has left the outbox. */
  get failure(): FailingWebhook | undefined {
    if (this.#failure === undefined || !this.outbox.isFailing) return undefined;
    const { name, key } = this.receiver;
    const { since, ...failure } = this.#failure;
    return { ...failure, sinceMs: since.dateMs, name, key, waiting: this.outbox.waiting.length };
  }

  /** Sends what is due, and goes on until the outbox is empty or another replica sends. */
  flush(): void {
    const { clock, maySend } = this.#parts;
    this.#timer?.cancel();
    if (this.#isStopped || !maySend()) return;
    const notification = this.outbox.take(clock.monotonicMs());
    if (notification !== undefined) void this.#send(notification);
    else if (Number.isFinite(this.outbox.dueMs)) {
      this.#timer = clock.after(Math.ceil(this.outbox.dueMs - clock.monotonicMs()), () =>
        this.flush(),
      );
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  async #send(notification: Notification): Promise<void> {
    const { send, onDone, clock, logger } = this.#parts;
    const result = await send(this.receiver, notification);
    if (this.#isStopped) return;
    const since = new Moment(clock, this.failure?.sinceMs);
    const isGivenUp = this.outbox.settle(result, clock.monotonicMs());
    if (!result.ok) {
      this.#failure = { why: result.why, isRefused: !result.retry, since };
      const facts = { receiver: this.receiver.name, reason: result.why };
      if (isGivenUp) logger.error(facts, 'gave up a notification that its receiver keeps refusing');
      else logger.warn(facts, 'a notification was not delivered, and will be retried');
    }
    if (result.ok || isGivenUp) onDone();
    this.flush();
  }
}
