import { expect, it } from 'vitest';
import { asServiceName } from './service-id.ts';

it('gives each Chinese name the form that it has in DNS, so that pods can call it', () => {
  for (const name of ['订单', '支付', '订单-v2', 'münchen']) {
    expect(asServiceName(name)).toBe(new URL(`http://${name}`).hostname);
  }
  expect(asServiceName('订单 服务')).toBe(asServiceName('订单-服务'));
});

it('returns a valid name for any text, and does not change valid ones', () => {
  const long = '订单'.repeat(60);
  for (const text of [
    '①',
    '١٢',
    '😀',
    '',
    '-',
    '２号',
    '订单。',
    'Order_Service',
    long,
    'a'.repeat(80),
  ]) {
    expect(asServiceName(text)).toMatch(/^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$/);
  }
  expect(asServiceName('Order.Service')).toBe('order-service');
  expect(asServiceName('orders-2')).toBe('orders-2');
});
