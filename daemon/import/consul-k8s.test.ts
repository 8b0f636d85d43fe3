import { describe, expect, it } from 'vitest';
import { imported } from '../cli/import/crossing.fixture.ts';

const importOf = (keys: string, more = '') =>
  imported(`syncCatalog: { enabled: true, ${keys} }\n${more}`);

describe('the rules for the values of consul-k8s', () => {
  it('follow the defaults of the chart', () => {
    const { copiesOf, registry } = importOf('');
    expect(copiesOf('kubernetes', 'shop/orders')).toEqual(['consul: shop/orders-shop']);
    expect(copiesOf('kubernetes', 'kube-system/dns')).toEqual([]);
    expect(copiesOf('consul', 'stock')).toEqual(['kubernetes: default/stock']);
    expect(registry('kubernetes').options).toMatchObject({
      export: 'all',
      address: 'auto-or-pod',
      nodeAddress: 'external',
      consulAnnotations: true,
      headless: true,
    });
  });

  it('copy only allowed namespaces that are not denied, in one direction', () => {
    const { copiesOf, registry } = importOf(
      'default: false, toK8S: no, consulPrefix: east-, ' +
        'k8sAllowNamespaces: [shop, bank, "team-*"], k8sDenyNamespaces: [bank]',
    );
    expect(copiesOf('kubernetes', 'shop/orders')).toEqual(['consul: shop/east-orders-shop']);
    const others = ['bank/orders', 'team-a/orders', 'lab/orders'];
    expect(others.flatMap((service) => copiesOf('kubernetes', service))).toEqual([]);
    expect(copiesOf('consul', 'stock')).toEqual([]);
    expect(registry('kubernetes').options).toMatchObject({
      export: 'annotated',
      namespaces: ['shop'],
    });
  });

  it('add nothing to a name from the annotation', () => {
    const tags = { 'consul-service-name': 'pay' };
    const { copiesOf } = importOf('consulPrefix: east-');
    expect(copiesOf('kubernetes', 'shop/pay', { tags })).toEqual(['consul: shop/pay']);
  });

  it.each([
    ['addK8SNamespaceSuffix: false', ['consul: shop/orders']],
    ['toConsul: false', []],
    ['k8sAllowNamespaces: []', []],
    ['k8sDenyNamespaces: [shop]', []],
    ['k8sSourceNamespace: bank', []],
  ])('follow %s', (keys, copies) => {
    expect(importOf(keys).copiesOf('kubernetes', 'shop/orders')).toEqual(copies);
  });

  it('put k8sPrefix before the services of Consul', () => {
    expect(importOf('k8sPrefix: c-').copiesOf('consul', 'stock')).toEqual([
      'kubernetes: default/c-stock',
    ]);
  });
});

describe('the values of consul-k8s', () => {
  it('give the addresses of external servers, and say what they lack', () => {
    const { registry, notes } = importOf(
      'toK8S: false, toK8s: true, nodePortSyncType: ExternalOnly, syncClusterIPServices: false',
      'global: { tls: { enabled: true }, acls: { manageSystemACLs: true } }\n' +
        'externalServers: { enabled: true, hosts: [consul.lan], httpsPort: 443 }',
    );
    expect(registry('consul').addresses).toEqual(['https://consul.lan:443']);
    expect(registry('kubernetes').options).toMatchObject({ address: 'auto' });
    expect(notes.map((note) => note.split(':')[0]).sort()).toEqual([
      'consul-ca',
      'external-only',
      'k8s-tag',
      'kubeconfig',
      'token',
      'unknown-key',
    ]);
  });

  it('are read from the output of helm, with the names of the release', () => {
    const { registry } = imported(
      'WARNING: Kubernetes configuration file is group-readable. Location: .kube/config\n' +
        'NAME: mesh\nLAST DEPLOYED: Mon Jan  5 10:00:00 2026\nNAMESPACE: infra\n' +
        'USER-SUPPLIED VALUES:\r\nsyncCatalog:\r\n  enabled: true\r\n\r\n' +
        'COMPUTED VALUES:\nsyncCatalog: {}\nNOTES:\nThank you: a: b',
    );
    expect(registry('consul').addresses).toEqual(['http://mesh-consul-server.infra.svc:8500']);
    expect(registry('kubernetes').options).toMatchObject({ namespace: 'infra' });
  });

  it('are found in the values of a parent chart', () => {
    expect(imported('consul:\n  syncCatalog:\n    enabled: true').sites).toHaveLength(2);
  });

  it('import nothing unless the sync is enabled', () => {
    expect(imported('syncCatalog: { toK8S: false }').notes).toEqual([
      'paused: syncCatalog.enabled',
    ]);
  });

  it('are refused with the key of a wrong value', () => {
    expect(() => importOf('toK8S: maybe')).toThrow('syncCatalog.toK8S cannot be “maybe”');
  });
});

describe('the import of Helm values', () => {
  const servers =
    'externalServers: { enabled: true, hosts: [10.4.0.20], tlsServerName: server.dc1.consul }';

  it('writes the name that the certificate of Consul is for', () => {
    const { registry } = importOf('', `global: { tls: { enabled: true } }\n${servers}`);
    expect(registry('consul').tls).toMatchObject({ serverName: 'server.dc1.consul' });
  });

  it('names each key that had no effect', () => {
    const { notes } = importOf(
      'toK8S: false, k8sPrefix: c-, consulPrefix: {{ prefix }}',
      `global: { datacenter: dc2, image: null }\nui: { enabled: true }\n${servers}`,
    );
    expect(notes.filter((note) => note.startsWith('not-used'))).toEqual([
      'not-used: syncCatalog.k8sPrefix',
      'not-used: syncCatalog.consulPrefix',
      'not-used: global.datacenter',
      'not-used: ui',
      'not-used: externalServers.tlsServerName',
    ]);
  });

  it.each([
    ['toConsul: false', 'no-direction: toConsul, toK8S'],
    ['k8sAllowNamespaces: []', 'no-namespace: k8sAllowNamespaces, k8sDenyNamespaces'],
  ])('gives only the reason if nothing is copied with %s', (keys, note) => {
    expect(importOf(`toK8S: false, ${keys}`).notes).toEqual([note]);
  });
});

it.for([
  ['10.4.0.20', 'http://10.4.0.20:8500'],
  ['"consul.test:8301", "provider=aws secret_access_key=x"', 'http://consul.test:8500'],
  ['"[fd00::1]:8301", "fd00::1"', 'http://[fd00::1]:8500'],
])('finds the servers that the agents join: %s', ([join, address]) => {
  const { registry } = importOf('', `server: { enabled: false }\nclient: { join: [${join}] }`);
  expect(registry('consul').addresses).toEqual([address]);
});

describe.each(['{{ .Values.x }}', '"{{ .Values.x }}"', '${X}'])('a template with %s', (mark) => {
  const values = (lines: string) => imported(`syncCatalog:\n  enabled: true\n  ${lines}\n`);

  it.each([`toConsul: ${mark}`, `{{- if .x }}\n  default: ${mark}\n  {{- end }}`])(
    'is refused as one: %j',
    (lines) => {
      expect(() => values(lines)).toThrow(expect.objectContaining({ code: 'import.template' }));
    },
  );

  it.each(['k8sAllowNamespaces', 'k8sDenyNamespaces'])('has a note about %s', (key) => {
    expect(values(`toK8S: false\n  ${key}:\n  - ${mark}`).notes).toContain(
      `template: syncCatalog.${key}`,
    );
  });
});
