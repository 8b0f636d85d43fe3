// The driver's session with the ensemble. It connects at the first call, because creating a driver must send nothing.

import { askZooKeeper } from '../../../../proto/probes/zookeeper-probe.ts';
import { classifyError } from '../../http/call-failure.ts';
import type { RegistryError } from '../../result.ts';
import { faultOf } from '../../servers/fault.ts';
import type { HealthCheck } from '../../servers/health-checks.ts';
import { ServerSet } from '../../servers/server-set.ts';
import { ZooKeeperClient, type ClientOptions } from './client/client.ts';
import { parseConnectString, serverText } from './client/connect-string.ts';
import { errors, ZooKeeperError } from './client/protocol.ts';
import type { ZooKeeperSettings } from './options.ts';

export type Calls = Pick<
  ZooKeeperClient,
  'children' | 'get' | 'exists' | 'sync' | 'watchTree' | 'write' | 'acl'
>;

export interface SessionState {
  /** The server in use, in the format of the configuration. */
  readonly address: string;
  readonly version: string;
  readonly seen?: Pick<ZooKeeperClient, 'session' | 'lastChange'> | undefined;
  /** Why the last connection has ended or failed, until there is a new one. */
  readonly error: Error | undefined;
}

type SessionEvents = Required<Pick<ClientOptions, 'onEvent' | 'onConnected' | 'onDisconnected'>>;

/** Long enough for the checks to keep the session alive without pings. */
const checkerSessionMs = 60_000;

export class Session implements Calls, SessionState {
  version = 'unknown';
  error: Error | undefined;
  readonly #settings: ZooKeeperSettings;
  readonly #events: SessionEvents;
  /** By their positions in the connect string. */
  readonly servers: ServerSet<number>;
  readonly #urls: readonly string[];
  #client: ZooKeeperClient | undefined;
  /** The server of the client's last connection. */
  #dialled = 0;
  /** A session for the health checks of each server. It stays open, because a new one is a write of the whole ensemble. */
  readonly #checkers = new Map<number, ZooKeeperClient>();

  constructor(settings: ZooKeeperSettings, events: SessionEvents) {
    const { servers, chroot } = parseConnectString(settings.servers);
    const scheme = settings.secure === undefined ? 'http' : 'https';
    this.#settings = settings;
    this.#events = events;
    this.#urls = servers.map((server) => `${scheme}://${serverText(server)}${chroot}`);
    this.servers = new ServerSet<number>({
      addresses: [0, ...[...servers.keys()].slice(1)],
      nameOf: (server) => this.#urls[server] ?? '',
      left: () => this.#client?.reconnect('another server is in use'),
      repointed: (server, detail) => {
        this.#checkers.get(server)?.reconnect(detail);
        if (server === this.#dialled) this.#client?.reconnect(detail);
      },
    });
  }

  get address(): string {
    const urls = this.#client === undefined ? this.#settings.addresses : this.#urls;
    return urls[this.servers.current] ?? '';
  }

  get seen(): SessionState['seen'] {
    return this.#client;
  }

  readonly children: Calls['children'] = (path, watch) => this.#open().children(path, watch);
  readonly get: Calls['get'] = (path, watch) => this.#open().get(path, watch);
  readonly exists: Calls['exists'] = (path, watch) => this.#open().exists(path, watch);
  readonly sync: Calls['sync'] = () => this.#open().sync();
  readonly watchTree: Calls['watchTree'] = (path) => this.#open().watchTree(path);
  readonly write: Calls['write'] = async (...writes) => {
    const server = this.servers.current;
    const ended = this.servers.beginWrite(server);
    try {
      const written = await this.#open().write(...writes);
      this.servers.wrote(server, undefined);
      return written;
    } catch (error) {
      if (isOfServer(error)) this.servers.wrote(server, faultOf(registryErrorOf(error)));
      throw error;
    } finally {
      ended();
    }
  };
  readonly acl: Calls['acl'] = (path) => this.#open().acl(path);

  /** A `sync` goes through the leader. */
  readonly checkHealth: HealthCheck<number> = async (server) => {
    const checker =
      this.#checkers.get(server) ??
      new ZooKeeperClient({
        ...this.#clientOptions(() => server),
        sessionTimeoutMs: checkerSessionMs,
      });
    this.#checkers.set(server, checker);
    try {
      await checker.sync();
      // The upper half is the epoch, which is small enough for a number to stay exact.
      return { ok: true, value: { revision: Number(checker.lastChange) } };
    } catch (error) {
      return { ok: false, error: registryErrorOf((error as Error).cause ?? error) };
    }
  };

  /** Also rejects the calls in flight. */
  async close(): Promise<void> {
    this.error = new Error('the driver stops');
    this.servers.stop();
    await Promise.all(
      [this.#client, ...this.#checkers.values()].map(async (each) => each?.close()),
    );
  }

  #clientOptions(serverOf: () => number): ClientOptions {
    const { servers, secure, credentials, authScheme, requestTimeoutMs } = this.#settings;
    return {
      servers,
      choose: () => {
        const index = serverOf();
        return { index, lookup: this.servers.lookupOf(index) };
      },
      tls: secure,
      auth:
        credentials === undefined || authScheme === 'sasl'
          ? []
          : [{ scheme: 'digest', id: `${credentials.name}:${credentials.password}` }],
      sasl: credentials && { ...credentials, always: authScheme !== 'auto' },
      answerTimeoutMs: requestTimeoutMs,
    };
  }

  #open(): ZooKeeperClient {
    const events = this.#events;
    return (this.#client ??= new ZooKeeperClient({
      ...this.#clientOptions(() => (this.#dialled = this.servers.current)),
      onEvent: events.onEvent,
      onConnected: (connection) => {
        this.error = undefined;
        events.onConnected(connection);
        void askZooKeeper(this.address).then((version) => {
          this.version = version === undefined || version === '' ? 'unknown' : version;
        });
      },
      onDisconnected: (error) => {
        this.error = error;
        const fault = faultOf(registryErrorOf(error));
        this.servers.failed(this.#dialled, fault);
        this.servers.move(this.#dialled, this.servers.others()[0] ?? this.#dialled, fault);
        events.onDisconnected(error);
      },
    }));
  }
}

function registryErrorOf(error: unknown): RegistryError {
  return { kind: 'failed', failure: classifyError(error) };
}

/** The codes from -100 down are about the request, except for that of a server without a quorum. */
function isOfServer(error: unknown): boolean {
  return error instanceof ZooKeeperError && (error.code > -100 || error.code === errors.readOnly);
}
