// Keeps a connection to one server of the cluster, with a subscription to each cached service.
// A push is only a hint. HTTP calls show whether an instance exists.

import { credentials, type ChannelCredentials } from '@grpc/grpc-js';
import { errorMessage } from '../../../../../proto/error-message.ts';
import { backoff } from '../../../../support/backoff.ts';
import { sleep, type Clock } from '../../../../support/clock.ts';
import { DnsWatch } from '../../../../support/dns-watch.ts';
import type { Logger } from '../../../../support/logger.ts';
import type { Random } from '../../../../support/random.ts';
import { renewed } from '../../../../support/renewed-certificates.ts';
import { trustSystemCas } from '../../../../support/system-ca.ts';
import { eachLimited } from '../../../each-limited.ts';
import type { NacosAddress, NacosSettings } from '../options.ts';
import { locationKey, type ServiceLocation } from '../wire.ts';
import { openConnection, type PushConnection } from './connection.ts';

/** Parallel subscription requests. Until all are answered, every poll reads everything. */
const parallel = 32;
/** After a connection that lasted this long, the next one is opened without a long wait. */
const stableAfterMs = 30_000;

export interface PushEvents {
  /** Something changed in this service. */
  changed(location: ServiceLocation): void;
  /** All services are subscribed to on a new connection. Earlier changes were not reported. */
  covering(): void;
  /** The services are no longer covered. */
  lost(): void;
}

export interface Subscriptions {
  /** Whether all wanted services are subscribed to, so that every change is reported. */
  readonly covers: boolean;
  /** How many services are beyond `pushSubscriptions`. */
  readonly excess: number;
  /** For people: the server in use, or why there is none. */
  readonly state: string;
  start(): void;
  /** Subscribes to these services. If there are too many, the first ones are preferred. */
  want(locations: readonly ServiceLocation[]): void;
  /** Connects again if HTTP calls have left the connected server. If that is frozen, its silence looks like no change. */
  followFailover(): void;
  stop(): Promise<void>;
}

export interface SubscriptionsOptions {
  readonly settings: Pick<
    NacosSettings,
    'addresses' | 'namespace' | 'tls' | 'requestTimeoutMs' | 'pushPortOffset' | 'pushSubscriptions'
  >;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly events: PushEvents;
  /** Returns the server that HTTP calls use, because its lists contain what it pushes. */
  address(): NacosAddress;
  /** Returns the login token, or `undefined` if none is required. */
  token(address: NacosAddress): Promise<string | undefined>;
}

/** Nothing connects before `start`. */
export function createSubscriptions(options: SubscriptionsOptions): Subscriptions {
  const { settings, clock, logger, events } = options;
  const waits = backoff({ initialMs: 1_000, maxMs: 60_000, factor: 2 }, options.random);
  const stopping = new AbortController();
  const stopped = (): boolean => stopping.signal.aborted;
  let wanted = new Map<string, ServiceLocation>();
  let excess = 0;
  const subscribed = new Map<string, ServiceLocation>();
  let connection: PushConnection | undefined;
  /** Whether the first subscriptions on this connection are complete. */
  let settled = false;
  let running: Promise<void> | undefined;
  /** The address of the connected server, for people. */
  let served = '';
  /** The connected server, once HTTP calls have used it too. */
  let shared: NacosAddress | undefined;
  let state = 'not connected yet';

  /** Logs why there is no push, once for each reason. */
  const warnUnavailable = (reason: string): void => {
    if (state !== reason) {
      const found = `changes are found by polling alone`;
      logger.warn(
        { reason },
        `no push from the registry (gRPC, port + ${settings.pushPortOffset}): ${found}`,
      );
    }
    state = reason;
  };

  const subscribe = async (
    current: PushConnection,
    location: ServiceLocation,
    wants: boolean,
  ): Promise<void> => {
    const { project, group, name } = location;
    const namespace = project === 'default' ? settings.namespace : project;
    await current.request('SubscribeServiceRequest', {
      namespace,
      groupName: group,
      serviceName: name,
      clusters: '',
      subscribe: wants,
    });
  };

  /** Those of all services that were ever wanted. */
  const projects = new Set<string>();
  let pumping = false;
  /** Subscribes and unsubscribes until the subscriptions match `wanted`. */
  const pump = async (): Promise<void> => {
    const current = connection;
    if (pumping || current === undefined) return;
    pumping = true;
    try {
      for (;;) {
        const missing = [...wanted].filter(([key]) => !subscribed.has(key));
        const obsolete = [...subscribed].filter(([key]) => !wanted.has(key));
        if (settled && missing.length + obsolete.length === 0) return;
        // Noted before the request, so that an early push is recognised.
        for (const [key, location] of missing) subscribed.set(key, location);
        for (const [key] of obsolete) subscribed.delete(key);
        await eachLimited(missing, parallel, ([, location]) => subscribe(current, location, true));
        await eachLimited(obsolete, parallel, ([, location]) =>
          subscribe(current, location, false),
        );
        if (connection !== current) return;
        if (settled) continue;
        // Services that came meanwhile are not waited for, because an import adds them all the time.
        settled = true;
        state = `from ${served}`;
        logger.info({ address: served }, 'the registry pushes its changes');
        events.covering();
      }
    } catch (error) {
      current.close(messageOf(error));
    } finally {
      pumping = false;
      // Another connection was opened meanwhile.
      if (connection !== undefined && connection !== current) void pump();
    }
  };

  const connect = async (address: NacosAddress): Promise<PushConnection> => {
    const { hostname, port, protocol } = new URL(address.origin);
    const httpPort = Number(port === '' ? (protocol === 'https:' ? 443 : 80) : port);
    return openConnection({
      target: `${hostname}:${httpPort + settings.pushPortOffset}`,
      credentials: credentialsFor(address, settings.tls),
      serverName: settings.tls?.serverName,
      timeoutMs: settings.requestTimeoutMs,
      clock,
      signal: stopping.signal,
      async headers() {
        const token = await options.token(address);
        return token === undefined ? {} : { accessToken: token };
      },
      changed({ group, name }) {
        // A push does not contain its namespace.
        for (const project of projects) {
          const location = subscribed.get(locationKey({ project, group, name }));
          if (location !== undefined) events.changed(location);
        }
      },
    });
  };

  /** Tries the server in use first, then the others. */
  const connectToAny = async (
    first: NacosAddress,
  ): Promise<[PushConnection, NacosAddress] | undefined> => {
    const others = settings.addresses.filter((address) => address !== first);
    const reasons: string[] = [];
    for (const address of [first, ...others]) {
      if (stopped()) return undefined;
      try {
        return [await connect(address), address];
      } catch (error) {
        reasons.push(`${address.shown}: ${messageOf(error)}`);
      }
    }
    warnUnavailable(reasons.join('; '));
    return undefined;
  };

  const run = async (): Promise<void> => {
    let next: string | undefined;
    while (!stopped()) {
      const named = settings.addresses.find(({ origin }) => new URL(origin).host === next);
      const inUse = options.address();
      const found = await connectToAny(named ?? inUse);
      next = undefined;
      if (found !== undefined) {
        const [opened, address] = found;
        const sinceMs = clock.monotonicMs();
        connection = opened;
        served = address.shown;
        shared = address === inUse ? address : undefined;
        subscribed.clear();
        void pump();
        const name = new DnsWatch(
          new URL(address.origin).hostname,
          (detail) => opened.close(detail),
          clock,
        );
        const end = await opened.ended;
        name.stop();
        connection = undefined;
        const wasSettled = settled;
        settled = false;
        next = end.next;
        if (stopped()) return;
        warnUnavailable(`${served}: ${end.detail}`);
        if (wasSettled) events.lost();
        if (clock.monotonicMs() - sinceMs >= stableAfterMs) waits.reset();
      }
      await sleep(clock, waits.nextMs(), stopping.signal).catch(() => undefined);
    }
  };

  return {
    get covers() {
      return settled && excess === 0;
    },
    get excess() {
      return excess;
    },
    get state() {
      return state;
    },
    start() {
      if (settings.pushSubscriptions > 0) running ??= run();
    },
    want(locations) {
      const first = locations.slice(0, settings.pushSubscriptions);
      excess = locations.length - first.length;
      for (const { project } of first) projects.add(project);
      wanted = new Map(first.map((location) => [locationKey(location), location]));
      void pump();
    },
    followFailover() {
      const inUse = options.address();
      if (inUse.shown === served) shared = inUse;
      else if (shared !== undefined) connection?.close('another server is in use');
    },
    async stop() {
      stopping.abort();
      await running;
    },
  };
}

/** Uses TLS if HTTP does, because a proxy that ends TLS for one usually does so for the other. */
function credentialsFor({ origin }: NacosAddress, tls: NacosSettings['tls']): ChannelCredentials {
  if (!origin.startsWith('https:')) return credentials.createInsecure();
  const { ca, cert, key, insecure } = renewed(tls ?? {});
  if (ca === undefined) trustSystemCas();
  const bytes = (pem: string | undefined): Buffer | null =>
    pem === undefined ? null : Buffer.from(pem);
  return credentials.createSsl(bytes(ca), bytes(key), bytes(cert), {
    ...(insecure === true ? { rejectUnauthorized: false } : {}),
  });
}

function messageOf(error: unknown): string {
  return errorMessage(error);
}
