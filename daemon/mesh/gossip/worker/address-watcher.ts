// Chooses the address that this member advertises, and follows it when the machine changes its
// network or wakes from sleep.

import { lookup } from 'node:dns/promises';
import { isIP, isIPv4 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { isWildcard } from '../../../support/address.ts';
import { sleep, type Clock } from '../../../support/clock.ts';
import { hostAddresses, isOwnAddress } from '../../../support/host-addresses.ts';
import type { Logger } from '../../../support/logger.ts';
import type { PoolSettings } from '../pool.ts';

type AddressSettings = Pick<PoolSettings, 'bind' | 'advertise' | 'joinAddresses' | 'preferredHost'>;

/** How often the adapters are read. */
const pollMs = 2_000;
/** A timer that is this late by the wall clock means that the machine slept. */
const sleptMs = 5_000;
/**
 * How long the choice is repeated after an adapter has changed, because its route may come later.
 * Not always, because macOS and Windows need a child process to read the route.
 */
const settleMs = 10_000;
/** How often an advertised name is resolved. */
const resolveMs = 10_000;
/** How long to try to rejoin. After that, serf's slower reconnect takes over. */
const rejoinMs = 60_000;

/**
 * Returns the address that peers should dial, or `undefined` if its name does not resolve or there
 * is no network. `current` is the one advertised so far.
 */
export async function addressToAdvertise(
  { advertise, bind, joinAddresses = [], preferredHost }: AddressSettings,
  current?: string,
): Promise<string | undefined> {
  if (advertise !== undefined || !isWildcard(bind.host)) {
    const found = await lookup((advertise ?? bind).host, { all: true }).catch(() => []);
    // Round-robin DNS changes the order with every answer.
    return (found.find(({ address }) => address === current) ?? found[0])?.address;
  }
  const candidates = await hostAddresses(joinAddresses);
  if (candidates.some(({ address }) => address === preferredHost)) return preferredHost;
  if (current === undefined) return candidates[0]?.address;
  // What is left during a short outage is no better than the address that has just gone.
  return candidates.find(
    ({ address, isHostOnly }) =>
      address === current || (!isHostOnly && (isIPv4(address) || !isIPv4(current))),
  )?.address;
}

export interface WatchedMember {
  /** `undefined` while the member falls back to loopback. */
  advertised(): string | undefined;
  advertise(host: string): Promise<void>;
  /** Exchanges states with a few known members. Returns false if that should be tried again. */
  rejoin(): Promise<boolean>;
}

/** Keeps the member's address up to date until `signal` is aborted. Never rejects. */
export async function watchAddress(
  settings: AddressSettings,
  member: WatchedMember,
  { clock, logger, signal }: { clock: Clock; logger: Logger; signal: AbortSignal },
): Promise<void> {
  const { advertise, bind } = settings;
  const pinned = advertise?.host ?? (isWildcard(bind.host) ? undefined : bind.host);
  const isName = advertise !== undefined && isIP(advertise.host) === 0;
  let adapters = adapterAddresses();
  let hasPinned = pinned !== undefined && isOwnAddress(pinned);
  let changedMs = clock.monotonicMs();
  let chosenMs = changedMs;
  let rejoinUntilMs = -Infinity;
  let isRejoining = false;

  const checkPinned = (host: string): void => {
    const hadPinned = hasPinned;
    hasPinned = isOwnAddress(host);
    if (hasPinned || !hadPinned) return;
    const flag = advertise === undefined ? '--bind-addr' : '--advertise-addr';
    const remedy = `correct ${flag}, or use --bind-addr 0.0.0.0:PORT alone to follow the address`;
    logger.warn({ host }, `this machine no longer has the address ${host}: ${remedy}`);
  };

  const choose = async (): Promise<void> => {
    chosenMs = clock.monotonicMs();
    const from = member.advertised();
    const host = await addressToAdvertise(settings, from);
    if (host === undefined || host === from) return;
    await member.advertise(host);
    logger.info({ host, from }, `now advertising ${host}`);
    rejoinUntilMs = clock.monotonicMs() + rejoinMs;
  };

  const rejoin = async (): Promise<void> => {
    if (isRejoining) return;
    const untilMs = rejoinUntilMs;
    isRejoining = true;
    const isDone = await member.rejoin().catch(() => false);
    isRejoining = false;
    if (isDone && rejoinUntilMs === untilMs) rejoinUntilMs = -Infinity;
  };

  let polledMs = clock.nowMs();
  while (!signal.aborted) {
    try {
      await sleep(clock, pollMs, signal);
      const hasSlept = clock.nowMs() - polledMs > pollMs + sleptMs;
      polledMs = clock.nowMs();
      const before = adapters;
      adapters = adapterAddresses();
      const nowMs = clock.monotonicMs();
      const hasChanged = hasSlept || adapters.join() !== before.join();
      if (hasChanged) changedMs = nowMs;
      if (pinned !== undefined) checkPinned(pinned);
      const isSettling = pinned === undefined && nowMs - changedMs <= settleMs;
      if (isSettling || (isName && nowMs - chosenMs >= resolveMs)) await choose();
      // The others may have given up on us meanwhile, and would only dial us every 30 s.
      const own = member.advertised() ?? '';
      const isBack = adapters.includes(own) && !before.includes(own);
      if (hasSlept || isBack) rejoinUntilMs = nowMs + rejoinMs;
      if (nowMs < rejoinUntilMs) void rejoin();
    } catch (error) {
      logger.debug({ error: String(error) }, 'the advertised address was not checked');
    }
  }
}

function adapterAddresses(): readonly string[] {
  return Object.values(networkInterfaces()).flatMap((list = []) => list.map((one) => one.address));
}
