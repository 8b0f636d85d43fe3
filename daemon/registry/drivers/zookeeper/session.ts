// The driver's session with the ensemble. It connects at the first call, because creating a driver must send nothing.

import { askZooKeeper } from '../../../../proto/probes/zookeeper-probe.ts';
import { ZooKeeperClient, type ClientOptions } from './client/client.ts';
import type { ZooKeeperSettings } from './options.ts';

export type Calls = Pick<
  ZooKeeperClient,
  'children' | 'get' | 'exists' | 'sync' | 'watchTree' | 'write' | 'acl'
>;

export interface SessionState {
  /** The server in use, in the format of the configuration. */
  readonly address: string;
  readonly version: string;
  /** Why the last connection has ended or failed, until there is a new one. */
  readonly error: Error | undefined;
}

type SessionEvents = Required<Pick<ClientOptions, 'onEvent' | 'onConnected' | 'onDisconnected'>>;

export class Session implements Calls, SessionState {
  version = 'unknown';
  error: Error | undefined;
  readonly #settings: ZooKeeperSettings;
  readonly #events: SessionEvents;
  #client: ZooKeeperClient | undefined;

  constructor(settings: ZooKeeperSettings, events: SessionEvents) {
    this.#settings = settings;
    this.#events = events;
  }

  get address(): string {
    const { addresses, secure } = this.#settings;
    if (this.#client === undefined) return addresses[0] ?? '';
    return `${secure === undefined ? 'http' : 'https'}://${this.#client.address}`;
  }

  readonly children: Calls['children'] = (path, watch) => this.#open().children(path, watch);
  readonly get: Calls['get'] = (path, watch) => this.#open().get(path, watch);
  readonly exists: Calls['exists'] = (path, watch) => this.#open().exists(path, watch);
  readonly sync: Calls['sync'] = () => this.#open().sync();
  readonly watchTree: Calls['watchTree'] = (path) => this.#open().watchTree(path);
  readonly write: Calls['write'] = (...writes) => this.#open().write(...writes);
  readonly acl: Calls['acl'] = (path) => this.#open().acl(path);

  /** Also rejects the calls in flight. */
  async close(): Promise<void> {
    this.error = new Error('the driver stops');
    await this.#client?.close();
  }

  #open(): ZooKeeperClient {
    const { servers, secure, credentials, authScheme, requestTimeoutMs } = this.#settings;
    const events = this.#events;
    return (this.#client ??= new ZooKeeperClient({
      servers,
      tls: secure,
      auth:
        credentials === undefined || authScheme === 'sasl'
          ? []
          : [{ scheme: 'digest', id: `${credentials.name}:${credentials.password}` }],
      sasl: credentials && { ...credentials, always: authScheme !== 'auto' },
      answerTimeoutMs: requestTimeoutMs,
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
        events.onDisconnected(error);
      },
    }));
  }
}
