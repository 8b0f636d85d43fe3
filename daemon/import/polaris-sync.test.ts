import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { imported } from '../cli/import/crossing.fixture.ts';

const consul = { name: 'north', type: 'consul', addresses: ['10.2.0.5:8500'], token: 't0ken' };
const nacos = {
  name: 'south',
  type: 'nacos',
  addresses: ['10.3.0.5:8848'],
  user: 'u',
  password: 'p//w',
};
const otherNacos = { name: 'west', type: 'nacos', addresses: ['10.4.0.5:8848'] };
const kubernetes = { name: 'k', type: 'kubernetes', addresses: ['10.5.0.1:6443'], token: 'jwt' };

const task = (source: object, destination: object, ...match: readonly object[]) => ({
  name: 'task',
  enable: true,
  source,
  destination,
  match: match.map((one) => ({ namespace: 'empty_ns', ...one })),
});
const fileOf = (...tasks: readonly object[]): string =>
  JSON.stringify({ tasks, methods: [{ type: 'pull', enable: true }] }, undefined, '\t');

describe('the rules for the tasks of polaris-sync', () => {
  it('copy the instances of its groups, under the name that Nacos got', () => {
    const groups = ['blue', 'green'].map((lane) => ({ name: lane, metadata: { lane } }));
    const { copiesOf, registry, notes } = imported(
      fileOf(task(consul, nacos, { service: 'SHOP__stock', groups }, { service: 'orders' })),
    );
    const inLane = (lane: string) => copiesOf('north', 'SHOP__stock', { properties: { lane } });
    expect(['blue', 'green', 'red'].map(inLane)).toEqual([
      ['south: SHOP/stock'],
      ['south: SHOP/stock'],
      [],
    ]);
    expect(copiesOf('north', 'orders')).toEqual(['south: default/orders']);
    expect([...copiesOf('north', 'stock'), ...copiesOf('south', 'orders')]).toEqual([]);
    expect(registry('north').credentials).toEqual({ token: 't0ken' });
    expect(notes).toContain('whole-name: SHOP__stock (north → south)');
  });

  it('keep the namespaces of a Nacos apart', () => {
    const { copiesOf, registry } = imported(
      fileOf(
        task(
          nacos,
          otherNacos,
          { service: 'SHOP__stock' },
          { namespace: 'dev', service: 'orders' },
        ),
      ),
    );
    expect(copiesOf('south', 'SHOP/stock')).toEqual(['west: SHOP/stock']);
    expect(copiesOf('south-dev', 'orders')).toEqual(['west-dev: default/orders']);
    expect([...copiesOf('south', 'orders'), ...copiesOf('south', 'stock')]).toEqual([]);
    expect(registry('west-dev').options).toMatchObject({ namespace: 'dev' });
  });

  it('copy the pods of a Service to the Nacos namespace of the same name', () => {
    const groups = [{ name: 'v1', metadata: { version: 'v1' } }];
    const { copiesOf, registry, notes } = imported(
      fileOf(
        task(kubernetes, nacos, { namespace: 'shop', service: 'orders' }),
        task(kubernetes, nacos, { namespace: 'shop', service: 'stock', groups }),
      ),
    );
    expect(copiesOf('k', 'shop/orders')).toEqual(['south: default/orders']);
    expect([...copiesOf('k', 'bank/orders'), ...copiesOf('k', 'shop/stock')]).toEqual([]);
    expect(registry('south').options).toMatchObject({ namespace: 'shop' });
    expect(registry('k')).toMatchObject({
      addresses: ['https://10.5.0.1:6443'],
      options: { address: 'pod' },
    });
    expect(notes).toContain('pod-labels: stock (k → south)');
  });

  it('are comments where polaris-sync writes nothing, and work without the comment signs', () => {
    const file = fileOf(
      task(nacos, otherNacos, { service: 'orders' }),
      task(nacos, consul, { service: 'orders' }, { service: 'stock' }),
    );
    const { copiesOf, notes } = imported(file);
    expect(copiesOf('south', 'orders')).toEqual(['west: default/orders']);
    expect(copiesOf('south', 'stock')).toEqual([]);
    expect(notes).toContain('never-wrote: stock (south → north)');

    const edited = imported(file, {}, (text) => text.replaceAll(/^( {4})# (?=[- ] )/gm, '$1'));
    expect(edited.copiesOf('south', 'orders')).toEqual([
      'west: default/orders',
      'north: default/orders',
    ]);
    expect(edited.copiesOf('south', 'stock')).toEqual(['north: default/stock']);
  });

  it('leave out tasks that are not enabled, or name a registry without a driver', () => {
    const { notes, sites } = imported(
      fileOf(
        { ...task(consul, nacos, { service: 'a' }), name: 'off', enable: undefined },
        { ...task(nacos, { name: 'p', type: 'polaris' }, { service: 'a' }), name: 'to-polaris' },
        { ...task(nacos, otherNacos, { config_group: 'a' }), name: 'files' },
        { ...task(nacos, otherNacos), name: 'empty' },
      ),
    );
    expect(notes).toEqual([
      'paused: off',
      'no-driver: to-polaris',
      'config-task: files',
      'no-services: empty',
    ]);
    expect(sites).toEqual([]);
  });
});

describe('the file of polaris-sync', () => {
  const json = fileOf(task(consul, nacos, { service: 'orders' }));
  const configMap = { apiVersion: 'v1', kind: 'ConfigMap', data: { 'sync-registry.json': json } };
  it.each<[string, string | Uint8Array]>([
    ['the comments and commas of its manual', json.replace('"orders"', '"orders", //服务名 "x"')],
    ['UTF-16', Buffer.from(`\uFEFF${json.replaceAll('\n', '\r\n')}`, 'utf16le')],
    ['a ConfigMap among other objects', `kind: Namespace\n---\n${stringify(configMap)}`],
    ['a list of ConfigMaps as JSON', JSON.stringify({ kind: 'List', items: [configMap] })],
  ])('is read with %s', (_, content) => {
    const { copiesOf, registry } = imported(content);
    expect(copiesOf('north', 'orders')).toEqual(['south: default/orders']);
    expect(registry('south').credentials.password).toBe('p//w');
  });

  it('is refused with the line of a mistake, and without its text', () => {
    const broken = json.replace('"p//w"', '"p//w" "more"');
    const line = json.slice(0, json.indexOf('p//w')).split('\n').length;
    expect(() => imported(broken)).toThrow(`Line ${line} of input`);
    expect(() => imported(broken)).not.toThrow('p//w');
  });
});

it('names the keys of polaris-sync that had no effect', () => {
  const { notes } = imported(
    fileOf(task({ ...consul, user: 'u' }, nacos, { service: 'orders', weight: 2 })),
  );
  expect(notes).toEqual([
    'not-used: source.user (task)',
    'not-used: match[0].weight (task)',
    'not-used: methods',
  ]);
});
