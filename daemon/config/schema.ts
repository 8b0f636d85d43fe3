// The schema of the configuration: every key with its check and its default. The
// typed `Config`, `--help`, the variables and the table in docs/reference/configuration.md all come from it.

import * as z from 'zod';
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

/**
 * Why only somebody at the machine may change a key: it names a `program` to run, or a `file` to read or write; it
 * decides who has `access`; or the `driver` may do any of that with it.
 */
export type LocalReason = 'program' | 'file' | 'access' | 'driver';
export type RemoteAccess = 'allowed' | LocalReason;

/** What a key has in addition to its schema. */
export interface KeyFacts {
  /** Whether a manager may change it. If it decides where a secret is sent, also list it in live/remote-change.ts. */
  readonly remote: RemoteAccess;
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
  export: z.array(exportRule).max(maxRules).prefault([]).register(keyFacts, { remote: 'allowed' }),
  import: z.array(importRule).max(maxRules).prefault([]).register(keyFacts, { remote: 'allowed' }),
  absence: absencePolicy
    .prefault('keep')
    .register(keyFacts, { remote: 'allowed', input: 'absence', choices: absenceKinds }),
  unreachable: unreachablePolicy.prefault('show').register(keyFacts, { remote: 'allowed' }),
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
  mode: z.enum(['single', 'cluster']).prefault('single').register(keyFacts, { remote: 'allowed' }),
  node: poolName.clone().register(keyFacts, { remote: 'allowed' }),
  clusterName: poolName.clone().register(keyFacts, { remote: 'allowed' }),
  dataDir: filePath.clone().register(keyFacts, { remote: 'file', input: 'directory' }),
  registry: z.strictObject({
    kind: text.prefault('servicecenter').register(keyFacts, {
      remote: 'allowed',
      choices: [...driverNames, noRegistry],
    }),
    addresses: z
      .array(baseUrl)
      .min(1)
      .max(64)
      .prefault(['http://127.0.0.1:30100'])
      .register(keyFacts, { remote: 'allowed' }),
    options: z
      .record(z.string(), z.unknown())
      .prefault({})
      .register(keyFacts, { remote: 'allowed' }),
    tenants: z
      .array(tenant)
      .min(1)
      .max(1000)
      .prefault(['default/default'])
      .register(keyFacts, { remote: 'allowed' }),
    pollMinMs: z.int().min(20).max(600_000).prefault(40).register(keyFacts, { remote: 'allowed' }),
    maxReadShare: readShare
      .exactOptional()
      .register(keyFacts, { remote: 'allowed', input: 'share' }),
    tls: z.strictObject({
      ca: filePath.exactOptional().register(keyFacts, { remote: 'file' }),
      cert: filePath.exactOptional().register(keyFacts, { remote: 'file' }),
      key: filePath.exactOptional().register(keyFacts, { remote: 'file' }),
      serverName: hostName.exactOptional().register(keyFacts, { remote: 'allowed' }),
      verify: z.boolean().prefault(true).register(keyFacts, { remote: 'allowed' }),
    }),
    credentials: z.strictObject({
      account: text.exactOptional().register(keyFacts, { remote: 'allowed' }),
      password: text.exactOptional().register(keyFacts, { remote: 'allowed', secret: true }),
      token: text.exactOptional().register(keyFacts, { remote: 'allowed', secret: true }),
    }),
  }),
  gossip: z.strictObject({
    bind: listenAddress(30_190).prefault('0.0.0.0:30190').register(keyFacts, { remote: 'allowed' }),
    advertise: peerAddress(30_190).exactOptional().register(keyFacts, { remote: 'allowed' }),
    join: z.array(joinAddress).max(1000).prefault([]).register(keyFacts, { remote: 'allowed' }),
    profile: z
      .enum(['lan', 'wan', 'local'])
      .prefault('lan')
      .register(keyFacts, { remote: 'allowed' }),
    keys: z
      .array(gossipKey)
      .max(16)
      .prefault([])
      .register(keyFacts, { remote: 'access', secret: true }),
    rejoinAfterLeave: z.boolean().prefault(false).register(keyFacts, { remote: 'allowed' }),
  }),
  rpc: z.strictObject({
    bind: listenAddress(30_191).prefault('0.0.0.0:30191').register(keyFacts, { remote: 'allowed' }),
    advertise: peerAddress(30_191).exactOptional().register(keyFacts, { remote: 'allowed' }),
  }),
  pool: z.strictObject({
    closed: z.boolean().prefault(false).register(keyFacts, { remote: 'access' }),
    closedByDefault: z.boolean().prefault(false).register(keyFacts, { remote: 'allowed' }),
    ownService: text.exactOptional().register(keyFacts, { remote: 'access' }),
  }),
  tls: z.strictObject({
    ca: filePath.exactOptional().register(keyFacts, { remote: 'file' }),
    cert: filePath.exactOptional().register(keyFacts, { remote: 'file' }),
    key: filePath.exactOptional().register(keyFacts, { remote: 'file' }),
    verify: z
      .enum(['both', 'server', 'none'])
      .prefault('both')
      .register(keyFacts, { remote: 'access' }),
  }),
  cluster: z.strictObject({
    port: port.prefault(30_192).register(keyFacts, { remote: 'allowed' }),
    // Whoever runs that etcd decides the rules of the site, including calls to loopback.
    etcd: z.array(baseUrl).max(64).prefault([]).register(keyFacts, { remote: 'access' }),
    etcdBinary: filePath.prefault('etcd').register(keyFacts, { remote: 'program' }),
    etcdTls: z.strictObject({
      ca: filePath.exactOptional().register(keyFacts, { remote: 'file' }),
      cert: filePath.exactOptional().register(keyFacts, { remote: 'file' }),
      key: filePath.exactOptional().register(keyFacts, { remote: 'file' }),
    }),
    etcdCredentials: z.strictObject({
      user: text.exactOptional().register(keyFacts, { remote: 'allowed' }),
      password: text.exactOptional().register(keyFacts, { remote: 'allowed', secret: true }),
    }),
  }),
  goSyncer: z.strictObject({
    dataDir: filePath.exactOptional().register(keyFacts, { remote: 'file', input: 'directory' }),
    version: z.enum(['1.3', '1.4']).exactOptional().register(keyFacts, { remote: 'file' }),
  }),
  rules: rulesSchema,
  reach: z.strictObject({
    try: z
      .array(triedNetwork)
      .min(1)
      .max(1000)
      .prefault(['near'])
      .register(keyFacts, { remote: 'allowed' }),
  }),
  guard: z.strictObject({
    share: z
      .number()
      .min(0)
      .max(1)
      .prefault(0.2)
      .register(keyFacts, { remote: 'allowed', input: 'share' }),
    count: z.int().min(0).max(10_000_000).prefault(50).register(keyFacts, { remote: 'allowed' }),
    windowSeconds: z
      .int()
      .min(1)
      .max(86_400)
      .prefault(60)
      .register(keyFacts, { remote: 'allowed' }),
  }),
  peers: z.strictObject({
    static: sitePeers.prefault([]).register(keyFacts, { remote: 'allowed' }),
    through: z.array(poolName).max(16).prefault([]).register(keyFacts, { remote: 'allowed' }),
    relay: z.boolean().prefault(true).register(keyFacts, { remote: 'allowed' }),
    relayThrough: z.array(poolName).max(16).prefault([]).register(keyFacts, { remote: 'allowed' }),
    relayCalls: z.boolean().prefault(false).register(keyFacts, { remote: 'allowed' }),
  }),
  calls: z.strictObject({
    serve: z.array(serveEntry).max(1000).exactOptional().register(keyFacts, { remote: 'allowed' }),
    advertise: advertisedHost.exactOptional().register(keyFacts, { remote: 'allowed' }),
    ports: portRange.prefault('21000-21999').register(keyFacts, { remote: 'allowed' }),
    from: z.array(network).max(1000).prefault([]).register(keyFacts, { remote: 'allowed' }),
    maxConnections: z
      .int()
      .min(1)
      .max(1_000_000)
      .prefault(10_000)
      .register(keyFacts, { remote: 'allowed' }),
  }),
  move: z.strictObject({
    from: poolName.exactOptional().register(keyFacts, { remote: 'allowed' }),
    to: poolName.exactOptional().register(keyFacts, { remote: 'allowed' }),
    since: instant.exactOptional().register(keyFacts, { remote: 'allowed' }),
    retired: poolName.exactOptional().register(keyFacts, { remote: 'allowed' }),
    succeeds: z
      .array(poolName)
      .max(maxPredecessors)
      .exactOptional()
      .register(keyFacts, { remote: 'allowed' }),
  }),
  objectives: z
    .record(z.string(), objective)
    .prefault({})
    .register(keyFacts, { remote: 'allowed' }),
  canary: z.strictObject({
    everySeconds: z
      .int()
      .min(0)
      .max(86_400)
      .prefault(600)
      .register(keyFacts, { remote: 'allowed' }),
  }),
  metrics: z.strictObject({
    bind: listenAddress().exactOptional().register(keyFacts, { remote: 'access' }),
  }),
  notify: z.strictObject({
    urls: z.array(webhookUrl).max(16).prefault([]).register(keyFacts, {
      remote: 'allowed',
      // The address of a chat tool's webhook is enough to write there, so it is a secret.
      secret: true,
    }),
    receivers: z
      .array(receiver)
      .max(16)
      .prefault([])
      .register(keyFacts, { remote: 'allowed', secret: true }),
    form: form.prefault('auto').register(keyFacts, { remote: 'allowed' }),
    secret: text.exactOptional().register(keyFacts, { remote: 'allowed', secret: true }),
    language: z.enum(['en', 'zh-CN']).prefault('en').register(keyFacts, { remote: 'allowed' }),
    afterSeconds: z.int().min(0).max(86_400).prefault(60).register(keyFacts, { remote: 'allowed' }),
  }),
  ui: z.strictObject({
    bind: listenAddress(30_180).exactOptional().register(keyFacts, { remote: 'access' }),
    url: pageUrl.exactOptional().register(keyFacts, { remote: 'access' }),
    tls: z.strictObject({
      cert: filePath.exactOptional().register(keyFacts, { remote: 'file' }),
      key: filePath.exactOptional().register(keyFacts, { remote: 'file' }),
    }),
    signIn: z.strictObject({
      issuer: issuerUrl.exactOptional().register(keyFacts, { remote: 'access' }),
      clientId: text.exactOptional().register(keyFacts, { remote: 'access' }),
      secret: text.exactOptional().register(keyFacts, { remote: 'access', secret: true }),
      secretFile: filePath.exactOptional().register(keyFacts, { remote: 'file' }),
      ca: filePath.exactOptional().register(keyFacts, { remote: 'file' }),
      claim: text.prefault('groups').register(keyFacts, { remote: 'access' }),
      scopes: signInValues.prefault([]).register(keyFacts, { remote: 'access' }),
      domains: z.array(domainName).max(1000).prefault([]).register(keyFacts, { remote: 'access' }),
      trustEmail: z.boolean().prefault(false).register(keyFacts, { remote: 'access' }),
      administrators: signInValues.prefault([]).register(keyFacts, { remote: 'access' }),
      operators: signInValues.prefault([]).register(keyFacts, { remote: 'access' }),
      viewers: signInValues.prefault([]).register(keyFacts, { remote: 'access' }),
    }),
  }),
  log: z.strictObject({
    level: z
      .enum(['debug', 'info', 'warn', 'error'])
      .prefault('info')
      .register(keyFacts, { remote: 'allowed' }),
    format: z
      .enum(['auto', 'pretty', 'json'])
      .prefault('auto')
      .register(keyFacts, { remote: 'allowed' }),
    file: z.boolean().prefault(true).register(keyFacts, { remote: 'allowed' }),
    fileMaxMb: z.int().min(1).max(1024).prefault(16).register(keyFacts, { remote: 'allowed' }),
    filesKept: z.int().min(1).max(100).prefault(4).register(keyFacts, { remote: 'allowed' }),
  }),
});

/** The complete configuration, with all defaults. */
export type Config = z.output<typeof configSchema>;
