// Registries as companies run them: several servers if the kind has a cluster, with logins, and with default settings
// if possible. Applications know the addresses of all servers; consumers ask each of them.

import { randomUUID } from 'node:crypto';
import { setTimeout as wait } from 'node:timers/promises';
import { readConsul } from '../../support/checker/read-consul.ts';
import { readEureka } from '../../support/checker/read-eureka.ts';
import { readRegistry, type RegistryContent } from '../../support/checker/read-registry.ts';
import { freePort } from '../../support/free-port.ts';
import { layLoginLine, type LoginLine } from '../../support/login-line.ts';
import { poll } from '../../support/poll.ts';
import { startRegistry } from '../../support/registry.ts';
import { serviceCenterBinary, startServiceCenter } from '../../support/servicecenter.ts';
import { startConsulCluster } from '../consul/consul-server.ts';
import { eurekaLogin, startEurekaWithLogin } from '../eureka/with-login/server.ts';
import { consulApplications } from '../kinds/consul-site.ts';
import { eurekaApplications } from '../kinds/eureka-site.ts';
import type { Applications, Kind } from '../kinds/kind-of-site.ts';
import { nacosApplications } from '../kinds/nacos-site.ts';
import { serviceCenterApplications } from '../kinds/servicecenter-site.ts';
import { zookeeperApplications } from '../kinds/zookeeper-site.ts';
import { startNacosCluster } from '../nacos/nacos-server.ts';
import { startZooKeeper } from '../zookeeper/zookeeper-server.ts';

export interface SoakSite {
  readonly kind: Kind | 'kubernetes';
  /** The settings of its syncer. */
  readonly addresses: readonly string[];
  readonly flags: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly applications: Applications;
  readonly servers: readonly SoakServer[];
  close(): Promise<void>;
}

interface SoakServer {
  /** Returns what it shows to consumers. */
  readonly read: () => Promise<RegistryContent>;
  readonly restart: () => Promise<void>;
  /** Resolves when it runs again. */
  readonly freeze: (forMs: number) => Promise<void>;
  /** Restarts it with a newer version. Only if there are two versions. */
  readonly upgrade?: () => Promise<void>;
}

const limitMs = 120_000;
const password = 'Complicated_password1';

const post = async (url: string, init: RequestInit = {}): Promise<any> => {
  const answer = await fetch(url, { method: 'POST', signal: AbortSignal.timeout(10_000), ...init });
  if (!answer.ok) throw new Error(`${url}: ${answer.status} ${await answer.text()}`);
  return answer.json();
};

const closeAll = async (lines: readonly LoginLine[]): Promise<void> => {
  await Promise.all(lines.map((line) => line.close()));
};

/** Returns the function that freezes a server for a time. */
export function pausing(server: { freeze(): void; thaw(): void }): SoakServer['freeze'] {
  return async (forMs) => {
    server.freeze();
    await wait(forMs);
    server.thaw();
  };
}

export const restarting =
  (server: { stop(): Promise<void>; start(): Promise<void> }) => async (): Promise<void> => {
    await server.stop();
    await server.start();
  };

/** Returns the headers that a server of `nacosPair` requires. */
export async function logInAtNacos(base: string): Promise<Record<string, string>> {
  const body = new URLSearchParams({ username: 'nacos', password });
  const { accessToken } = await poll(
    () => post(`${base}/v3/auth/user/login`, { body }).catch(() => undefined),
    limitMs,
  );
  return { accessToken };
}

/** Two servers with logins. */
export async function nacosPair(
  renewMs?: number,
  properties: readonly string[] = [],
): Promise<SoakSite> {
  const servers = await startNacosCluster(2, { auth: true, asShipped: true, properties });
  const base = servers[0]?.url ?? '';
  await poll(
    () =>
      post(`${base}/v3/auth/user/admin`, { body: new URLSearchParams({ password }) }).catch(
        () => undefined,
      ),
    limitMs,
  );
  const login = () => logInAtNacos(base);
  const origins = servers.map(({ url }) => new URL(url).origin);
  const lines = await Promise.all([
    layLoginLine(origins, login),
    ...origins.map((origin) => layLoginLine([origin], login)),
  ]);
  const [all, ...each] = lines.map(({ url }) => nacosApplications(`${url}/nacos`, true, renewMs));
  for (const { natives } of each) natives.stop();
  return {
    kind: 'nacos',
    addresses: servers.map(({ url }) => url),
    flags: ['--sc-plugin', 'nacos'],
    env: {
      SYNCER_REGISTRY_CREDENTIALS_ACCOUNT: 'nacos',
      SYNCER_REGISTRY_CREDENTIALS_PASSWORD: password,
    },
    applications: all!,
    servers: servers.map((server, at) => ({
      read: each[at]!.read,
      restart: () => server.restart(),
      freeze: pausing(server),
    })),
    async close() {
      all!.natives.stop();
      await closeAll(lines);
      await Promise.all(servers.map((server) => server.close()));
    },
  };
}

/** Two servers with logins that copy from each other. */
export async function eurekaPair(): Promise<SoakSite> {
  const [one, other] = [await freePort(), await freePort()];
  const servers = await Promise.all([
    startEurekaWithLogin(one, other),
    startEurekaWithLogin(other, one),
  ]);
  const { account, password } = eurekaLogin;
  const login = () => Promise.resolve({ authorization: `Basic ${btoa(`${account}:${password}`)}` });
  const origins = servers.map(({ url }) => new URL(url).origin);
  const all = await layLoginLine(origins, login);
  const lines = await Promise.all(origins.map((origin) => layLoginLine([origin], login)));
  const applications = eurekaApplications(`${all.url}/eureka`, true);
  return {
    kind: 'eureka',
    addresses: servers.map(({ url }) => url),
    flags: ['--sc-plugin', 'eureka'],
    env: {
      SYNCER_REGISTRY_CREDENTIALS_ACCOUNT: account,
      SYNCER_REGISTRY_CREDENTIALS_PASSWORD: password,
    },
    applications,
    servers: servers.map((server, at) => ({
      read: () => readEureka(`${lines[at]!.url}/eureka`),
      restart: restarting(server),
      freeze: pausing(server),
      upgrade: server.upgrade,
    })),
    async close() {
      applications.natives.stop();
      await closeAll([all, ...lines]);
      await Promise.all(servers.map((server) => server.close()));
    },
  };
}

/** Three servers that keep their data, with access control. Applications use the agent of the first. */
export async function consulCluster(): Promise<SoakSite> {
  const managementToken = randomUUID();
  const servers = await startConsulCluster({ managementToken });
  const login = () => Promise.resolve({ 'x-consul-token': managementToken });
  const lines = await Promise.all(servers.map(({ url }) => layLoginLine([url], login)));
  const applications = await consulApplications(lines[0]!.url);
  return {
    kind: 'consul',
    addresses: servers.map(({ url }) => url),
    flags: ['--sc-plugin', 'consul'],
    env: { SYNCER_REGISTRY_CREDENTIALS_TOKEN: managementToken },
    applications,
    servers: servers.map((server, at) => ({
      read: () => readConsul(lines[at]!.url),
      restart: restarting(server),
      freeze: pausing(server),
    })),
    async close() {
      applications.natives.stop();
      await closeAll(lines);
      await Promise.all(servers.map((server) => server.close()));
    },
  };
}

/** One server that keeps its data and the sessions of its applications. */
export async function zookeeperServer(): Promise<SoakSite> {
  const server = await startZooKeeper();
  const applications = zookeeperApplications(server.address, true);
  return {
    kind: 'zookeeper',
    addresses: [`http://${server.address}`],
    flags: ['--sc-plugin', 'zookeeper'],
    env: {},
    applications,
    servers: [{ read: applications.read, restart: restarting(server), freeze: pausing(server) }],
    async close() {
      applications.natives.stop();
      await server.close();
    },
  };
}

/** Two real servers with logins and one etcd, or the lab if there is no real one. */
export async function serviceCenterPair(): Promise<SoakSite> {
  if ('missing' in serviceCenterBinary) return serviceCenterServer();
  const first = await startServiceCenter({ rootPassword: password, etcdBeside: true });
  const second = await startServiceCenter({ rootPassword: password, joins: first });
  const servers = [first, second];
  const addresses = servers.map(({ address }) => address);
  const login = async (): Promise<Record<string, string>> => {
    const body = JSON.stringify({ name: 'root', password });
    const { token } = await poll(
      () =>
        Promise.any(addresses.map((at) => post(`${at}/v4/token`, { body }))).catch(() => undefined),
      limitMs,
    );
    return { authorization: `Bearer ${token as string}` };
  };
  const all = await layLoginLine(addresses, login);
  const lines = await Promise.all(addresses.map((address) => layLoginLine([address], login)));
  const applications = serviceCenterApplications(all.url);
  return {
    kind: 'servicecenter',
    addresses,
    flags: [],
    env: {
      SYNCER_REGISTRY_CREDENTIALS_ACCOUNT: 'root',
      SYNCER_REGISTRY_CREDENTIALS_PASSWORD: password,
    },
    applications,
    servers: servers.map((server, at) => ({
      read: () => readRegistry(lines[at]!.url, { instancesAlone: true }),
      restart: restarting({ stop: () => server.end('kill'), start: () => server.begin() }),
      freeze: pausing(server),
    })),
    async close() {
      applications.natives.stop();
      await closeAll([all, ...lines]);
      await second.close();
      await first.close();
    },
  };
}

/** One real server, or the lab if there is no real one. */
export async function serviceCenterServer(): Promise<SoakSite> {
  const server = await startRegistry('missing' in serviceCenterBinary ? 'lab' : 'servicecenter');
  const applications = serviceCenterApplications(server.url);
  return {
    kind: 'servicecenter',
    addresses: [server.url],
    flags: [],
    env: {},
    applications,
    servers: [
      {
        read: () => readRegistry(server.url, { instancesAlone: true }),
        restart: () => server.restart({ emptyData: false, downMs: 1_000 }),
        freeze: (forMs) => server.freeze(forMs),
      },
    ],
    async close() {
      applications.natives.stop();
      await server.close();
    },
  };
}
