import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { createConfigAccess } from '../live/access.ts';
import { loadConfig } from '../load.ts';
import { goSite } from './site.fixture.ts';

/** With the keys of the sample of 1.4.8, and its misspelt mode. */
const fileOf14 = `mode: signle
node: north-1
cluster: north
dataDir: ./state/
listener:
  bindAddr: 0.0.0.0:4000
  advertiseAddr: 192.0.2.1:4000
  rpcAddr: 0.0.0.0:4001
  peerAddr: 127.0.0.1:4002
  tlsMount: { enabled: true, name: syncer }
join:
  enabled: false
  address: 10.0.0.1:30190,10.0.0.2:30190
  retryMax: 3
  retryInterval: ""
task:
  kind: ticker
  params: [{ key: interval, value: 5s }]
registry:
  plugin: servicecenter
  address: http://127.0.0.1:30100
  tlsMount: { enabled: false, name: servicecenter }
tlsConfigs:
  - { name: syncer, verifyPeer: true, keyFile: ./missing.pem, passphrase: open-sesame }
`;

const withoutEffect = (notices: readonly string[]): readonly string[] =>
  notices.flatMap((notice) => /^(\S+) had no effect/.exec(notice)?.[1] ?? []);

describe('a file of 1.4', () => {
  it('has the effect that it had, and names the keys that had none', () => {
    const site = goSite('state');
    const { config, notices } = site.load({
      config: site.write('go.yaml', fileOf14),
      cluster: 'flag',
    });
    expect(config).toMatchObject({
      mode: 'single',
      node: 'north-1',
      clusterName: 'flag',
      gossip: { bind: { port: 4000 }, join: ['10.0.0.1:30190', '10.0.0.2:30190'] },
      rpc: { bind: { port: 4001 } },
      cluster: { port: 4002 },
      goSyncer: { dataDir: path.join(site.home, 'state') },
    });
    expect([config?.tls.cert, config?.gossip.advertise]).toEqual([undefined, undefined]);
    expect(config?.dataDir).not.toContain(site.home);
    expect(withoutEffect(notices)).toEqual([
      'listener.advertiseAddr',
      'listener.tlsMount.enabled',
      'join.enabled',
      'join.retryMax',
      'task.params',
      'tlsConfigs',
    ]);
    expect(notices.join()).toContain(
      '(go.yaml:7). After “syncer config convert”, you can set gossip.advertise.',
    );
    expect(notices.join()).not.toContain('open-sesame');
  });

  it('exports nothing with an idle task', () => {
    const site = goSite('syncer-data');
    const { config } = site.load({ config: site.write('go.yaml', 'task: { kind: idle }') });
    expect(config?.rules.export).toEqual([{ name: 'idle', match: {}, action: 'exclude' }]);
  });

  it('is never written: changes go to the data directory, and override it', async () => {
    const site = goSite('state');
    const flags = { config: site.write('go.yaml', fileOf14) };
    const { dataDir } = site.start(flags);
    const input = site.input(flags);
    const access = createConfigAccess({
      load: loadConfig,
      input,
      loaded: loadConfig(input),
      onApplied: () => undefined,
    });
    const edits = [{ key: 'gossip.join', value: ['10.0.0.3:30190'] }];
    expect((await access.apply(access.view().version, edits)).problems).toEqual([]);
    expect(access.file).toBe(path.join(dataDir, 'settings.yaml'));
    expect(readFileSync(path.join(site.home, 'go.yaml'), 'utf8')).toBe(fileOf14);
    expect(site.load(flags).config).toMatchObject({
      clusterName: 'north',
      gossip: { join: ['10.0.0.3:30190'] },
    });
  });

  it('is told from ours by its data if it has only keys of both', () => {
    const text = 'dataDir: ./state/x\n';
    const [go, ours] = [goSite('state'), goSite(undefined)];
    expect(go.load({ config: go.write('a.yaml', text) }).config?.goSyncer.version).toBe('1.4');
    expect(ours.load({ config: ours.write('a.yaml', text) }).config?.dataDir).toBe('./state/x');
  });

  it('is ours if it has one of our sections, even a misspelt one', () => {
    const site = goSite('syncer-data');
    const config = site.write('a.yaml', 'cluster: north\nrules:\n  exprt: []\n');
    expect(site.load({ config }).problems).toHaveLength(2);
  });
});

describe('a file of 1.3', () => {
  it('only sets TLS, with the default files', () => {
    const site = goSite('syncer-data/north-1');
    const text = `join_addr: 10.0.0.1:30190
tls_config: { enabled: true, verify_peer: true, cert_file: own.cer, passphrase: x }
servicecenter:
  addr: http://10.0.0.9:30100
  tls_config: { enabled: true, ca_file: ca.cer }
`;
    const flags = { config: site.write('go.yaml', text) };
    const { config, notices } = site.load(flags);
    const certs = path.join(site.home, 'certs');
    expect(config?.tls).toEqual({
      verify: 'server',
      ca: path.join(certs, 'trust.cer'),
      cert: 'own.cer',
      key: path.join(certs, 'server_key.pem'),
    });
    expect(config?.registry).toMatchObject({
      addresses: ['http://127.0.0.1:30100'],
      tls: { verify: true, ca: 'ca.cer' },
    });
    expect(withoutEffect(notices)).toEqual([
      'join_addr',
      'tls_config.passphrase',
      'servicecenter.addr',
    ]);
    site.environment.SSL_ROOT = site.home;
    expect(site.load(flags).config?.tls.ca).toBe(path.join(site.home, 'trust.cer'));
  });

  it('checks no certificate without verify_peer', () => {
    const site = goSite('syncer-data/north-1');
    const { config } = site.load({ config: site.write('go.yaml', 'tls_config: { enabled: yes }') });
    expect([config?.tls.verify, config?.tls.ca]).toEqual(['none', undefined]);
  });
});

it('checks the certificate of a registry with https, with the files of 1.3 if there are any', () => {
  const flags = { scAddr: 'https://10.0.0.9:30100' };
  expect(goSite('syncer-data').load(flags).config?.registry.tls).toEqual({ verify: true });
  const site = goSite('syncer-data/north-1');
  const [ca, cert, key] = ['trust.cer', 'server.cer', 'server_key.pem'].map((name) =>
    path.join(site.home, site.write(`certs/servicecenter/${name}`, '')),
  );
  expect(site.load(flags).config?.registry.tls).toEqual({ verify: true, ca, cert, key });
});

it.each([
  ['', true],
  [', verify_peer: false', false],
])('checks the certificate of the registry unless a file of 1.3 says no: %j', (more, verify) => {
  const site = goSite('syncer-data/north-1');
  const config = site.write('go.yaml', `servicecenter: { tls_config: { enabled: true${more} } }\n`);
  expect(site.load({ config }).config?.registry.tls.verify).toBe(verify);
});
