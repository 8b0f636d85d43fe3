// What people type into a configuration, and what it means.

import { describe, expect, it } from 'vitest';
import { createTranslator } from '../../proto/text/translate.ts';
import { loadConfig, type LoadedConfig } from './load.ts';
import { describeProblem } from './problems.ts';

const translate = createTranslator('en');

interface Typed {
  readonly flags?: Record<string, string>;
  readonly env?: Record<string, string>;
  readonly yaml?: string;
}

function load({ flags = {}, env = {}, yaml = '' }: Typed): LoadedConfig {
  return loadConfig({
    flags: { ...flags, config: 'syncer.yaml' },
    environment: env,
    readFile: () => `${yaml}\n`,
    machine: { hostname: 'alpha', stateRoot: '/state', home: '/home/ada' },
  });
}

/** The value of a key, or what is wrong. */
function read(typed: Typed, key: string): unknown {
  const { config, problems } = load(typed);
  if (config === undefined) return problems.map((one) => describeProblem(one, translate).text);
  return key.split('.').reduce<any>((value, name) => value[name], config);
}

const at = (host: string, port: number) => ({ host, port });

describe('is read as it was meant', () => {
  it.each<[Typed, string, unknown]>([
    // Quotes of env files, of word processors, of Chinese keyboards.
    [{ env: { SYNCER_CLUSTER_NAME: '"beijing"' } }, 'clusterName', 'beijing'],
    [{ env: { SYNCER_DATA_DIR: "'/srv/a b'" } }, 'dataDir', '/srv/a b'],
    [{ yaml: 'clusterName: “beijing”' }, 'clusterName', 'beijing'],
    [{ yaml: 'clusterName: 「北京」' }, 'clusterName', '北京'],
    [{ env: { SYNCER_JOIN_ADDR: '"a:1,b:2"' } }, 'gossip.join', ['a:1', 'b:2']],
    [{ env: { SYNCER_JOIN_ADDR: '["a:1", "b:2"]' } }, 'gossip.join', ['a:1', 'b:2']],
    // Punctuation.
    [{ yaml: 'gossip: { join: 127.0.0.1：30190 }' }, 'gossip.join', ['127.0.0.1:30190']],
    [
      { yaml: 'gossip:\n  join: 10。0。0。1:1，10.0.0.2:2；c:3、d:4' },
      'gossip.join',
      ['10.0.0.1:1', '10.0.0.2:2', 'c:3', 'd:4'],
    ],
    [
      { flags: { 'sc-addr': 'http：／／10.0.0.1：30100' } },
      'registry.addresses',
      ['http://10.0.0.1:30100'],
    ],
    [
      { flags: { 'sc-addr': 'http:/10.0.0.10:30100' } },
      'registry.addresses',
      ['http://10.0.0.10:30100'],
    ],
    [
      { flags: { 'sc-addr': 'http:\\\\10.0.0.10:30100' } },
      'registry.addresses',
      ['http://10.0.0.10:30100'],
    ],
    [
      { flags: { 'sc-addr': 'http:// 10.0.0.10 : 30100 ' } },
      'registry.addresses',
      ['http://10.0.0.10:30100'],
    ],
    [
      { flags: { 'sc-addr': 'zookeeper://a:2181,b:2181/x', 'sc-plugin': 'zookeeper' } },
      'registry.addresses',
      ['http://a:2181', 'http://b:2181/x'],
    ],
    // A port that is left out is that of the scheme: a proxy may stand there. A notice names the default one.
    [{ flags: { 'sc-addr': 'http://127.0.0.1' } }, 'registry.addresses', ['http://127.0.0.1']],
    [
      { flags: { 'sc-addr': 'http://e/eureka', 'sc-plugin': 'Eureka' } },
      'registry.addresses',
      ['http://e/eureka'],
    ],
    [
      { flags: { 'sc-addr': 'http://[::1]', 'sc-plugin': 'consul' } },
      'registry.addresses',
      ['http://[::1]'],
    ],
    [{ flags: { 'sc-addr': 'http://sc:80' } }, 'registry.addresses', ['http://sc:80']],
    [{ flags: { 'sc-addr': '<http://sc:80>' } }, 'registry.addresses', ['http://sc:80']],
    [
      { flags: { 'join-addr': '::1，10.0.0.1:30190。' } },
      'gossip.join',
      ['[::1]:30190', '10.0.0.1:30190'],
    ],
    [{ flags: { 'bind-addr': '::' } }, 'gossip.bind', at('::', 30190)],
    [{ flags: { 'sc-addr': 'https://sc.example' } }, 'registry.addresses', ['https://sc.example']],
    [{ flags: { 'bind-addr': '*:30190' } }, 'gossip.bind', at('0.0.0.0', 30190)],
    [{ flags: { 'bind-addr': ':7946' } }, 'gossip.bind', at('0.0.0.0', 7946)],
    [{ flags: { 'bind-addr': '10.0.0.1' } }, 'gossip.bind', at('10.0.0.1', 30190)],
    [{ yaml: 'rpc: { bind: 31000 }' }, 'rpc.bind', at('0.0.0.0', 31000)],
    [{ flags: { 'rpc-addr': 'tcp://10.0.0.1:30191/' } }, 'rpc.bind', at('10.0.0.1', 30191)],
    // Blanks and line ends that nobody sees.
    [{ env: { SYNCER_CLUSTER_NAME: 'beijing\r' } }, 'clusterName', 'beijing'],
    [{ yaml: 'clusterName:\u00A0beijing\u3000' }, 'clusterName', 'beijing'],
    [{ yaml: '\u00A0\u00A0clusterName: a' }, 'clusterName', 'a'],
    [
      {
        env: {
          SYNCER_REGISTRY_CREDENTIALS_ACCOUNT: 'ada\n',
          SYNCER_REGISTRY_CREDENTIALS_PASSWORD: 'x\r\n',
        },
      },
      'registry.credentials',
      { account: 'ada', password: 'x' },
    ],
    // Texts that look like numbers, words that are spelt otherwise.
    [{ yaml: 'clusterName: 2024' }, 'clusterName', '2024'],
    [
      { yaml: 'registry: { credentials: { account: no, password: 0123456 } }' },
      'registry.credentials',
      { account: 'no', password: '0123456' },
    ],
    [
      { yaml: 'rules: { export: [{ match: { version: 1.10 }, action: Include }] }' },
      'rules.export.0',
      { match: { version: '1.10' }, action: 'include' },
    ],
    [{ flags: { 'sc-plugin': 'Service-Center' } }, 'registry.kind', 'servicecenter'],
    [{ flags: { 'sc-plugin': 'k8s' } }, 'registry.kind', 'kubernetes'],
    [{ flags: { 'sc-plugin': 'ZK' } }, 'registry.kind', 'zookeeper'],
    [{ flags: { 'log-level': 'INFO' } }, 'log.level', 'info'],
    [{ env: { SYNCER_LOG_FILE: 'yes' } }, 'log.file', true],
    [{ yaml: 'registry: { tls: { verify: False } }' }, 'registry.tls.verify', false],
    [{ yaml: 'log: { file: on }\nguard: { count: "80" }' }, 'log.file', true],
    [{ yaml: 'guard: { count: ８０ }' }, 'guard.count', 80],
    [{ flags: { 'log-level': 'Warning' } }, 'log.level', 'warn'],
    [{ env: { SYNCER_NOTIFY_LANGUAGE: 'zh' } }, 'notify.language', 'zh-CN'],
    [{ env: { SYNCER_NOTIFY_LANGUAGE: 'zh_CN' } }, 'notify.language', 'zh-CN'],
    [{ yaml: 'rules: { absence: Grace 10 m }' }, 'rules.absence', { kind: 'grace', seconds: 600 }],
    [{ yaml: 'rules: { absence: quarantine 1h 30 min }' }, 'rules.absence.seconds', 5_400],
    [{ yaml: 'rules: { absence: grace 10 分钟 }' }, 'rules.absence.seconds', 600],
    // Numbers with units and groups.
    [{ yaml: 'guard: { windowSeconds: 2m }' }, 'guard.windowSeconds', 120],
    [{ flags: {}, yaml: 'registry: { pollMinMs: 1.5 s }' }, 'registry.pollMinMs', 1_500],
    [{ yaml: 'log: { fileMaxMb: 1 GB }' }, 'log.fileMaxMb', 1_024],
    [
      { yaml: 'guard:\n  count: 1,000\n  share: 20 %' },
      'guard',
      expect.objectContaining({ count: 1_000, share: 0.2 }),
    ],
    [{ env: { SYNCER_GUARD_SHARE: '0,35' } }, 'guard.share', 0.35],
    [{ yaml: 'registry: { maxReadShare: 5% }' }, 'registry.maxReadShare', 0.05],
    [{ env: { SYNCER_REGISTRY_MAX_READ_SHARE: '0.1%' } }, 'registry.maxReadShare', 0.001],
    [{ yaml: 'rules: { absence: grace 1h30 }' }, 'rules.absence.seconds', 5_400],
    [{ yaml: 'log: { fileMaxMb: 10 megabytes, file: enabled }' }, 'log.fileMaxMb', 10],
    // One quote alone, the comment of an env file, a variable of blanks.
    [{ yaml: 'clusterName: “beijing' }, 'clusterName', 'beijing'],
    [{ env: { SYNCER_CLUSTER_NAME: 'beijing # site' } }, 'clusterName', 'beijing'],
    [{ env: { SYNCER_CLUSTER_NAME: '  ' }, yaml: 'clusterName: a' }, 'clusterName', 'a'],
    // What YAML and JSON files have beside keys.
    [
      { yaml: 'x-here: &here { bind: 10.0.0.1:1 }\nrpc:\n  <<: *here\n  bind: 10.0.0.1:2' },
      'rpc.bind',
      at('10.0.0.1', 2),
    ],
    [{ yaml: '{\n  // site\n  "clusterName": "a",\n}' }, 'clusterName', 'a'],
    [{ yaml: 'dataDir: file:///srv/a' }, 'dataDir', '/srv/a'],
    // Homes.
    [{ yaml: 'dataDir: ~/syncer' }, 'dataDir', '/home/ada/syncer'],
    [{ env: { SYNCER_DATA_DIR: '$HOME/x' } }, 'dataDir', '/home/ada/x'],
    [{ env: { SYNCER_DATA_DIR: '${BASE}/x', BASE: '/srv' } }, 'dataDir', '/srv/x'],
    // Options of the driver.
    [
      { yaml: 'registry: { kind: nacos, options: { namespace: 7, pageSize: "100" } }' },
      'registry.options',
      { namespace: '7', pageSize: 100 },
    ],
  ])('%j', (typed, key, meant) => {
    expect(read(typed, key)).toEqual(meant);
  });

  it('with a notice where it is not what was typed, without the secret', () => {
    const env = {
      SYNCER_CLUSTER_NAME: '"beijing"',
      SYNCER_REGISTRY_CREDENTIALS_ACCOUNT: 'ada',
      SYNCER_REGISTRY_CREDENTIALS_PASSWORD: '"hunter2"',
    };
    const { notices, config } = load({ env });
    expect(config?.registry.credentials.password).toBe('hunter2');
    expect(notices.map(({ key, parameters }) => translate(key, parameters))).toEqual([
      'clusterName: "beijing" is read as beijing (SYNCER_CLUSTER_NAME).',
      'registry.credentials.password: the quotes and line ends around it were ignored (SYNCER_REGISTRY_CREDENTIALS_PASSWORD).',
    ]);
  });

  it.each(['$HOSTNAME', '${SITE}', '%SITE%', 'beijing,', 'beijing;'])(
    'takes %s as a name, and asks whether it is one',
    (name) => {
      const { config, notices } = load({ env: { SYNCER_CLUSTER_NAME: name } });
      expect(config?.clusterName).toBe(name);
      expect(notices.map(({ key, parameters }) => translate(key, parameters))).toEqual([
        `clusterName is ${name}, exactly as typed (SYNCER_CLUSTER_NAME). Correct it if a variable should have been expanded, or if its last character is not part of the name.`,
      ]);
    },
  );

  it('leaves a password alone that YAML has quoted', () => {
    const yaml = `registry: { credentials: { account: a, password: '"x" ' } }`;
    expect(read({ yaml }, 'registry.credentials.password')).toBe('"x" ');
  });
});

it.each(['10.0.0.1;30190', '10.0.0.1-30190', '10.0.0.300:1', '10.0.0.1.30190'])(
  'refuses %s to listen on',
  (place) => {
    const said = expect.stringContaining(`gossip.bind cannot be ${place}`);
    expect(read({ flags: { 'bind-addr': place } }, '')).toEqual([said]);
  },
);

it.each(['10.0.0:30100', '10.0.0.1,30100', 'http://10.0.0.1.30100'])(
  'refuses %s as a registry: digits and dots alone are a whole address',
  (address) => {
    expect(read({ flags: { 'sc-addr': address } }, '')).toEqual([
      expect.stringContaining('registry.addresses['),
    ]);
  },
);

it.each([
  ['mode: single\ngossip:\n\tbind: a:1', '3:1 is not valid YAML: Tabs are not allowed'],
  ['gossip:\n  join:\n  – a:1', '3:3 is not valid YAML: Implicit map keys need'],
  ['mode: single\n---\nnode: a', '2:1 is not valid YAML: Source contains multiple documents.'],
  ['node: a: b', '1:7 is not valid YAML: Nested mappings are not allowed'],
  ['node: a\nclusterName: !a', '2: the value contains characters with a special meaning'],
  ['node: %a%', '1: the value contains characters with a special meaning'],
  ['node: "a\nmode: single', '1:7 is not valid YAML: Missing closing "quote'],
  ['gossip:\n  join: a:1\n   bind: b:1', '2:9 is not valid YAML: Nested mappings are not allowed'],
  ['dataDir: "C:\\syncer"', '1:13 is not valid YAML: Invalid escape sequence'],
  ['node = "a"\n[log]\nlevel = "info"', '1: this is the syntax of a variable'],
  ['"node": "a",\n"mode": "single"', '1:12 is not valid YAML: Unexpected scalar'],
  ['mode: single\ngossip:\n  join: [a:1', '3:9 is not valid YAML: Flow sequence'],
  ['gossip: {\n  join: [a:1]\nnode: a', '1:9 is not valid YAML: Flow map'],
  ['clusterName beijing', '1: there is no colon after the key'],
  ['# ours\n  node: a\nmode: single', '3:1 is not valid YAML: Unexpected scalar'],
  ['export SYNCER_NODE=a', '1: this is the syntax of a variable'],
])('names the line and the cause in %j', (yaml, said) => {
  expect(read({ yaml }, '')).toEqual([expect.stringContaining(`syncer.yaml:${said}`)]);
});

it.each(['5', '0', '0.01%', '-1'])('refuses %s as the share that reading may take', (share) => {
  expect(read({ yaml: `registry: { maxReadShare: ${share} }` }, '')).toEqual([
    expect.stringMatching(/^registry.maxReadShare cannot be .*from 0.1% to 100%, such as 5%/),
  ]);
});

it('refuses the code of an invitation as an address to join', () => {
  const code = '44DG8-ZR000-0TFYD-BMJPZ-338RN-72EWD-Z1GXA-R1T5S-A3EDE-71VFG';
  expect(read({ flags: { 'join-addr': code } }, '')).toEqual([
    expect.stringContaining(`gossip.join[0] cannot be ${code}`),
  ]);
});

it('says how it has read a thousand that is written with a point', () => {
  const { config, notices } = load({ yaml: 'guard: { count: 1.000 }' });
  expect(config?.guard.count).toBe(1);
  expect(notices.map(({ key, parameters }) => translate(key, parameters))).toEqual([
    'guard.count: 1.000 is read as 1 (syncer.yaml:1).',
  ]);
});

describe('is refused by its cause', () => {
  it.each<[Typed, string]>([
    [
      { yaml: 'clusterName： x\nmode: single' },
      'syncer.yaml:1: the colon after clusterName is a full-width one (：).',
    ],
    [
      { yaml: 'gossip:\n  bind:10.0.0.1:30190' },
      'syncer.yaml:2: there is no space after the colon of bind.',
    ],
    [
      { yaml: 'mode: single\nnode: a\nmode: cluster' },
      'mode occurs twice in syncer.yaml: in line 1 and in line 3.',
    ],
    [
      { yaml: 'rules:\n  import:\n    - match: { service: *orders }' },
      'syncer.yaml:3: the value contains characters with a special meaning in YAML.',
    ],
    [
      { yaml: 'rules:\n  import:\n    - match:\n        service: *\n' },
      'syncer.yaml:4: the value contains characters with a special meaning in YAML.',
    ],
    [
      { env: { SYNCER_DATA_DIR: '$NOWHERE/x' } },
      'dataDir cannot be $NOWHERE/x (SYNCER_DATA_DIR): it must be a path, but the ~ or the variable at its start was not replaced.',
    ],
    [
      { flags: { 'sc-addr': 'http://a:9/v4/default/registry' } },
      'registry.addresses cannot be http://a:9/v4/default/registry (--sc-addr): it must not end with /v4/default/registry, which the syncer adds itself.',
    ],
    [
      { yaml: 'registry: { options: { requestTimeoutMs: soon } }' },
      'registry.options.requestTimeoutMs cannot be soon (syncer.yaml:1): it must be a number.',
    ],
    [
      { yaml: 'registry: { options: { requestTimeout: 5 } }' },
      'registry.options.requestTimeout is not a configuration key (syncer.yaml:1).',
    ],
    [
      { yaml: 'registry: { kind: consul, credentials: { account: a, password: b } }' },
      'registry.credentials.account cannot be <redacted> (syncer.yaml:1): this kind of registry takes a token (registry.credentials.token).',
    ],
  ])('%j', (typed, said) => {
    expect(read(typed, '')).toEqual([said]);
  });

  it.each([
    [{ env: { SYNCER_REGISTRY_ADDRESSES: 'x' } }, 'Did you mean SYNCER_SC_ADDR?'],
    [{ env: { SYNCER_REGISTRY_ADDR: 'x' } }, 'Did you mean SYNCER_SC_ADDR?'],
    [
      { yaml: 'rules: { import: [{ service: x, action: exclude }] }' },
      'Did you mean match.service?',
    ],
    [{ env: { SYNCER_JOIN: 'x' } }, 'Did you mean SYNCER_JOIN_ADDR?'],
    [{ env: { SYNCER_REGISTRY_TENANT: 'x' } }, 'Did you mean SYNCER_REGISTRY_TENANTS?'],
    [{ flags: { 'gossip-join': 'x' } }, 'Did you mean --join-addr?'],
    [{ flags: { 'gossip-join': 'x' } }, 'Did you mean --join-addr?'],
    [{ yaml: 'registry: http://a:30100' }, 'Did you mean registry.addresses?'],
    [
      { yaml: 'registry: { address: x, kind: nacos }' },
      'Use registry.addresses instead. “syncer config convert” converts an unchanged file of the Go syncer.',
    ],
    [{ yaml: 'registry:\naddresses: x' }, 'Did you mean registry.addresses?'],
    [{ yaml: 'sc-addr: x' }, 'Did you mean registry.addresses?'],
  ])('%j hints at the right key', (typed: Typed, remedy) => {
    const { problems } = load(typed);
    expect(problems.map((one) => describeProblem(one, translate).remedy)).toEqual([remedy]);
  });
});

it.each(['ada:hunter2@sc:30100', 'http://ada:hunter2@sc:30100', 'http:/ada:hunter2@sc'])(
  'shows no password that stands in %s',
  (address) => {
    const { config, ...shown } = load({ yaml: `registry: { addresses: ["${address}"] }` });
    expect(config?.registry.credentials).toEqual({ account: 'ada', password: 'hunter2' });
    expect(JSON.stringify([shown, config?.registry.addresses])).not.toContain('hunter2');
  },
);

it('takes the addresses among the options of the driver for those of the file, which flags go over', () => {
  const yaml = 'registry:\n  options:\n    addresses: [http://a:1]';
  expect(read({ yaml }, 'registry.addresses')).toEqual(['http://a:1']);
  const flags = { 'sc-addr': 'http://b:2' };
  expect(read({ yaml, flags }, 'registry.addresses')).toEqual(['http://b:2']);
  expect(read({ yaml, flags }, 'registry.options')).toEqual({});
});
