import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { EtcdCertificates } from './certificates.ts';
import { poolKeys } from './site-keys.ts';
import { poolOfWest } from '../site-pool.fixture.ts';

const dayMs = 86_400_000;

function setUp() {
  const directory = mkdtempSync(path.join(tmpdir(), 'syncer-etcd-tls-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [pool, clock, hosts] = [poolOfWest(), new VirtualClock(), ['10.0.0.1']];
  const certificates = new EtcdCertificates(
    () => poolKeys(pool.one),
    directory,
    () => hosts,
    clock,
  );
  const file = (name: string): string => path.join(directory, 'tls', name);
  const renewed = (): X509Certificate => {
    certificates.renew();
    return new X509Certificate(readFileSync(file('member.pem')));
  };
  const trusted = (name: string): readonly string[] =>
    readFileSync(file(name), 'utf8')
      .split(/(?=-----BEGIN)/)
      .map((pem) => new X509Certificate(pem).subject.replace('CN=', ''));
  return { pool, clock, hosts, certificates, file, renewed, trusted };
}

it('trusts the replicas of the site on the peer port, and only itself on the client port', () => {
  const { pool, certificates, trusted } = setUp();
  const two = pool.admit('west', 'two');
  pool.admit('east', 'far');
  pool.expel(pool.admit('west', 'stolen'));
  certificates.prepareStart('3.5.36');
  expect(trusted('site-roots.pem')).toEqual([pool.one.root, two.root].sort());
  expect(trusted('own-root.pem')).toEqual([pool.one.root]);

  const three = pool.admit('west', 'three');
  expect(certificates.wanted).toContain(three.root);
  expect(certificates.loaded).not.toContain(three.root);
});

it('trusts only itself once it is expelled', () => {
  const pool = poolOfWest();
  const two = pool.admit('west', 'two');
  pool.expel(two);
  expect(poolKeys(two).roots.map(({ id }) => id)).toEqual([two.root]);
});

it('renews the certificate after a day, for a new address, and if its file is damaged', () => {
  const { clock, hosts, file, renewed } = setUp();
  const { serialNumber } = renewed();
  clock.advance(dayMs - 1);
  writeFileSync(file('member.pem'), '');
  expect(renewed().serialNumber).toBe(serialNumber);
  clock.advance(2);
  expect(renewed().validToDate.getTime()).toBeCloseTo(clock.nowMs() + 7 * dayMs, -4);
  hosts.push('fd00::1');
  expect(renewed().checkIP('fd00::1')).toBeDefined();
});

it.each([
  ['3.4.23', '--experimental-peer-skip-client-san-verification'],
  ['3.6.4', '--peer-skip-client-san-verification'],
])('lets etcd %s accept a member that calls from another address', (version, flag) => {
  expect(setUp().certificates.prepareStart(version)).toContain(flag);
});
