import { expect, it } from 'vitest';
import { useDns } from '../../../support/dns.fixture.ts';
import { createHostAddresses } from './host-address.ts';

const dns = { addresses: [] as string[] };
useDns(() => dns.addresses);

it('keeps an address while DNS lists it, in whatever order, and if DNS does not answer', async () => {
  let nowMs = 0;
  const hosts = createHostAddresses(() => nowMs);
  const found: (string | undefined)[] = [];
  for (const addresses of [
    [],
    ['10.0.0.1', '10.0.0.2'],
    ['10.0.0.2', '10.0.0.1'],
    [],
    ['10.0.0.3'],
  ]) {
    dns.addresses = addresses;
    found.push(await hosts.of('gate.example.com', 'IPv4'));
    nowMs += 61_000;
  }
  expect(found).toEqual([undefined, '10.0.0.1', '10.0.0.1', '10.0.0.1', '10.0.0.3']);
});

it('prefers an address of the family that the Service has, because others cannot be called there', async () => {
  dns.addresses = ['fd00::1', '10.0.0.1'];
  const hosts = createHostAddresses(() => 0);
  expect(await hosts.of('gate.example.com', 'IPv4')).toBe('10.0.0.1');
  expect(await hosts.of('gate.example.com', 'IPv6')).toBe('fd00::1');
  expect(await hosts.of('gate.example.com', undefined)).toBe('fd00::1');
  dns.addresses = ['fd00::2'];
  expect(await hosts.of('other.example.com', 'IPv4')).toBe('fd00::2');
});
