// Runs a real ServiceCenter for tests, 1.x or 2.x. SERVICECENTER_BIN names its release binary. Each server has its
// own directory, a configuration that is written here (servicecenter.md §1), and free loopback ports.

import { spawn, type ChildProcess } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { openSync, closeSync, readFileSync, writeFileSync } from 'node:fs';
import { copyFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Agent, request } from 'undici';
import { stringify } from 'yaml';
import type { EtcdMember } from '../../daemon/ha/etcd-member/member.ts';
import type { CertificateFiles } from './certificates.ts';
import { freePort } from './free-port.ts';
import { startLoneEtcd } from './lone-etcd.ts';
import { missingProgram, pathFrom } from './missing.ts';
import { startMongoDb, type MongoDb } from './mongodb.ts';

/** The binary, or why there is none, for the names of skipped tests. */
export const serviceCenterBinary:
  | { readonly path: string; readonly is2x: boolean }
  | { readonly missing: string } = binaryFromEnvironment();

/** The binary of 2.2.0, for tests that need this version whatever SERVICECENTER_BIN is. */
export const serviceCenter2Binary = pathFrom('SERVICECENTER_2_BIN');
export const serviceCenter2Missing =
  serviceCenter2Binary === undefined
    ? missingProgram('servicecenter-2', 'set SERVICECENTER_2_BIN to a binary of 2.2.0')
    : undefined;

/** Everything that a test can change about the server. */
export interface ServiceCenterSettings {
  /** Another binary than that of SERVICECENTER_BIN. */
  readonly binary?: string | undefined;
  /** The address to listen on, for hosts of `netns.ts`. The default is loopback. */
  readonly host?: string;
  /** Further files in `conf`, by name. */
  readonly files?: Readonly<Record<string, string>>;
  /** Additional or different keys of `conf/app.conf` (`enable_cache: 0`). 2.x knows some of them. */
  readonly conf?: Readonly<Record<string, string | number>>;
  /** Accepts only TLS connections with a client certificate from the same authority. */
  readonly tls?: { readonly server: CertificateFiles; readonly client: CertificateFiles };
  /** Requires a login as `root`. */
  readonly rootPassword?: string;
  /** `registry.instance` of a 2.x (`ttl`, `properties`). */
  readonly instance?: object;
  /** Stores its data in a separate etcd, as 2.x always does here. */
  readonly etcdBeside?: boolean;
  /** A 2.x stores its data in a MongoDB. With `fastRegistration`, it answers registrations before it stores them. */
  readonly mongodb?: { readonly fastRegistration: boolean };
  /** A server with `etcdBeside`. This one joins its cluster: it has the same etcd, and accepts the same tokens. */
  readonly joins?: RealServiceCenter;
  /** With `joins`: another way to that etcd, such as a proxy. */
  readonly etcdUrl?: string;
  /** Environment of the process (`QUOTA_SERVICE`, `SCHEMA_EDITABLE`). */
  readonly env?: Readonly<Record<string, string>>;
}

/** A server that keeps its address when it restarts. */
export interface RealServiceCenter {
  /** `http://127.0.0.1:PORT`, `https` with TLS. */
  readonly address: string;
  readonly pid: number | undefined;
  /** The directory with its configuration and data. */
  readonly home: string;
  /** Its separate etcd; `undefined` if it has an embedded one. */
  readonly etcd: EtcdMember | undefined;
  /** Ends the process: `kill` with SIGKILL, `stop` with SIGTERM, and with SIGKILL after 10 s. */
  end(way: 'kill' | 'stop'): Promise<void>;
  /** Starts it again after `end`. With `emptyData`, it starts without its data. */
  begin(options?: { readonly emptyData: boolean }): Promise<void>;
  /** Creates new keys, so that old tokens are invalid after the next `begin`. */
  renewTokenKeys(): void;
  /** Pauses it (SIGSTOP): connections stay open, but nothing answers. */
  freeze(): void;
  thaw(): void;
  /** Ends the process and removes its directory. */
  close(): Promise<void>;
}

/** How long a server may take to start on a busy machine. */
const startLimitMs = 60_000;

/** Starts a server and waits until it answers. Throws with the end of its log if it does not. */
export async function startServiceCenter(
  settings: ServiceCenterSettings = {},
): Promise<RealServiceCenter> {
  const program = settings.binary === undefined ? serviceCenterBinary : binaryAt(settings.binary);
  if ('missing' in program) throw new Error(program.missing);
  const { path: binary, is2x } = program;
  const home = await mkdtemp(join(tmpdir(), 'servicecenter-'));
  const [httpPort, peerPort] = [await freePort(), await freePort()];
  await mkdir(join(home, 'conf'));
  // 2.2.0 does not start without this file.
  const required: Record<string, string> = is2x
    ? { 'syncer.yaml': stringify({ sync: { enableOnStart: false } }) }
    : {};
  for (const [name, text] of Object.entries({ ...required, ...settings.files })) {
    await writeFile(join(home, 'conf', name), text);
  }
  const { tls } = settings;
  const tlsConf = tls === undefined ? {} : { ssl_mode: 1, ssl_verify_client: 1 };
  const withLogin = settings.rootPassword !== undefined;
  const { joins, host = '127.0.0.1' } = settings;
  const loginConf = withLogin
    ? {
        rbac_enabled: 'true',
        rbac_rsa_public_key_file: './public.key',
        rbac_rsa_private_key_file: './private.key',
      }
    : {};
  const keys = confKeys(httpPort, peerPort, {
    httpaddr: host,
    ...tlsConf,
    ...loginConf,
    ...settings.conf,
  });
  if (tls !== undefined) await putCertificates(join(home, 'ssl'), tls.server);
  const address = `${tls === undefined ? 'http' : 'https'}://${host}:${httpPort}`;
  const logPath = join(home, 'stdout.log');
  let child: ChildProcess | undefined;

  let etcd: EtcdMember | undefined;
  let mongodb: MongoDb | undefined;
  const renewTokenKeys = (): void => {
    const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 4096 });
    writeFileSync(join(home, 'private.key'), privateKey.export({ type: 'pkcs1', format: 'pem' }));
    writeFileSync(join(home, 'public.key'), publicKey.export({ type: 'spki', format: 'pem' }));
  };
  if (withLogin && joins === undefined) renewTokenKeys();
  if (withLogin && joins !== undefined) {
    for (const key of ['private.key', 'public.key']) {
      await copyFile(join(joins.home, key), join(home, key));
    }
  }

  const begin = async (options = { emptyData: false }): Promise<void> => {
    if (options.emptyData) {
      await etcd?.stop();
      await mongodb?.stop();
      etcd = mongodb = undefined;
      await rm(join(home, 'data'), { recursive: true, force: true });
    }
    if (settings.mongodb !== undefined) mongodb ??= await startMongoDb(join(home, 'data'));
    else if ((is2x || settings.etcdBeside === true) && joins === undefined) {
      etcd ??= await startLoneEtcd(join(home, 'data'));
    }
    const etcdUrl = settings.etcdUrl ?? (joins?.etcd ?? etcd)?.clientUrl;
    const databaseUrl = mongodb?.url ?? etcdUrl;
    if (is2x && databaseUrl !== undefined) {
      await writeFile(join(home, 'conf', 'app.yaml'), confOf2x(keys, databaseUrl, settings));
    } else {
      const beside =
        etcdUrl === undefined
          ? {}
          : { registry_plugin: 'etcd', manager_cluster: `"${new URL(etcdUrl).host}"` };
      await writeFile(join(home, 'conf', 'app.conf'), confOf1x({ ...keys, ...beside }));
    }
    const log = openSync(logPath, 'a');
    const started = spawn(binary, [], {
      cwd: home,
      env: {
        PATH: process.env.PATH,
        APP_ROOT: home,
        // 2.x would look for chassis.yaml beside its binary.
        ...(settings.files?.['chassis.yaml'] === undefined ? {} : { CHASSIS_HOME: home }),
        SSL_ROOT: join(home, 'ssl'),
        ...(withLogin ? { SC_INIT_ROOT_PASSWORD: settings.rootPassword } : {}),
        ...settings.env,
      },
      stdio: ['ignore', log, log],
    });
    closeSync(log);
    child = started;
    await untilAnswering(address, tls?.client, started, logPath);
  };

  const end = async (way: 'kill' | 'stop'): Promise<void> => {
    const ending = child;
    child = undefined;
    if (ending?.exitCode !== null || ending.signalCode !== null) return;
    const ended = new Promise<void>((resolve) => ending.once('exit', () => resolve()));
    ending.kill('SIGCONT');
    ending.kill(way === 'kill' ? 'SIGKILL' : 'SIGTERM');
    const last = setTimeout(() => ending.kill('SIGKILL'), 10_000);
    await ended;
    clearTimeout(last);
  };

  const center: RealServiceCenter = {
    address,
    home,
    get pid() {
      return child?.pid;
    },
    get etcd() {
      return etcd;
    },
    end,
    begin,
    renewTokenKeys,
    freeze: () => child?.kill('SIGSTOP'),
    thaw: () => child?.kill('SIGCONT'),
    async close() {
      await end('kill');
      await etcd?.stop();
      await mongodb?.stop();
      await rm(home, { recursive: true, force: true, maxRetries: 5 });
    },
  };
  try {
    await begin();
  } catch (error) {
    await center.close();
    throw error;
  }
  return center;
}

function binaryFromEnvironment(): typeof serviceCenterBinary {
  const path = pathFrom('SERVICECENTER_BIN');
  if (path === undefined) {
    return {
      missing: missingProgram('servicecenter', 'set SERVICECENTER_BIN to a release binary'),
    };
  }
  return binaryAt(path);
}

function binaryAt(path: string): typeof serviceCenterBinary {
  // Only 2.x contains this library, its etcd client.
  return { path, is2x: readFileSync(path).includes('little-cui/etcdadpt') };
}

/** Copies the certificates to where a ServiceCenter looks for them (1.4.8, server/plugin/tls/buildin). */
async function putCertificates(directory: string, files: CertificateFiles): Promise<void> {
  await mkdir(directory);
  await copyFile(files.caFile, join(directory, 'trust.cer'));
  await copyFile(files.certFile, join(directory, 'server.cer'));
  await copyFile(files.keyFile, join(directory, 'server_key.pem'));
  // The password of the key. It is empty, because the key is not encrypted.
  await writeFile(join(directory, 'cert_pwd'), '');
}

async function untilAnswering(
  address: string,
  client: CertificateFiles | undefined,
  child: ChildProcess,
  logPath: string,
): Promise<void> {
  const deadline = performance.now() + startLimitMs;
  for (;;) {
    if (child.exitCode !== null || child.signalCode !== null || performance.now() > deadline) {
      child.kill('SIGKILL');
      const log = readFileSync(logPath, 'utf8').slice(-2_000);
      throw new Error(`ServiceCenter did not answer at ${address}. Its log ends:\n${log}`);
    }
    try {
      const status = await statusOf(`${address}/v4/default/registry/version`, client);
      // 401: it is up, and requires a login.
      if (status === 200 || status === 401) return;
    } catch {
      // It refuses connections until its cache is complete (servicecenter.md §1).
    }
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
}

async function statusOf(url: string, client: CertificateFiles | undefined): Promise<number> {
  const dispatcher = new Agent(
    client === undefined
      ? {}
      : {
          connect: {
            ca: readFileSync(client.caFile),
            cert: readFileSync(client.certFile),
            key: readFileSync(client.keyFile),
          },
        },
  );
  try {
    const { statusCode, body } = await request(url, {
      dispatcher,
      headersTimeout: 2_000,
      bodyTimeout: 2_000,
    });
    await body.dump();
    return statusCode;
  } finally {
    await dispatcher.destroy();
  }
}

type ConfKeys = Readonly<Record<string, string | number>>;

function confKeys(httpPort: number, peerPort: number, changes: ConfKeys): ConfKeys {
  const peer = `http://127.0.0.1:${peerPort}`;
  return {
    runmode: 'prod',
    httpport: httpPort,
    frontend_host_ip: '127.0.0.1',
    frontend_host_port: 0,
    read_header_timeout: '60s',
    read_timeout: '60s',
    idle_timeout: '60s',
    write_timeout: '60s',
    max_header_bytes: 32_768,
    max_body_bytes: 2_097_152,
    enable_pprof: 0,
    plugins_dir: './plugins',
    discovery_plugin: 'etcd',
    self_register: 0,
    registry_plugin: 'embeded_etcd',
    manager_name: '"sc-0"',
    manager_addr: `"${peer}"`,
    manager_cluster: `"sc-0=${peer}"`,
    auto_sync_interval: '30s',
    compact_index_delta: 100,
    compact_interval: '12h',
    enable_cache: 1,
    uuid_plugin: '"context"',
    limit_conns: 0,
    ssl_mode: 0,
    log_rotate_size: 20,
    log_backup_count: 5,
    log_format: 'text',
    log_sys: 'false',
    ...changes,
  };
}

function confOf1x(keys: ConfKeys): string {
  const lines = Object.entries(keys).map(([key, value]) => `${key} = ${value}`);
  return [...lines, '[prod]', 'loglevel = ERROR', 'logfile = ""', ''].join('\n');
}

/** The embedded etcd of 2.1.0 binds one address twice, so it needs a separate one. */
function confOf2x(
  keys: ConfKeys,
  databaseUrl: string,
  { instance, mongodb, rootPassword }: ServiceCenterSettings,
): string {
  const plain = (name: string): string => String(keys[name]).replaceAll('"', '');
  return stringify({
    environment: 'prod',
    server: { host: plain('httpaddr'), port: keys.httpport },
    log: { level: 'ERROR', file: '' },
    ssl: {
      enable: keys.ssl_mode === 1,
      verifyClient: keys.ssl_verify_client ?? 0,
      minVersion: 'TLSv1.2',
    },
    registry: {
      kind: mongodb === undefined ? 'etcd' : 'mongo',
      cache: { mode: keys.enable_cache },
      etcd: {
        autoSyncInterval: keys.auto_sync_interval,
        compact: { indexDelta: keys.compact_index_delta, interval: plain('compact_interval') },
        cluster: { endpoints: databaseUrl },
      },
      mongo: { cluster: { uri: databaseUrl } },
      fastRegistration: { queueSize: mongodb?.fastRegistration === true ? 10_000 : 0 },
      service: { retire: { disable: true } },
      ...(instance === undefined ? {} : { instance }),
      selfRegister: 0,
    },
    discovery: { kind: 'etcd' },
    heartbeat: { kind: 'cache' },
    metrics: { enable: true, interval: '30s', exporter: 'prometheus' },
    rbac: {
      enable: rootPassword !== undefined,
      privateKeyFile: './private.key',
      publicKeyFile: './public.key',
    },
    quota: { kind: 'buildin' },
    uuid: { kind: 'context' },
  });
}
