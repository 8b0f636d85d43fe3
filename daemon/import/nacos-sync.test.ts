import { describe, expect, it } from 'vitest';
import { imported } from '../cli/import/crossing.fixture.ts';

type Row = Readonly<Record<string, string>>;

const cluster = (name: string, type = 'NACOS', more: Row = {}): Row => ({
  cluster_id: name,
  cluster_name: name,
  cluster_type: type,
  connect_key_list: `["${name}.lan:1"]`,
  ...more,
});

/** `service` is `name` or `group/name`. */
function task(from: string, to: string, service: string, more: Row = {}): Row {
  const [name = '', group = ''] = service.split('/').reverse();
  const ends = { source_cluster_id: from, dest_cluster_id: to };
  return { ...ends, service_name: name, group_name: group, task_status: 'SYNC', ...more };
}

function importOf(clusters: readonly Row[], tasks: readonly Row[], paused = false) {
  const insert = (table: string) => (row: Row) =>
    `INSERT INTO ${table} (${Object.keys(row).join()}) VALUES ('${Object.values(row).join("','")}');`;
  const statements = [...clusters.map(insert('cluster')), ...tasks.map(insert('task'))];
  return imported(statements.join('\n'), { paused });
}

const three = [cluster('a'), cluster('b'), cluster('c')];

describe('the rules for the tasks of nacos-sync', () => {
  it('copy a service in one direction, to one site, from one group', () => {
    const { copiesOf } = importOf(three, [task('a', 'b', 'orders'), task('c', 'a', 'SHOP/stock')]);
    expect(copiesOf('a', 'orders')).toEqual(['b: default/orders']);
    expect(copiesOf('c', 'SHOP/stock')).toEqual(['a: SHOP/stock']);
    const others = [
      ['b', 'orders'],
      ['a', 'SHOP/orders'],
      ['a', 'Orders'],
      ['c', 'stock'],
    ] as const;
    expect(others.flatMap(([site, service]) => copiesOf(site, service))).toEqual([]);
  });

  it('take ALL for one group, and add up tasks that overlap', () => {
    const { copiesOf } = importOf(three, [
      task('a', 'b', 'SHOP/all'),
      task('a', 'c', 'SHOP/orders'),
    ]);
    expect(copiesOf('a', 'SHOP/orders')).toEqual(['b: SHOP/orders', 'c: SHOP/orders']);
    expect(copiesOf('a', 'SHOP/stock')).toEqual(['b: SHOP/stock']);
    expect(copiesOf('a', 'orders')).toEqual([]);
  });

  it('give a service of Eureka or Consul the name and the group of its task at each Nacos', () => {
    const { copiesOf, registry } = importOf(
      [...three, cluster('e', 'EUREKA'), cluster('k', 'CONSUL')],
      [
        task('e', 'a', 'SHOP/ORDERS'),
        task('e', 'b', 'orders'),
        task('k', 'c', 'DEFAULT_GROUP/Stock'),
      ],
    );
    expect(copiesOf('e', 'orders')).toEqual(['a: SHOP/ORDERS', 'b: default/orders']);
    expect(copiesOf('k', 'Stock')).toEqual(['c: default/Stock']);
    expect(copiesOf('k', 'stock')).toEqual(['c: default/Stock']);
    expect(registry('e').options).toMatchObject({ preferIpAddress: true });
  });

  it('select Dubbo providers by interface, group and version', () => {
    const { copiesOf, notes } = importOf(
      [...three, cluster('z', 'ZK')],
      [
        task('z', 'a', 'x.Api'),
        task('z', 'b', 'vip/x.Api', { version: '2.0' }),
        task('z', 'c', '*'),
      ],
    );
    const sitesOf = (name: string, properties: Row): string =>
      copiesOf('z', `shop/${name}`, { properties: { side: 'provider', ...properties } })
        .map((copy) => copy.charAt(0))
        .join('');
    expect(sitesOf('x.Api', { interface: 'x.Api' })).toBe('ac');
    expect(sitesOf('x.Api-vip', { interface: 'x.Api', group: 'vip', version: '2.0' })).toBe('abc');
    expect(sitesOf('x.Api-vip', { interface: 'x.Api', group: 'vip', version: '1.0' })).toBe('ac');
    expect(sitesOf('x.Api-vip2', { interface: 'x.Api', group: 'vip2', version: '2.0' })).toBe('ac');
    expect(sitesOf('x.Api2', { interface: 'x.Api2' })).toBe('c');
    expect(copiesOf('z', 'spring-cloud-application')).toEqual([]);
    expect(notes).toEqual(['dubbo-group: vip/x.Api 2.0 (z → b)']);
  });

  it('send directly what a cluster with a level passed on, and nothing that others did not', () => {
    const tasks = [task('a', 'b', 'orders'), task('b', 'c', 'ALL'), task('b', 'a', 'ALL')];
    const central = [cluster('a'), cluster('b', 'NACOS', { cluster_level: '1' }), cluster('c')];
    expect(importOf(three, tasks).copiesOf('a', 'orders')).toEqual(['b: default/orders']);
    const { copiesOf, notes } = importOf(central, tasks);
    expect(copiesOf('a', 'orders')).toEqual(['b: default/orders', 'c: default/orders']);
    expect(copiesOf('a', 'stock')).toEqual([]);
    expect(notes).toEqual(['relayed: orders (a → c)']);
  });

  it('include paused tasks only on request', () => {
    const tasks = [task('a', 'b', 'orders', { task_status: 'DELETE' })];
    expect(importOf(three, tasks).copiesOf('a', 'orders')).toEqual([]);
    expect(importOf(three, tasks, true).copiesOf('a', 'orders')).toEqual(['b: default/orders']);
  });

  it('leave out what cannot be imported, and say why', () => {
    const { notes, copiesOf } = importOf(
      [cluster('a'), cluster('e', 'EUREKA'), cluster('k', 'CONSUL'), cluster('s', 'CS')],
      [
        ...[task('k', 'a', 'A/orders'), task('k', 'a', 'B/orders'), task('a', 'k', 'pay*')],
        ...[
          task('e', 'k', 'x'),
          task('e', 'a', 'ALL'),
          task('s', 'a', 'x'),
          task('gone', 'a', 'x'),
        ],
      ],
    );
    expect(notes).toEqual([
      'no-driver: s',
      'pattern: pay* (a → k)',
      'never-ran: x (e → k)',
      'never-ran: ALL (e → a)',
      'no-site: x (s → a)',
      'no-cluster: x (gone → a)',
      'second-name: B/orders (k → a)',
      'unused: e',
    ]);
    expect(copiesOf('k', 'orders')).toEqual(['a: A/orders']);
    expect(copiesOf('a', 'payments')).toEqual([]);
  });
});

describe('the sites for the clusters of nacos-sync', () => {
  it('are one for each namespace of a server', () => {
    const at = (id: string, address: string, namespace: string): Row =>
      cluster(id, 'NACOS', { cluster_name: 'Main', connect_key_list: `["${address}"]`, namespace });
    const { sites, copiesOf, notes } = importOf(
      [at('a', 'n:8848', ''), at('b', 'http://n/nacos', 'public'), at('c', 'n:8848', 'dev')],
      [task('a', 'b', 'x'), task('b', 'c', 'orders')],
    );
    expect(sites).toEqual(['Main', 'Main-dev']);
    expect(copiesOf('Main', 'orders')).toEqual(['Main-dev: default/orders']);
    expect(notes).toEqual(['same-registry: x (Main → Main)']);
  });

  it('have names that are safe in paths and patterns, and differ in more than case', () => {
    const names = ['../../etc/x', 'a*', 'A', '', '2024', 'null'];
    const clusters = names.map((name, at) => cluster(`c${at}`, 'NACOS', { cluster_name: name }));
    expect(importOf(clusters, [task('c0', 'c1', 'x')]).sites).toEqual([
      'etc-x',
      'a',
      'A-2',
      'nacos',
      '2024',
      'null',
    ]);
  });

  it('take a login out of an address, and addresses as nacos-sync accepts them', () => {
    const { registry } = importOf(
      [
        cluster('e', 'EUREKA', { connect_key_list: '["http://ops:p%40s,s@e.lan:8761/eureka/"]' }),
        cluster('a', 'NACOS', { connect_key_list: '["n1, n2:8849"]' }),
      ],
      [task('e', 'a', 'x')],
    );
    expect(registry('e')).toMatchObject({
      addresses: ['http://e.lan:8761/eureka'],
      credentials: { account: 'ops', password: 'p@s,s' },
    });
    expect(registry('a').addresses).toEqual(['http://n1:8848', 'http://n2:8849']);
  });

  it.each(['012345', 'true', ' a#b: ', '*x', 'a\u00A0b', '密码😀'])(
    'keep the password %j',
    (password) => {
      const clusters = [cluster('a', 'NACOS', { user_name: 'u', password }), cluster('b')];
      const { registry } = importOf(clusters, [task('a', 'b', 'x')]);
      expect(registry('a').credentials).toEqual({ account: 'u', password });
    },
  );
});

describe('the schemas of nacos-sync', () => {
  const two = [cluster('a'), cluster('b')];
  const staging = task('a', 'b', 'orders', { name_space: 'staging' });

  it('have the namespace in the task up to 0.4.6', () => {
    const { sites, registry, notes } = importOf(two, [staging]);
    expect(sites.map((site) => registry(site).options.namespace)).toEqual(['staging', 'staging']);
    expect(notes).toEqual([]);
    const { copiesOf } = importOf(two, [staging, task('a', 'b', 'stock')]);
    expect(copiesOf('a-staging', 'orders')).toEqual(['b-staging: default/orders']);
    expect(copiesOf('a', 'stock')).toEqual(['b: default/stock']);
    expect(copiesOf('a', 'orders')).toEqual([]);
  });

  it.each([
    ['from 0.4.7 on', cluster('a', 'NACOS', { namespace: '' })],
    ['from a Consul', cluster('a', 'CONSUL')],
  ])('do not use it %s', (_, source) => {
    const { registry, notes } = importOf([source, cluster('b')], [staging]);
    expect(registry('b').options.namespace).not.toBe('staging');
    expect(notes).toEqual(['task-namespace: orders (a → b)']);
  });

  it('may have a namespace in the group up to 0.4.4', () => {
    const { notes } = importOf(two, [task('a', 'b', 'dev/orders', { name_space: '' })]);
    expect(notes).toEqual(['old-group: dev/orders (a → b)']);
  });

  it('get a note for each column without an effect', () => {
    const { notes } = importOf(
      [cluster('a', 'CONSUL', { password: 'x', zone: 'z' }), cluster('b')],
      [task('a', 'b', 'orders', { version: '2', worker_ip: '10.1.0.9' })],
    );
    expect(notes).toEqual([
      'not-used: password (a)',
      'not-used: version (orders 2)',
      'not-used: cluster.zone',
    ]);
  });
});
