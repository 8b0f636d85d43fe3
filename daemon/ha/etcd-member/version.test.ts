import { describe, expect, it } from 'vitest';
import { findIncompatible, areCompatible, type ReplicaEtcd } from './version.ts';

/** Parses `3.4.23` (not started yet) or `3.4.23 runs` (a member that answers). */
const etcd = (text: string, node: string): ReplicaEtcd => {
  const [version = '', runs] = text.split(' ');
  return { node, version, runs: runs === 'runs' };
};

describe('an etcd beside others', () => {
  it.each([
    // None runs yet: the one without a compatible peer gives way, and of two the newer one.
    ['3.4.23', ['3.4.23', '3.6.17'], undefined],
    ['3.6.17', ['3.4.23', '3.4.23'], 'a'],
    ['3.4.23', ['3.6.17', '3.6.17'], 'a'],
    ['3.6.17', ['3.6.17', '3.4.23'], undefined],
    ['3.4.23', ['3.6.17'], undefined],
    ['3.6.17', ['3.4.23'], 'a'],
    ['3.6.17', ['3.5.36', '3.4.23'], 'b'],
    ['3.4.23', ['3.5.36', '3.6.17'], undefined],
    // A running member always stays.
    ['3.4.23', ['3.6.17 runs'], 'a'],
    ['3.6.17', ['3.4.23 runs', '3.6.17'], 'a'],
    // An upgrade, one member after the other.
    ['3.5.36', ['3.4.23 runs', '3.4.23 runs'], undefined],
    ['3.5.36', ['3.5.36 runs', '3.4.23 runs'], undefined],
    ['3.6.17', ['3.5.36 runs', '3.4.23 runs'], 'b'],
    ['3.6.17', ['3.5.36 runs', '3.5.36 runs'], undefined],
    ['3.5.36', ['3.4.23 runs', '3.6.0-rc.1 runs'], undefined],
    ['3.5.36', [], undefined],
  ])('%s beside %j', (own, others, apart) => {
    const known = others.map((text, index) => etcd(text, 'abc'[index] ?? ''));
    expect(findIncompatible(etcd(own, 'own'), known)?.node).toBe(apart);
  });

  it('accepts the data of the next and the previous minor version', () => {
    expect(areCompatible('3.5.36', '3.4.23')).toBe(true);
    expect(areCompatible('3.5.0', '3.6.17')).toBe(true);
    expect(areCompatible('3.6.17', '3.4.23')).toBe(false);
  });
});
