// An API server with each kind of login, the gateways and proxies before it, and its two clients: kubectl and the driver.

import { execFile, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createPlainServer, type RequestListener } from 'node:http';
import { createServer as createSecureServer, request as forward } from 'node:https';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { onTestFinished } from 'vitest';
import { createDriver } from '../../../../daemon/registry/catalog/drivers.ts';
import {
  createClient,
  type Client,
} from '../../../../daemon/registry/drivers/kubernetes/client.ts';
import {
  defaultAddress,
  findContext,
} from '../../../../daemon/registry/drivers/kubernetes/find-context.ts';
import { createLogins } from '../../../../daemon/registry/drivers/kubernetes/login.ts';
import { systemClock } from '../../../../daemon/support/clock.ts';
import { silentLogger } from '../../../../daemon/support/logger.ts';
import { systemRandom } from '../../../../daemon/support/random.ts';
import { observe, type ObservedDriver } from '../../../contract/observed-driver.ts';
import { poll } from '../../../support/poll.ts';
import { startApiServer } from '../api-server.ts';
import { programPath } from '../programs.ts';
import { startIssuer } from './issuer.ts';

export type Cluster = Awaited<ReturnType<typeof startCluster>>;

const registry = { addresses: [defaultAddress], cluster: 'north', pollMinMs: 100 };

export async function startCluster() {
  const folder = mkdtempSync(join(tmpdir(), 'logins-'));
  const path = (name: string): string => join(folder, name);
  const read = (name: string): string => readFileSync(path(name), 'utf8');
  makeCertificates(folder);
  writeFileSync(path('chain.pem'), read('server.pem') + read('middle.pem'));
  const tls = { cert: read('chain.pem'), key: read('server.key') };
  const issuer = await startIssuer(tls);
  const server = await startApiServer({
    flags: [
      `--tls-cert-file=${path('chain.pem')}`,
      `--tls-private-key-file=${path('server.key')}`,
      `--tls-sni-cert-key=${path('short.pem')},${path('short.key')}:short.test`,
      `--client-ca-file=${path('root.pem')}`,
      `--oidc-issuer-url=${issuer.url}`,
      `--oidc-ca-file=${path('root.pem')}`,
      '--oidc-client-id=kubernetes',
    ],
  });
  await server.call('POST', '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', {
    metadata: { name: 'everybody' },
    roleRef: { kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ kind: 'Group', name: 'system:authenticated' }],
  });

  /** Like `kubectl proxy` without TLS, and like the gateway of Rancher with a password and a path. */
  const gateway =
    (accepted: string | undefined): RequestListener =>
    (request, response) => {
      const { authorization } = request.headers;
      const headers = {
        ...request.headers,
        host: 'kube.test',
        authorization: authorization === accepted ? 'Bearer syncer-admin' : (authorization ?? ''),
      };
      const target = { host: '127.0.0.1', port: server.port, ca: read('root.pem'), agent: false };
      const inner = forward(
        {
          ...target,
          method: request.method,
          path: request.url?.replace('/clusters/one', ''),
          headers,
        },
        (answer) => {
          response.writeHead(answer.statusCode ?? 502, answer.headers).flushHeaders();
          answer.pipe(response);
        },
      );
      request.pipe(inner.on('error', () => response.destroy()));
      response.on('close', () => inner.destroy());
    };
  const tunnel = (socket: Socket): void => {
    const inner = connect(server.port, '127.0.0.1');
    for (const each of [socket, inner]) each.on('error', () => undefined);
    socket
      .on('close', () => inner.destroy())
      .pipe(inner)
      .pipe(socket);
  };
  const socks = async (socket: Socket): Promise<void> => {
    await once(socket, 'data');
    socket.write(Buffer.from([5, 2]));
    const [login] = (await once(socket, 'data')) as [Buffer];
    socket.write(Buffer.from([1, login.includes('p@ss') ? 0 : 1]));
    await once(socket, 'data');
    socket.write(Buffer.from([5, 0, 0, 1, 0, 0, 0, 0, 0, 0]));
    tunnel(socket);
  };
  const others: Server[] = [];
  const listen = async (other: Server): Promise<number> => {
    others.push(other);
    await once(other.listen(0, '127.0.0.1'), 'listening');
    return (other.address() as AddressInfo).port;
  };
  const ports = {
    api: server.port,
    plain: await listen(createPlainServer(gateway(undefined))),
    gateway: await listen(createSecureServer(tls, gateway(`Basic ${btoa('admin:pass:word')}`))),
    socks: await listen(createServer((socket) => void socks(socket).catch(() => socket.destroy()))),
  };

  const kubectl = await programPath('kubectl');
  return {
    ports,
    issuer,
    tls,
    path,
    read,
    call: (method: string, at: string, body?: object) => server.call(method, at, body),
    /** Returns who kubectl is with the files of `KUBECONFIG`. Rejects if it is refused. */
    async kubectlUser(): Promise<unknown> {
      const env = { PATH: process.env.PATH, HOME: folder, KUBECONFIG: process.env.KUBECONFIG };
      const running = promisify(execFile)(kubectl, ['auth', 'whoami', '-o', 'json'], { env });
      running.child.stdin?.end();
      return userIn(JSON.parse((await running).stdout));
    },
    /** The server finds the provider's keys some time after its start. */
    async untilIssuerKnown(): Promise<void> {
      const review = { spec: { token: issuer.idToken(3_600) } };
      await poll(async () => {
        const answer = await server.call(
          'POST',
          '/apis/authentication.k8s.io/v1/tokenreviews',
          review,
        );
        return (answer as { status: { authenticated?: true } }).status.authenticated;
      }, 60_000);
    },
    async close(): Promise<void> {
      for (const other of others) other.close();
      issuer.close();
      await server.close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

/** Returns the driver's client for the files of `KUBECONFIG`, for one test. */
export function driverClient(): Client {
  const context = findContext(undefined, undefined, registry);
  const client = createClient(context, createLogins(context, Date.now), 30_000);
  onTestFinished(() => client.close());
  return client;
}

/** Returns who the client is. Rejects if it is refused. */
export async function userOf(client: Client): Promise<unknown> {
  const answer = await client.call('POST', '/apis/authentication.k8s.io/v1/selfsubjectreviews', {});
  if (!answer.ok) throw new Error(JSON.stringify(answer.error));
  return userIn(answer.value);
}

/** Starts the whole driver with the files of `KUBECONFIG`, for one test. */
export function startDriver(): ObservedDriver {
  const environment = { clock: systemClock, random: systemRandom, logger: silentLogger };
  const given = { registry, options: { everyMs: 200 } };
  const observed = observe(createDriver('kubernetes', given, environment), { known: 0 });
  onTestFinished(() => observed.stop());
  return observed;
}

function userIn(review: unknown): unknown {
  return (review as { status: { userInfo: unknown } }).status.userInfo;
}

/** Writes `<name>.pem` and `<name>.key`. The shared test authority has neither intermediates nor short keys. */
function makeCertificates(cwd: string): void {
  const make = (
    name: string,
    signer: string | undefined,
    extension: string,
    bits?: number,
  ): void => {
    const key = bits === undefined ? 'ec -pkeyopt ec_paramgen_curve:prime256v1' : `rsa:${bits}`;
    const by = signer === undefined ? '' : ` -CA ${signer}.pem -CAkey ${signer}.key`;
    const words = `req -x509 -config /dev/null -nodes -days 2 -subj /CN=${name} -newkey ${key} -keyout ${name}.key -out ${name}.pem -addext ${extension}${by}`;
    execFileSync('openssl', words.split(' '), { cwd, stdio: 'pipe' });
  };
  const [authority, client] = ['basicConstraints=critical,CA:true', 'extendedKeyUsage=clientAuth'];
  make('root', undefined, authority);
  make('stranger', undefined, authority);
  make('middle', 'root', authority);
  make('server', 'middle', 'subjectAltName=IP:127.0.0.1,IP:::1,DNS:kube.test');
  make('short', undefined, 'subjectAltName=DNS:short.test', 1_024);
  make('client', 'root', client);
  make('short-client', 'root', client, 1_024);
}
