// The process of the gateway: connects its parts with the daemon, and decides when it ends.

import { createBirpc } from 'birpc';
import type { Socket } from 'node:net';
import { isDeepStrictEqual } from 'node:util';
import { offerSystemProxy } from '../../../proto/system/system-proxy.ts';
import type { CallTraffic } from '../../model/calls.ts';
import type {
  DaemonApi,
  GatewayApi,
  GatewayOptions,
  GatewayReport,
  GatewaySettings,
} from './api.ts';
import { Connector } from './connector.ts';
import { isFindable, offerHandover, takeOver } from './handover.ts';
import { Incoming } from './incoming.ts';
import { Listeners } from './listeners.ts';
import { OpenCalls } from './open-calls.ts';
import { Outgoing } from './outgoing.ts';
import { ignore } from './splice.ts';
import { Traffic } from './traffic.ts';

/** Without a daemon, no expulsion and no new rule can end a call. */
const maxSecondsAlone = 600;
const daemonTimeoutMs = 10_000;

const { site, maxConnections, handoverPath, hasSystemProxy } = JSON.parse(
  process.argv[2] ?? '',
) as GatewayOptions;
process.title = 'syncer-gateway';

const predecessor = await takeOver(handoverPath);
const daemon = createBirpc<DaemonApi, GatewayApi>(
  {
    configure,
    stop,
    dial: (hop, self) => connector.dial(hop, self),
    probe: (address) => listeners.probe(address),
    try: (destination) => outgoing.try(destination),
  },
  {
    post: (message) => process.send?.(message, ignore),
    on: (receive) =>
      process.on('message', (message, socket) => {
        if (typeof message !== 'string') receive(message);
        else if (socket) accept(socket as Socket, message);
      }),
    eventNames: ['report'],
    timeout: daemonTimeoutMs,
  },
);
const traffic = new Traffic();
const [callsIn, callsOut] = [new OpenCalls(maxConnections), new OpenCalls(maxConnections)];
const incoming = new Incoming(traffic, callsIn);
const connector: Connector = new Connector({
  site,
  daemon,
  traffic,
  canServe: incoming.canServe,
  serve: incoming.serve,
});
const outgoing: Outgoing = new Outgoing({
  connector,
  traffic,
  calls: callsOut,
  setClosed: (port, isClosed) => listeners.setClosed(port, isClosed),
  report: (paths) => report({ paths }),
});
const listeners: Listeners = new Listeners(outgoing.accept, (ports) => report({ ports }));
let reported: readonly CallTraffic[] | undefined;
let hasSuccessor = false;
let secondsAlone = 0;

if (hasSystemProxy) offerSystemProxy(daemon.systemProxy);
const handover = offerHandover(handoverPath, { release, restrict, traffic: allTraffic }, stop);
setInterval(() => void everySecond(), 1_000);
process.on('SIGTERM', stop).on('disconnect', () => {
  daemon.$close();
  incoming.drain();
});
// The system would close the sockets as if each answer were complete.
process.on('exit', () => {
  callsIn.resetAll();
  callsOut.resetAll();
});

function stop(): void {
  handover.close();
  process.exit();
}

function report(news: GatewayReport): void {
  daemon.report(news).catch(ignore);
}

/** `head` is what the daemon has read from the socket, in base64. */
function accept(socket: Socket, head: string): void {
  socket.setNoDelay().unshift(Buffer.from(head, 'base64'));
  connector.accept(socket).catch(() => socket.destroy());
}

async function configure(settings: GatewaySettings): Promise<void> {
  const { ports, routes } = settings;
  const restricted = restrict(settings);
  if (routes) outgoing.followRoutes(new Map(routes));
  await Promise.all([restricted, ports && listeners.bind(ports)]);
  await reportTraffic();
}

async function restrict(settings: GatewaySettings): Promise<void> {
  const { pool, ports, grants } = settings;
  if (pool) connector.configure(pool);
  if (ports) outgoing.configure(ports);
  if (grants) incoming.configure(grants);
  await predecessor?.restrict(settings).catch(ignore);
}

function release(): Promise<void> {
  hasSuccessor = true;
  return listeners.bind({ hosts: [], ports: [] });
}

async function allTraffic(): Promise<readonly CallTraffic[]> {
  return traffic.snapshot((await predecessor?.traffic().catch(() => [])) ?? []);
}

async function reportTraffic(): Promise<readonly CallTraffic[]> {
  const now = await allTraffic();
  if (!isDeepStrictEqual(now, reported)) report({ traffic: (reported = now) });
  return now;
}

async function everySecond(): Promise<void> {
  const log = incoming.takeLog();
  if (log.length > 0) report({ log });
  const isIdle = (await reportTraffic()).every(({ open }) => open === 0);
  if (process.connected) return;
  if (
    hasSuccessor ? isIdle : ++secondsAlone > maxSecondsAlone || !isFindable(handover, handoverPath)
  )
    stop();
}
