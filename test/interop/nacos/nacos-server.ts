// Runs a real Nacos server with `../servers/nacos.sh`.

import { freePortWith } from '../../support/free-port.ts';
import { commandOn, type Host } from '../../support/netns.ts';
import { EndedEarly, serverProcess } from '../../support/server-process.ts';
import { serverCommand } from '../servers/servers.ts';

/** Makes lists show writes after 20 ms. The default is 500 ms. On a busy machine, they then miss some (nacos.md). */
export const fastLists = ['--nacos.naming.push.pushTaskDelay=20'] as const;

export interface NacosServer {
  /** Base address of the API. */
  readonly url: string;
  readonly port: number;
  /** Restarts the server on the same port. It loses all ephemeral instances. */
  restart(): Promise<void>;
  /** Pauses it: connections stay open, but nothing answers. */
  freeze(): void;
  thaw(): void;
  close(): Promise<void>;
}

/** The server may wait a minute for its embedded database. The default of 3 s is too short on a busy machine. */
const patientDatabase = '--db.pool.config.connectionTimeout=60000';
/**
 * How often a start is tried. On a busy machine, it sometimes fails with `Login timeout exceeded` from the embedded
 * database, or because another process has taken one of its four ports.
 */
const starts = 4;
/** The limit for all attempts together, for hooks. */
export const startLimitMs = 600_000;
/** On SIGTERM, the script removes the folder of the server. */
const cleanUpMs = 15_000;

export interface NacosServerOptions {
  readonly properties?: readonly string[];
  /** Requires a login. */
  readonly auth?: boolean;
  /** The defaults of the distribution: operators need a login, and the 2.x API is only for applications. */
  readonly asShipped?: boolean;
  /** Replaces `/nacos`. */
  readonly contextPath?: string;
  /** The ports of all servers in its cluster, starting with its own. */
  readonly cluster?: readonly number[];
  readonly host?: Host;
}

/** Starts a cluster of `count` servers. */
export async function startNacosCluster(
  count: number,
  options: NacosServerOptions = {},
): Promise<readonly NacosServer[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    const port = await freePorts();
    if (ports.every((other) => Math.abs(other - port) > 2)) ports.push(port);
  }
  const started = ports.map((port) =>
    startNacos({ ...options, cluster: [port, ...ports.filter((other) => other !== port)] }),
  );
  return Promise.all(started);
}

/** Starts a server. The first start builds it with packages from Maven Central, which takes half a minute. */
export async function startNacos(options: NacosServerOptions = {}): Promise<NacosServer> {
  const { cluster, contextPath = '/nacos' } = options;
  let port = cluster?.[0] ?? (await freePorts());
  const { start: startOnce, stop, ...server } = serverProcess('Nacos', startLimitMs, cleanUpMs);
  const url = (): string => `http://127.0.0.1:${port}${contextPath}`;
  const path = `--nacos.server.contextPath=${contextPath || '/'}`;
  const properties = [patientDatabase, path, ...(options.properties ?? [])];
  const members = cluster?.map((each) => `127.0.0.1:${each}`).sort();
  const env = {
    ...(options.auth === true ? { NACOS_AUTH: 'true' } : {}),
    ...(options.asShipped === true ? { NACOS_AS_SHIPPED: 'true' } : {}),
    ...(members === undefined ? {} : { NACOS_CLUSTER: members.join(',') }),
  };

  const start = async (again: boolean, left = starts): Promise<void> => {
    try {
      await startOnce({
        command: commandOn(options.host, serverCommand('nacos', port, ...properties)),
        env,
        givesWay: again,
        // The script only asks below the usual path.
        ...(contextPath === '/nacos' ? {} : { isReady: () => isReady(url()) }),
      });
    } catch (error) {
      if (!(error instanceof EndedEarly) || left === 1) throw error;
      if (!again && cluster === undefined) port = await freePorts();
      await start(again, left - 1);
    }
  };

  await start(false);
  return {
    ...server,
    url: url(),
    port,
    async restart() {
      await stop();
      await start(true);
    },
  };
}

/** Returns a port for which the ports for gRPC and Raft are free, too. The server derives them from it. */
function freePorts(): Promise<number> {
  // It listens on all addresses.
  return freePortWith([-1_000, 1_000, 1_001], '0.0.0.0');
}

async function isReady(url: string): Promise<boolean> {
  const answer = await fetch(`${url}/v3/admin/core/state/readiness`).catch(() => undefined);
  return (await answer?.text())?.includes('"code":0') === true;
}
