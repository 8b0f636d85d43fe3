// Only decisions: nothing here opens a connection.

import { describe, expect, it } from 'vitest';
import { readNetwork } from '../../model/network.ts';
import { mayProbe, hostLocalReason, probeTargetOf } from './address-scope.ts';

describe('the guard in front of every connection', () => {
  it('never tries an address of this machine, its link, or a cloud’s metadata service', () => {
    for (const host of [
      ...['127.0.0.1', '0.0.0.0', '169.254.169.254', '100.100.100.200', '224.0.0.1', 'localhost'],
      ...['[::1]', '[::]', '[fe80::1]', '[::ffff:127.0.0.1]', '[fd00:ec2::254]', 'pay.example.com'],
    ]) {
      expect(probeTargetOf(`rest://${host}:80`), host).toBeUndefined();
    }
    expect(probeTargetOf('rest://10.0.0.5:8080')).toMatchObject({ host: '10.0.0.5', port: 8080 });
    expect(probeTargetOf('rest://[2001:db8::5]:80/x')).toMatchObject({
      host: '2001:db8::5',
      port: 80,
    });
  });

  it('allows only addresses near the syncers of a site, unless a person allows more', () => {
    const near = ['near'];
    expect(mayProbe('10.1.2.3', near, ['10.200.0.1'])).toBe(true);
    expect(mayProbe('192.168.0.7', near, ['10.200.0.1'])).toBe(false);
    expect(mayProbe('198.51.100.7', near, ['198.51.200.1'])).toBe(true);
    expect(mayProbe('203.0.113.7', near, ['198.51.200.1'])).toBe(false);
    // Sites on one machine, as in a trial: their endpoints may be made up.
    expect(mayProbe('10.1.2.3', near, ['127.0.0.1'])).toBe(false);
    expect(mayProbe('10.1.2.3', ['off', 'near'], ['10.1.2.4'])).toBe(false);
    const all = ['0.0.0.0/0', '::/0'];
    expect(mayProbe('203.0.113.7', all, [])).toBe(true);
    for (const host of [
      '169.254.169.254',
      '100.100.100.200',
      'fd00:ec2::254',
      '127.0.0.1',
      '::1',
    ]) {
      expect(mayProbe(host, all, [host]), host).toBe(false);
    }
  });
});

it('recognises addresses that nobody elsewhere can reach', () => {
  for (const host of ['127.0.0.1', '0.0.0.0', 'localhost', '[::1]', '[::]', '[fe80::1%eth0]']) {
    expect(hostLocalReason([`rest://${host}:80`]), host).toBeDefined();
  }
  expect(hostLocalReason(['rest://10.0.0.5:80'])).toBeUndefined();
  expect(hostLocalReason(['rest://127.0.0.1:80', 'rest://pay.example.com:80'])).toBeUndefined();
  expect(hostLocalReason([])).toBeUndefined();
});

it('reads networks, and rejects what only looks like one', () => {
  expect(readNetwork('10.0.0.0/8')).toEqual({ family: 'ipv4', net: '10.0.0.0', prefix: 8 });
  expect(readNetwork('2001:db8::7')).toMatchObject({ family: 'ipv6', prefix: 128 });
  for (const text of ['10.0.0.0/33', '10.0.0/8', '10.0.0.0/', 'gw.example.com', '10.0.0.0/8/8']) {
    expect(readNetwork(text), text).toBeUndefined();
  }
});
