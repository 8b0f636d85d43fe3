// The schema of the configuration: every key with its check and its default. The
// typed `Config`, `--help`, the variables and the table in docs/reference/configuration.md all come from it.

import * as z from 'zod';
import { defaultLevel, levels } from '../../proto/compatibility.ts';
import { maxPredecessors } from '../model/succession.ts';
import { webhookFormats } from '../model/webhook-format.ts';
import { driverNames } from '../registry/driver-names.ts';
import { exportRule, importRule, unreachablePolicy } from './rule-schema.ts';
import {
  absenceKinds,
  absencePolicy,
  advertisedHost,
  baseUrl,
  domainName,
  filePath,
  gossipKey,
  hostName,
  httpHeaders,
  instant,
  issuerUrl,
  joinAddress,
  listenAddress,
  network,
  objective,
  pageUrl,
  peerAddress,
  poolName,
  portRange,
  readShare,
  serveEntry,
  tenant,
  triedNetwork,
  webhookUrl,
} from './values.ts';
import { noRegistry } from '../../proto/status/workstation.ts';

/** What a key has in addition to its schema. */
export interface KeyFacts {
  /** The argument of its flag (proto/flags.ts) in `--help`. */
  readonly argument?: string;
  /** A secret: `config show`, errors and logs only say `<redacted>`. */
  readonly secret?: boolean;
  /** How a form asks for it, if the schema does not tell. */
  readonly input?: 'directory' | 'share' | 'absence';
  /** The usual values of a text that is no enum. */
  readonly choices?: readonly string[];
}

export const keyFacts = z.registry<KeyFacts>();

const text = z.string().min(1);
const signInValues = z.array(text).max(1000);
const port = z.int().min(1).max(65_535);

/** In each direction. */
export const maxRules = 10_000;

/** The `rules` part, which `syncer plan --rules FILE` also reads separately. */
export const rulesSchema = z.strictObject({
  export: z.array(exportRule).max(maxRules).prefault([]).register(keyFacts, {}),
  import: z.array(importRule).max(maxRules).prefault([]).register(keyFacts, {}),
  absence: absencePolicy
    .prefault('keep')
    .register(keyFacts, { input: 'absence', choices: absenceKinds }),
  unreachable: unreachablePolicy.prefault('show').register(keyFacts, {}),
});

const sitePeers = z
  .array(z.strictObject({ cluster: poolName, address: peerAddress(30_191) }))
  .max(1000);

const form = z.enum(['auto', ...webhookFormats]);
const receiver = z.strictObject({
  url: webhookUrl,
  form: form.exactOptional(),
  secret: text.exactOptional(),
  headers: httpHeaders.exactOptional(),
});

export const configSchema = z.strictObject({
  compatibility: z.enum(levels).prefault(defaultLevel).register(keyFacts, { argument: 'version' }),
  initialCompatibility: z.enum(levels).exactOptional().register(keyFacts, {}),
  mode: z
    .enum(['single', 'cluster'])
    .prefault('single')
    .register(keyFacts, { argument: 'single|cluster' }),
  node: poolName.clone().register(keyFacts, { argument: 'name' }),
  clusterName: poolName.clone().register(keyFacts, { argument: 'name' }),
  dataDir: filePath.clone().register(keyFacts, { argument: 'directory', input: 'directory' }),
  registry: z.strictObject({
    kind: text
      .prefault('servicecenter')
      .register(keyFacts, { argument: 'name|path|package', choices: [...driverNames, noRegistry] }),
    addresses: z
      .array(baseUrl)
      .min(1)
      .max(64)
      .prefault(['http://127.0.0.1:30100'])
      .register(keyFacts, { argument: 'url,url' }),
    options: z.record(z.string(), z.unknown()).prefault({}).register(keyFacts, {}),
    tenants: z.array(tenant).min(1).max(1000).prefault(['default/default']).register(keyFacts, {}),
    pollMinMs: z.int().min(20).max(600_000).prefault(40).register(keyFacts, {}),
    maxReadShare: readShare.exactOptional().register(keyFacts, { input: 'share' }),
    tls: z.strictObject({
      ca: filePath.exactOptional().register(keyFacts, {}),
      cert: filePath.exactOptional().register(keyFacts, {}),
      key: filePath.exactOptional().register(keyFacts, {}),
      serverName: hostName.exactOptional().register(keyFacts, {}),
      verify: z.boolean().prefault(true).register(keyFacts, {}),
    }),
    credentials: z.strictObject({
      account: text.exactOptional().register(keyFacts, {}),
      password: text.exactOptional().register(keyFacts, { secret: true }),
      token: text.exactOptional().register(keyFacts, { secret: true }),
    }),
  }),
  gossip: z.strictObject({
    bind: listenAddress(30_190)
      .prefault('0.0.0.0:30190')
      .register(keyFacts, { argument: 'host:port' }),
    advertise: peerAddress(30_190).exactOptional().register(keyFacts, { argument: 'host:port' }),
    join: z
      .array(joinAddress)
      .max(1000)
      .prefault([])
      .register(keyFacts, { argument: 'host:port,host:port' }),
    profile: z
      .enum(['lan', 'wan', 'local'])
      .prefault('lan')
      .register(keyFacts, { argument: 'lan|wan|local' }),
    keys: z
      .array(gossipKey)
      .max(16)
      .prefault([])
      .register(keyFacts, { argument: 'key,key', secret: true }),
    rejoinAfterLeave: z.boolean().prefault(false).register(keyFacts, {}),
  }),
  rpc: z.strictObject({
    bind: listenAddress(30_191)
      .prefault('0.0.0.0:30191')
      .register(keyFacts, { argument: 'host:port' }),
    advertise: peerAddress(30_191).exactOptional().register(keyFacts, { argument: 'host:port' }),
  }),
  pool: z.strictObject({
    closed: z.boolean().prefault(false).register(keyFacts, {}),
  }),
  tls: z.strictObject({
    ca: filePath.exactOptional().register(keyFacts, { argument: 'file' }),
    cert: filePath.exactOptional().register(keyFacts, { argument: 'file' }),
    key: filePath.exactOptional().register(keyFacts, { argument: 'file' }),
    verify: z.enum(['both', 'server', 'none']).prefault('both').register(keyFacts, {}),
  }),
  cluster: z.strictObject({
    port: port.prefault(30_192).register(keyFacts, { argument: 'port' }),
    etcd: z.array(baseUrl).max(64).prefault([]).register(keyFacts, { argument: 'url,url' }),
    etcdBinary: filePath.prefault('etcd').register(keyFacts, { argument: 'file' }),
    etcdTls: z.strictObject({
      ca: filePath.exactOptional().register(keyFacts, {}),
      cert: filePath.exactOptional().register(keyFacts, {}),
      key: filePath.exactOptional().register(keyFacts, {}),
    }),
    etcdCredentials: z.strictObject({
      user: text.exactOptional().register(keyFacts, {}),
      password: text.exactOptional().register(keyFacts, { secret: true }),
    }),
  }),
  goSyncer: z.strictObject({
    dataDir: filePath
      .exactOptional()
      .register(keyFacts, { argument: 'directory|none', input: 'directory' }),
    version: z.enum(['1.3', '1.4']).exactOptional().register(keyFacts, {}),
  }),
  rules: rulesSchema,
  reach: z.strictObject({
    try: z.array(triedNetwork).min(1).max(1000).prefault(['near']).register(keyFacts, {}),
  }),
  guard: z.strictObject({
    share: z.number().min(0).max(1).prefault(0.2).register(keyFacts, { input: 'share' }),
    count: z.int().min(0).max(10_000_000).prefault(50).register(keyFacts, {}),
    windowSeconds: z.int().min(1).max(86_400).prefault(60).register(keyFacts, {}),
  }),
  peers: z.strictObject({
    static: sitePeers.prefault([]).register(keyFacts, {}),
    through: z.array(poolName).max(16).prefault([]).register(keyFacts, {}),
    relay: z.boolean().prefault(true).register(keyFacts, {}),
    relayThrough: z.array(poolName).max(16).prefault([]).register(keyFacts, {}),
    relayCalls: z.boolean().prefault(false).register(keyFacts, {}),
  }),
  calls: z.strictObject({
    serve: z.array(serveEntry).max(1000).exactOptional().register(keyFacts, {}),
    advertise: advertisedHost.exactOptional().register(keyFacts, {}),
    ports: portRange.prefault('21000-21999').register(keyFacts, {}),
    from: z.array(network).max(1000).prefault([]).register(keyFacts, {}),
    maxConnections: z.int().min(1).max(1_000_000).prefault(10_000).register(keyFacts, {}),
  }),
  move: z.strictObject({
    from: poolName.exactOptional().register(keyFacts, {}),
    to: poolName.exactOptional().register(keyFacts, {}),
    since: instant.exactOptional().register(keyFacts, {}),
    retired: poolName.exactOptional().register(keyFacts, {}),
    succeeds: z.array(poolName).max(maxPredecessors).exactOptional().register(keyFacts, {}),
  }),
  objectives: z.record(z.string(), objective).prefault({}).register(keyFacts, {}),
  canary: z.strictObject({
    everySeconds: z.int().min(0).max(86_400).prefault(600).register(keyFacts, {}),
  }),
  metrics: z.strictObject({
    bind: listenAddress().exactOptional().register(keyFacts, { argument: 'host:port' }),
  }),
  notify: z.strictObject({
    urls: z.array(webhookUrl).max(16).prefault([]).register(keyFacts, {
      argument: 'url,url',
      // The address of a chat tool's webhook is enough to write there, so it is a secret.
      secret: true,
    }),
    receivers: z.array(receiver).max(16).prefault([]).register(keyFacts, { secret: true }),
    form: form.prefault('auto').register(keyFacts, {}),
    secret: text.exactOptional().register(keyFacts, { secret: true }),
    language: z.enum(['en', 'zh-CN']).prefault('en').register(keyFacts, {}),
    afterSeconds: z.int().min(0).max(86_400).prefault(60).register(keyFacts, {}),
    strict: z.boolean().prefault(true).register(keyFacts, {}),
  }),
  ui: z.strictObject({
    bind: listenAddress(30_180).exactOptional().register(keyFacts, { argument: 'host:port' }),
    url: pageUrl.exactOptional().register(keyFacts, {}),
    tls: z.strictObject({
      cert: filePath.exactOptional().register(keyFacts, {}),
      key: filePath.exactOptional().register(keyFacts, {}),
    }),
    signIn: z.strictObject({
      issuer: issuerUrl.exactOptional().register(keyFacts, {}),
      clientId: text.exactOptional().register(keyFacts, {}),
      secret: text.exactOptional().register(keyFacts, { secret: true }),
      secretFile: filePath.exactOptional().register(keyFacts, {}),
      ca: filePath.exactOptional().register(keyFacts, {}),
      claim: text.prefault('groups').register(keyFacts, {}),
      scopes: signInValues.prefault([]).register(keyFacts, {}),
      domains: z.array(domainName).max(1000).prefault([]).register(keyFacts, {}),
      trustEmail: z.boolean().prefault(false).register(keyFacts, {}),
      administrators: signInValues.prefault([]).register(keyFacts, {}),
      operators: signInValues.prefault([]).register(keyFacts, {}),
      viewers: signInValues.prefault([]).register(keyFacts, {}),
    }),
  }),
  log: z.strictObject({
    level: z
      .enum(['debug', 'info', 'warn', 'error'])
      .prefault('info')
      .register(keyFacts, { argument: 'debug|info|warn|error' }),
    format: z
      .enum(['auto', 'pretty', 'json'])
      .prefault('auto')
      .register(keyFacts, { argument: 'auto|pretty|json' }),
    file: z.boolean().prefault(false).register(keyFacts, {}),
    fileMaxMb: z.int().min(1).max(1024).prefault(16).register(keyFacts, {}),
    filesKept: z.int().min(1).max(100).prefault(4).register(keyFacts, {}),
  }),
});

/** The complete configuration, with all defaults. */
export type Config = z.output<typeof configSchema>;
