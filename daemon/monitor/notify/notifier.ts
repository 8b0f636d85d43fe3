// Notifies people by webhook when somebody is needed, and when it is over.

import { createTranslator } from '../../../proto/text/translate.ts';
import { readJson, writeJson } from '../../store/data-dir/json.ts';
import type { FailingWebhook } from '../health/notify-conditions.ts';
import { every, type Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import type { Delivery } from './responses.ts';
import { AlertTracker, type Notification, type Alert } from './alerts.ts';
import { Channel } from './channel.ts';
import { deliver } from './deliver.ts';
import { buildMessage, type Sender } from './formats.ts';
import { hasChanges } from './outbox.ts';
import { digestOf, type Receipt, type Receipts } from './receipts.ts';
import { receiversOf, type NotifySettings, type Receiver } from './receivers.ts';
import { SharedReceiver } from './shared-receiver.ts';
import type { SiteQueries } from './site-queries.ts';

/** What is stored, so that a restart neither repeats nor loses a message. */
interface Notified {
  /** The problems that have been reported, or wait for that, and are not over. */
  readonly told: readonly Alert[];
  /** By the id of the receiver. Missing in the files of earlier versions. */
  readonly waiting?: Readonly<Record<string, readonly Notification[]>>;
}

export interface NotifierOptions {
  readonly cluster: string;
  readonly node: string;
  readonly version: string;
  /** Keeps what has been reported and what waits, over a restart. */
  readonly dataDir: string;
  readonly conditions: () => readonly Alert[];
  /** The titles of all services with nothing up, the oldest first. Only the newest have a condition. */
  readonly outages?: () => readonly string[] | undefined;
  readonly incident: Sender['incident'];
  /** Only one replica sends messages. The others keep theirs until it reports them delivered. */
  readonly speaks: () => boolean;
  /** Absent for a single syncer. */
  readonly receipts?: Receipts | undefined;
  /** Absent outside a pool. */
  readonly sites?: SiteQueries | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** Replaces the HTTP request, in tests on a virtual clock. */
  readonly deliver?: typeof deliver;
}

export interface Notifier {
  failures(): readonly FailingWebhook[];
  stop(): void;
}

type Identity = Pick<
  NotifierOptions,
  'cluster' | 'node' | 'version' | 'incident' | 'clock' | 'deliver'
>;

const checkIntervalMs = 5_000;
/** Alertmanager forgets an alert that nobody repeats. */
const repeatAlertsMs = 2 * 60_000;
const repeatReceiptMs = 60_000;
/** Replicas notice a problem a few seconds apart, so its receipt may come first. Less than the gap between messages. */
const receiptLastsMs = 30_000;

/** Starts the notifications. No receiver can affect another one, or the rest of the daemon. */
export function startNotifier(settings: NotifySettings, parts: NotifierOptions): Notifier {
  const { clock, random, logger, speaks } = parts;
  const kept = (readJson(parts.dataDir, 'notified.json') ?? { told: [] }) as Notified;
  const tracker = new AlertTracker(settings.afterSeconds * 1000, kept.told);
  const ended = new AbortController();
  const send = senderOf(settings, parts, ended.signal);
  let alertsMs = Number.NEGATIVE_INFINITY;
  let reportedMs = Number.NEGATIVE_INFINITY;
  let heard: { readonly receipt: Receipt; readonly atMs: number } | undefined;
  let saved = '';
  let conditions: readonly Alert[] = [];

  const waitingAt = (channel: Channel): readonly Notification[] =>
    [...channel.outbox.waiting, shared.get(channel)?.waiting ?? []].flat().filter(hasChanges);

  const save = (): void => {
    const waiting = Object.fromEntries(
      channels.map((channel) => [channel.receiver.id, waitingAt(channel)]),
    );
    const state = JSON.stringify([tracker.told.map(digestOf), waiting]);
    if (state === saved) return;
    try {
      writeJson(parts.dataDir, 'notified.json', { told: tracker.told, waiting });
      saved = state;
    } catch (error) {
      logger.warn({ error: String(error) }, 'the state of notifications could not be saved');
    }
  };

  const report = (): void => {
    reportedMs = clock.monotonicMs();
    const done = channels.filter((channel) => waitingAt(channel).length === 0);
    const receivers = done.map(({ receiver }) => receiver.id);
    parts.receipts?.send({ receivers, standing: tracker.told.map(digestOf) });
  };

  /** Keeps only what would correct the picture that another replica has given a receiver. */
  const applyReceipt = (): void => {
    if (heard === undefined || clock.monotonicMs() - heard.atMs > receiptLastsMs) return;
    const { receivers, standing } = heard.receipt;
    const lasting = new Set(tracker.told.map(digestOf));
    for (const { outbox } of channels.filter(({ receiver }) => receivers.includes(receiver.id))) {
      outbox.keep((alert, change) => {
        const lasts = lasting.has(digestOf(alert));
        return lasts !== standing.includes(digestOf(alert)) && lasts === (change === 'begun');
      });
    }
  };

  const onDone = (): void => {
    save();
    report();
  };
  const channels = receiversOf(settings).map(
    (receiver) => new Channel(receiver, { send, maySend: speaks, onDone, clock, random, logger }),
  );
  const shared = shareReceivers(channels, parts, {
    standing: () => tracker.told,
    conditions: () => conditions.filter(({ severity }) => severity !== 'info'),
    isActive: () => !ended.signal.aborted && speaks(),
    release(channel, notification) {
      if (ended.signal.aborted) return;
      enqueue(channel, notification);
      save();
      channel.flush();
    },
  });
  /** A replica that does not send has only its outbox, which the receipts empty. */
  const offer = (channel: Channel, notification: Notification): void => {
    const receiver = speaks() ? shared.get(channel) : undefined;
    if (receiver === undefined) enqueue(channel, notification);
    else receiver.add(notification);
  };
  const stillOpen = (): Notification => ({
    begun: [],
    over: [],
    standing: tracker.told,
    atMs: clock.nowMs(),
  });
  for (const channel of kept.waiting === undefined ? [] : channels) {
    const waiting = kept.waiting?.[channel.receiver.id];
    // A receiver that is new, or whose address was corrected, has heard nothing from this site.
    if (waiting === undefined) offer(channel, { ...stillOpen(), begun: kept.told });
    else for (const notification of waiting) enqueue(channel, notification);
  }

  const check = (): void => {
    const nowMs = clock.monotonicMs();
    // A failing receiver is reported to the other ones, if there are any.
    conditions = parts
      .conditions()
      .filter(({ code }) => code !== 'notify-failing' || channels.length > 1);
    const notification = tracker.next(conditions, nowMs, parts.outages?.());
    if (notification !== undefined) {
      for (const channel of channels) offer(channel, { ...notification, atMs: clock.nowMs() });
      applyReceipt();
      save();
    }
    if (speaks() && nowMs - reportedMs >= repeatReceiptMs) report();
    if (tracker.told.length === 0 || notification !== undefined) alertsMs = nowMs;
    else if (speaks() && nowMs - alertsMs >= repeatAlertsMs) {
      alertsMs = nowMs;
      for (const { receiver, outbox } of channels) {
        if (receiver.form === 'alertmanager' && outbox.waiting.every(hasChanges))
          outbox.add(stillOpen());
      }
    }
    for (const receiver of shared.values()) receiver.review();
    for (const channel of channels) channel.flush();
  };
  const timer = every(clock, checkIntervalMs, check);
  parts.receipts?.listen((receipt) => {
    if (ended.signal.aborted) return;
    heard = { receipt, atMs: clock.monotonicMs() };
    applyReceipt();
    save();
  });

  return {
    failures: () => (speaks() ? channels.flatMap(({ failure }) => failure ?? []) : []),
    stop() {
      timer.cancel();
      for (const channel of channels) channel.stop();
      ended.abort();
    },
  };
}

/** Alertmanager is left out: it groups alerts by itself, and each site has to repeat its own. */
function shareReceivers(
  channels: readonly Channel[],
  { sites, cluster, node, clock }: NotifierOptions,
  notifier: {
    standing(): readonly Alert[];
    conditions(): readonly Alert[];
    isActive(): boolean;
    release(channel: Channel, notification: Notification): void;
  },
): ReadonlyMap<Channel, SharedReceiver> {
  const shared = new Map<Channel, SharedReceiver>();
  if (sites === undefined) return shared;
  for (const channel of channels.filter(({ receiver }) => receiver.form !== 'alertmanager')) {
    const receiver = new SharedReceiver({
      cluster,
      node,
      clock,
      outbox: channel.outbox,
      ask: (matters) => sites.ask(channel.receiver, matters),
      standing: () => notifier.standing(),
      release: (notification) => notifier.release(channel, notification),
    });
    shared.set(channel, receiver);
  }
  sites.answer(() => {
    const active = notifier.isActive() ? [...shared] : [];
    return new Map(
      active.map(([{ receiver }, one]) => [receiver, one.stances(notifier.conditions())]),
    );
  });
  return shared;
}

/** Adds a message, without the alert that this receiver itself is failing. */
function enqueue({ receiver, outbox }: Channel, notification: Notification): void {
  const others = (alerts: readonly Alert[]): readonly Alert[] =>
    alerts.filter(({ code, subject }) => code !== 'notify-failing' || subject !== receiver.name);
  const { begun, over, standing } = notification;
  const own = {
    ...notification,
    begun: others(begun),
    over: others(over),
    standing: others(standing),
  };
  if (hasChanges(own)) outbox.add(own);
}

/** Sends a test message to every receiver, once, and returns the results. */
export async function sendTest(
  settings: NotifySettings,
  parts: Omit<Identity, 'incident'>,
): Promise<readonly { readonly receiver: Receiver; readonly result: Delivery }[]> {
  const send = senderOf(settings, { ...parts, incident: () => [] });
  const test: Alert = {
    code: 'held-removals',
    severity: 'info',
    subject: 'test',
    sinceMs: undefined,
    text: { key: 'notify.test', arguments: [] },
    remedy: { key: 'notify.test-remedy', arguments: [] },
  };
  const notification = { begun: [test], over: [], standing: [test] };
  return Promise.all(
    receiversOf(settings).map(async (receiver) => ({
      receiver,
      result: await send(receiver, notification),
    })),
  );
}

/** Returns a function that words, signs and sends a message. It never rejects. */
function senderOf({ language }: NotifySettings, parts: Identity, signal?: AbortSignal) {
  const { cluster, node, version, incident, clock, deliver: post = deliver } = parts;
  const t = createTranslator(language);
  return async (receiver: Receiver, notification: Notification): Promise<Delivery> => {
    const { form, url, secret } = receiver;
    const sender = { cluster, node, version, incident, t, secret };
    try {
      return await post(
        receiver,
        buildMessage(form, url, notification, sender, clock.nowMs()),
        signal,
      );
    } catch (error) {
      // A message stored by another version may not fit the texts of this one.
      return { ok: false, why: String(error), retry: false };
    }
  };
}
