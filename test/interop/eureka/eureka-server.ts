// Runs a real Eureka server with `../servers/eureka.sh`.

import { freePort } from '../../support/free-port.ts';
import { commandOn, type Host } from '../../support/netns.ts';
import { serverProcess } from '../../support/server-process.ts';
import { serverCommand } from '../servers/servers.ts';

/** Settings for a server that shows changes at once and removes expired instances within a second. */
export const fastServer = [
  '--eureka.server.useReadOnlyResponseCache=false',
  // An answer that was built during a registration may lack it, and is cached for 180 s by default.
  '--eureka.server.responseCacheAutoExpirationInSeconds=2',
  '--eureka.server.enableSelfPreservation=false',
  '--eureka.server.evictionIntervalTimerInMs=1000',
] as const;

export interface EurekaServer {
  /** Base address of the API. */
  readonly url: string;
  readonly port: number;
  /** Restarts the server on the same port. It loses all data. */
  restart(): Promise<void>;
  stop(): Promise<void>;
  start(): Promise<void>;
  /** Pauses it: connections stay open, but nothing answers. Leases still expire. */
  freeze(): void;
  thaw(): void;
  close(): Promise<void>;
}

interface EurekaOptions {
  readonly host?: Host;
  readonly port?: number;
  readonly peers?: readonly string[];
  /** It waits for peers and refuses to list anything meanwhile, so its script never prints READY. */
  readonly refuses?: boolean;
}

/** Only reached if something never happens, even on a busy machine. */
const startLimitMs = 600_000;

/** Starts a server. The first start builds it, which takes about 10 s. */
export async function startEureka(
  properties: readonly string[] = fastServer,
  options: EurekaOptions = {},
): Promise<EurekaServer> {
  const port = options.port ?? (await freePort());
  const env = options.peers === undefined ? {} : { EUREKA_PEERS: options.peers.join(',') };
  const command = () => commandOn(options.host, serverCommand('eureka', port, ...properties));
  return runEureka(port, command, { ...options, env });
}

/** Runs the server that `command` returns, at each start. The server prints READY. */
export async function runEureka(
  port: number,
  command: () => readonly [string, ...string[]],
  {
    env = {},
    refuses = false,
  }: { readonly env?: NodeJS.ProcessEnv; readonly refuses?: boolean } = {},
): Promise<EurekaServer> {
  const url = `http://127.0.0.1:${port}/eureka`;
  const { start, ...server } = serverProcess('Eureka', startLimitMs);
  const isReady = async (): Promise<boolean> =>
    (await fetch(`${url}/apps`, { method: 'HEAD' })).status === 403;
  const begin = (givesWay: boolean): Promise<void> =>
    start({ command: command(), env, givesWay, ...(refuses ? { isReady } : {}) });

  await begin(false);
  return {
    ...server,
    url,
    port,
    start: () => begin(true),
    async restart() {
      await server.stop();
      await begin(true);
    },
  };
}
