import { expect, it } from 'vitest';
import { instanceRow } from './samples.fixture.ts';
import { proposeRewrites, Unreachable } from './rewrite-proposal.ts';

/** Returns the proposal for a site with this many copies, if those at `hosts` are unreachable. */
function proposal(hosts: readonly string[], copies: number, answered = 0): string | undefined {
  const unreachable = new Unreachable();
  for (const [index, host] of hosts.entries()) {
    const { instance } = instanceRow(index);
    const endpoints = [`rest://${host}:80`];
    unreachable.add({ state: 'in-sync', instance: { ...instance, endpoints } });
  }
  return proposeRewrites({ cluster: 'beijing', copies, answered }, unreachable)?.rules;
}

it('proposes other addresses if no copy can be reached, or none of those that were tried', () => {
  expect(proposal(['127.0.0.1', '0.0.0.0'], 2)).toContain('from: 127.0.0.0/8');
  expect(proposal(['10.2.0.1', '10.2.0.2', '10.2.0.3'], 500)).toContain('from: 10.2.0.0/16');
});

it('proposes nothing while a copy answers, or only local addresses are known to fail', () => {
  expect(proposal(['10.2.0.1', '10.2.0.2', '10.2.0.3'], 500, 1)).toBeUndefined();
  expect(proposal(['127.0.0.1', '127.0.0.1', '0.0.0.0'], 5)).toBeUndefined();
  expect(proposal([], 0)).toBeUndefined();
});
