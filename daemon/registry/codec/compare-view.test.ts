import { expect, it } from 'vitest';
import type { ConsumerView } from '../../model/consumer-view.ts';
import { verbatim } from '../../model/reason.ts';
import { compareView } from './compare-view.ts';
import { targetOf } from './consumer-view.ts';

const viewAt = (endpoint: string, more: Partial<ConsumerView> = {}): ConsumerView => ({
  name: 'orders',
  target: targetOf([endpoint]),
  ...more,
});
const kinds = (view: ConsumerView, ...endpoints: string[]): readonly string[] =>
  compareView(view, { endpoints, status: 'UP' }).map(({ kind }) => kind);

it.each([
  ['http://10.0.0.1:80', ['rest://10.0.0.1:80']],
  ['https://10.0.0.1:443', ['rest://10.0.0.1:80', 'rest://10.0.0.1:443?sslEnabled=true']],
  ['http://10.0.0.1:80', ['highway://10.0.0.1:7070', 'rest://10.0.0.1:80']],
  ['http://10.0.0.1:6379', ['tcp://10.0.0.1:6379']],
  ['http://[fd00::1]:80', ['rest://[FD00:0:0::1]:80']],
  ['http://lb.example:80', ['rest://LB.example.:80']],
  ['http://10.0.0.1:80', ['rest://lb.example:80']],
])('finds no difference between %s and %j', (here, there) => {
  expect(kinds(viewAt(here), ...there)).toEqual([]);
});

it.each([
  ['host', 'http://10.0.0.2:80', ['rest://10.0.0.1:80']],
  ['port', 'http://10.0.0.1:9090', ['rest://10.0.0.1:80', 'rest://10.0.0.1:9090']],
  ['protocol', 'http://10.0.0.1:9000', ['grpc://10.0.0.1:9000']],
  ['protocol and port', 'http://10.0.0.1:9090', ['grpc://10.0.0.1:9000', 'rest://10.0.0.1:9090']],
  ['security', 'http://10.0.0.1:443', ['https://10.0.0.1:443']],
])('names another %s', (_what, here, there) => {
  expect(kinds(viewAt(here), ...there)).toEqual(['changed']);
});

it('names a missing address once, with the reason of the driver if it has one', () => {
  const view = { name: 'orders', target: undefined };
  expect(kinds(view, 'rest://10.0.0.1:80')).toEqual(['unusable']);
  const reason = verbatim('the name does not resolve');
  const explained = { ...view, defects: [{ effect: 'unusable', reason } as const] };
  expect(compareView(explained, { endpoints: ['rest://lb.example:80'], status: 'UP' })).toEqual([
    { kind: 'unusable', reason },
  ]);
});

it('names only the other name of an instance that nobody calls at its origin', () => {
  const defects = [{ effect: 'unusable', reason: verbatim('no port') } as const];
  const view = viewAt('', { isRenamed: true, defects });
  expect(kinds(view)).toEqual(['renamed']);
  expect(compareView(view, { endpoints: ['rest://10.0.0.1:80'], status: 'DOWN' })).toHaveLength(1);
  expect(kinds(view, 'ip://10.0.0.1')).toEqual(['unusable', 'renamed']);
});
