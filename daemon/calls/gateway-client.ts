// The gateway as the daemon sees it: started when it is needed, and given its tables and the ways to other sites.

import { X509Certificate } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { Emitter } from '../../proto/system/emitter.ts';
import { systemProxyResolver } from '../../proto/system/system-proxy.ts';
import type { Hops } from '../mesh/links/hops.ts';
import type { Transport } from '../mesh/transport/transport.ts';
import type { ClosedPool } from '../mesh/trust/closed-pool.ts';
import type {
  CallDestination,
  CallGateway,
  CallPath,
  CallTraffic,
  CallTrial,
  GrantTable,
  PortTable,
} from '../model/calls.ts';
import { every, type Clock, type Timer } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import { tcpProbe } from '../support/tcp-probe.ts';
import { GatewayProcess } from './gateway-process.ts';
import {
  callsProtocol,
  type DaemonApi,
  type GatewayOptions,
  type GatewayReport,
  type GatewaySettings,
  type PortState,
} from './gateway/api.ts';
import { isOffered } from './gateway/handover.ts';

export interface ClientOptions extends Pick<GatewayOptions, 'maxConnections' | 'handoverPath'> {
  readonly pool: ClosedPool;
  /** `peers.relayCalls`. */
  readonly mayRelay: boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Mesh {
  readonly transport: Transport;
  readonly hops: Hops;
}

/** How often a running gateway is asked, to find one that hangs or is no longer needed. */
const checkMs = 5_000;

export class GatewayClient implements CallGateway {
  traffic: readonly CallTraffic[] = [];
  readonly #options: ClientOptions;
  readonly #changes = new Emitter();
  readonly onChange = this.#changes.on;
  #settings: GatewaySettings = {};
  #ports = new Map<number, PortState>();
  #paths = new Map<string, CallPath>();
  #mesh: Mesh | undefined;
  #process: GatewayProcess | undefined;
  #check: Timer | undefined;
  #isStopped = false;

  constructor(options: ClientOptions) {
    this.#options = options;
    void (options.mayRelay ? this.#start() : this.#succeedLast());
    options.pool.onChange(() => void this.#send({}));
  }

  /** The ports of the copies open first. Calls can be made from now on. */
  attach(mesh: Mesh): void {
    this.#mesh = mesh;
    mesh.hops.onChange(() => void this.#send({}));
    this.#offerToMesh();
    void this.#send({});
  }

  listen(ports: PortTable): Promise<void> {
    return this.#configure({ ports });
  }

  serve(grants: GrantTable): void {
    void this.#configure({ grants });
  }

  portState(port: number): PortState | undefined {
    return this.#ports.get(port);
  }

  pathTo(site: string): CallPath {
    return this.#paths.get(site) ?? { state: 'unknown' };
  }

  async try(destination: CallDestination): Promise<CallTrial> {
    const { pool, maxConnections } = this.#options;
    const isFull = this.traffic.some(
      ({ site, direction, open }) =>
        site === destination.site && direction === 'out' && open >= maxConnections,
    );
    if (isFull) return { relays: [], failure: { code: 'limit', site: pool.site, detail: '' } };
    const trial = await this.#process?.ask((gateway) => gateway.try(destination));
    return (
      trial ?? {
        relays: [],
        failure: { code: 'no-gateway', site: pool.site, detail: '' },
      }
    );
  }

  readonly probe: CallGateway['probe'] = async (address) =>
    (await this.#process?.ask((gateway) => gateway.probe(address))) ?? tcpProbe(address);

  /** With `keepsCalls`, the process stays for the next start. */
  async stop(keepsCalls: boolean): Promise<void> {
    this.#isStopped = true;
    const calls = this.#openCalls;
    if (calls > 0 && !keepsCalls)
      this.#options.logger.warn({ calls }, `this stop ends ${calls} open calls`);
    const running = this.#forget();
    if (keepsCalls) running?.detach();
    else await running?.stop();
  }

  get #openCalls(): number {
    return this.traffic.reduce((sum, { open }) => sum + open, 0);
  }

  /** `calls.serve` counts even without grants, so that the only instance of a site can restart without losing the path. */
  get #isNeeded(): boolean {
    const { ports, grants } = this.#settings;
    const lists = [ports?.ports, grants?.grants, grants?.policy.serve];
    return this.#options.mayRelay || lists.some((list) => list !== undefined && list.length > 0);
  }

  async #configure(changed: GatewaySettings): Promise<void> {
    this.#settings = { ...this.#settings, ...changed };
    if (this.#process !== undefined) await this.#send(changed);
    else if (this.#isNeeded && !this.#isStopped) await this.#start();
  }

  /** The calls of a gateway that the last daemon has left behind are only controlled through a new one. */
  async #succeedLast(): Promise<void> {
    const isLeft = await isOffered(this.#options.handoverPath);
    if (isLeft && this.#process === undefined && !this.#isStopped) await this.#start();
  }

  #start(): Promise<void> {
    const { pool, maxConnections, handoverPath, clock, logger } = this.#options;
    const hasSystemProxy = systemProxyResolver() !== undefined;
    this.#process = new GatewayProcess({
      gateway: { site: pool.site, maxConnections, handoverPath, hasSystemProxy },
      daemon: this.#api(),
      onEnded: () => {
        // Otherwise, a site that asks now would wait for the connection until its timeout.
        if (this.#mesh !== undefined) this.#mesh.hops.dial = undefined;
        this.#take({ ports: [], paths: [], traffic: [] });
      },
      onRestarted: () => {
        void this.#send(this.#settings);
        this.#offerToMesh();
      },
      logger,
    });
    this.#check = every(clock, checkMs, () => void this.#stopIfUnused());
    this.#offerToMesh();
    return this.#send(this.#settings);
  }

  async #stopIfUnused(): Promise<void> {
    await this.#process?.ask((gateway) => gateway.configure({}));
    if (this.#isNeeded || this.#openCalls > 0) return;
    this.#take({ traffic: [] });
    await this.#forget()?.stop();
  }

  #forget(): GatewayProcess | undefined {
    const running = this.#process;
    this.#process = undefined;
    this.#check?.cancel();
    this.#offerToMesh();
    return running;
  }

  #offerToMesh(): void {
    const [mesh, running] = [this.#mesh, this.#process];
    if (mesh === undefined) return;
    mesh.transport.handOff(running && { protocol: callsProtocol, take: running.handOver });
    mesh.hops.dial =
      running && ((hop, self) => void running.ask((gateway) => gateway.dial(hop, self)));
  }

  /** Sends these settings together with the present members and routes. */
  async #send(tables: GatewaySettings): Promise<void> {
    if (this.#process === undefined) return;
    const { pool, mayRelay } = this.#options;
    const sites = new Set(this.#settings.ports?.ports.flatMap(({ to }) => to?.site ?? []));
    const settings: GatewaySettings = {
      ...tables,
      pool: { roots: pool.expulsion === undefined ? pool.roster.rootIds : [], mayRelay },
      routes: Array.from(sites, (site) => [site, this.#mesh?.hops.versionOf(site) ?? '']),
    };
    await this.#process.ask((gateway) => gateway.configure(settings));
  }

  #api(): DaemonApi {
    const mesh = (): Promise<Mesh> =>
      this.#mesh
        ? Promise.resolve(this.#mesh)
        : Promise.reject(new Error('this syncer is starting'));
    return {
      tls: async () => (await mesh()).transport.trust.uncheckedTls(),
      identify: async (pem) =>
        (await mesh()).transport.trust.identify({
          getPeerX509Certificate: () => new X509Certificate(pem),
        }),
      hopsTo: async (site) => (await mesh()).hops.to(site),
      askToDial: async (member) => (await mesh()).hops.askToDial(member),
      systemProxy: async (url) => (await systemProxyResolver()?.(url)) ?? [],
      report: (report) => this.#take(report),
    };
  }

  #take({ ports, paths, traffic, log = [] }: GatewayReport): void {
    const { logger } = this.#options;
    for (const { site: peer, called, result, count } of log) {
      const level = result === 'connected' ? 'info' : 'warn';
      logger[level]({ peer, called, result, count }, `call from ${peer}: ${result}`);
    }
    for (const [peer, path] of paths ?? []) {
      if (path.state !== this.pathTo(peer).state)
        logger.info({ peer, ...path }, `path of calls to ${peer}: ${path.state}`);
    }
    const before = [this.#ports, this.#paths];
    if (ports) this.#ports = new Map(ports);
    if (paths) this.#paths = new Map(paths);
    if (!isDeepStrictEqual(before, [this.#ports, this.#paths])) this.#changes.emit();
    if (traffic) this.traffic = traffic;
  }
}
