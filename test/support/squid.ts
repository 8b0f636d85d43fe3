// Runs Debian's Squid like a company's proxy: it wants a login, and allows CONNECT to one port only.

import { hash } from 'node:crypto';
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from './free-port.ts';
import { missingCommand } from './missing.ts';
import { serverProcess } from './server-process.ts';

export interface SquidOptions {
  /** The address to listen on. */
  readonly host?: string;
  /** The only port that it opens tunnels to; 443 by default. */
  readonly allowedPort?: number;
  /** The only port that it forwards plain requests to; 80 by default. */
  readonly plainPort?: number;
  /** Addresses by name, for names that only the proxy knows. */
  readonly hosts?: Readonly<Record<string, string>>;
  /** Changes the command line, for example to run it on a host of `netns.ts`. */
  readonly wrap?: (command: readonly string[]) => readonly string[];
}

export interface Squid {
  /** `host:port`. */
  readonly address: string;
  /** The value for `HTTPS_PROXY`, with the login. */
  readonly url: string;
  /** The requests that have ended, such as `200 10.0.0.1:443`. An open tunnel is not among them. */
  requests(): readonly string[];
  stop(): Promise<void>;
}

const user = 'edge';
/** With characters that a URL must escape. */
const password = 'p@ss/w:rd#1';

/** Returns why Squid cannot run here, or `undefined`. */
export function squidUnavailable(): string | undefined {
  return missingCommand('squid', 'apt-get install squid');
}

/** Starts Squid, and waits until it listens. */
export async function startSquid(options: SquidOptions = {}): Promise<Squid> {
  const {
    host = '127.0.0.1',
    allowedPort = 443,
    plainPort = 80,
    hosts = {},
    wrap = (command) => command,
  } = options;
  const address = `${host}:${await freePort()}`;
  const folder = mkdtempSync(join(tmpdir(), 'syncer-squid-'));
  // Started by root, Squid changes to another user.
  chmodSync(folder, 0o755);
  const write = (name: string, lines: readonly string[], mode = 0o644): string => {
    const file = join(folder, name);
    writeFileSync(file, lines.map((line) => `${line}\n`).join(''));
    chmodSync(file, mode);
    return file;
  };
  const logins = write('logins', [`${user}:${hash('md5', password)}`]);
  const names = Object.entries(hosts).map(([name, at]) => `${at} ${name}`);
  const [accessLog, cacheLog] = [write('access.log', [], 0o666), write('cache.log', [], 0o666)];
  const config = write('squid.conf', [
    `http_port ${address}`,
    `auth_param basic program /usr/lib/squid/basic_ncsa_auth ${logins}`,
    'acl known proxy_auth REQUIRED',
    `acl allowed_port port ${allowedPort}`,
    `acl plain_port port ${plainPort}`,
    'http_access deny !known',
    'http_access allow !CONNECT plain_port',
    'http_access allow CONNECT allowed_port',
    'http_access deny all',
    `hosts_file ${write('hosts', names)}`,
    'dns_nameservers 127.0.0.1',
    'visible_hostname proxy.test',
    'logformat short %>Hs %ru',
    `access_log stdio:${accessLog} short`,
    `cache_log ${cacheLog}`,
    'cache deny all',
    'pid_filename none',
    'pinger_enable off',
    'max_filedescriptors 4096',
    'shutdown_lifetime 0 seconds',
  ]);
  // The name keeps the shared memory of several Squids apart. A graceful end removes that memory.
  const name = `syncer${hash('md5', folder).slice(0, 12)}`;
  const [program = '', ...words] = wrap(['squid', '-N', '-n', name, '-f', config]);
  const server = serverProcess('Squid', 60_000, 5_000);
  const stop = async (): Promise<void> => {
    await server.close();
    rmSync(folder, { recursive: true, force: true });
  };
  try {
    await server.start({
      command: [program, ...words],
      isReady: () => Promise.resolve(readFileSync(cacheLog, 'utf8').includes('Accepting HTTP')),
    });
  } catch (error) {
    await stop();
    throw error;
  }
  return {
    address,
    url: `http://${user}:${encodeURIComponent(password)}@${address}`,
    requests: () => readFileSync(accessLog, 'utf8').split('\n').filter(Boolean),
    stop,
  };
}
