import { expect, it } from 'vitest';
import type { Readiness } from '../../../proto/gen/syncer/pool/v1/pool.ts';
import { checkNames, checkText } from '../../../proto/status/replica-checks.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { switchChecks, type MachineFacts, type SwitchFacts } from './checks.ts';

const ready: Readiness = {
  etcd: 'answering',
  etcdDetail: '',
  reachesEtcdPort: true,
  registryError: '',
  hasReadRegistry: true,
  follows: true,
  sites: ['shanghai'],
};
const machine = (node: string, more: Partial<MachineFacts> = {}): MachineFacts => ({
  node,
  address: '10.0.0.2:30191',
  state: 'arrived',
  version: '1.0.0',
  etcdVersion: '3.5.1',
  readiness: ready,
  ...more,
});
const etcd = { port: 30_192, version: '3.5.9' };
const facts: SwitchFacts = {
  node: 'a',
  version: '1.0.0',
  etcd,
  settings: undefined,
  sites: ['shanghai'],
  machines: [machine('b'), machine('c')],
};
const withThird = (more: Partial<MachineFacts>) => ({
  machines: [machine('b'), machine('c', more)],
});
const answering = (more: Partial<Readiness>) => withThird({ readiness: { ...ready, ...more } });

/** Returns the checks that do not pass for a known reason. */
function findings(more: Partial<SwitchFacts>): readonly string[] {
  return switchChecks({ ...facts, ...more })
    .filter(({ state, reason }) => state !== 'ok' && reason !== 'unknown')
    .map(({ name, state, reason, node }) => `${name} ${state} ${reason} ${node}`.trim());
}

it('passes when both machines could take over, also with another version or an existing etcd', () => {
  const foreign = ['b', 'c'].map((node) => machine(node, { etcdVersion: '' }));
  for (const more of [
    {},
    withThird({ version: '1.1.0' }),
    { etcd: undefined, machines: foreign },
  ]) {
    expect(switchChecks({ ...facts, ...more }).map(({ state }) => state)).toEqual(
      checkNames.map(() => 'ok'),
    );
  }
});

it('ticks off nothing about the machines before both have answered', () => {
  const passed = switchChecks({ ...facts, machines: [machine('b')] }).filter(
    ({ state }) => state === 'ok',
  );
  expect(passed.map(({ name }) => name)).toEqual(['settings']);
});

it.each<[string, Partial<SwitchFacts>]>([
  ['machines waiting missing', { machines: [] }],
  ['machines waiting joining c', withThird({ state: 'joining', readiness: undefined })],
  ['machines failed away c', withThird({ state: 'away', readiness: undefined })],
  ['machines failed too-many', { machines: ['b', 'c', 'd'].map((node) => machine(node)) }],
  ['versions failed etcd-version c', withThird({ etcdVersion: '3.7.0' })],
  ['etcd failed no-etcd a', { etcd: { port: 1, programError: 'Not found.' } }],
  ['etcd failed other-etcd c', withThird({ etcdVersion: '' })],
  ['etcd failed etcd-away c', answering({ etcd: 'away' })],
  ['ports failed port-taken a', { etcd: { ...etcd, portError: '0.0.0.0:30192' } }],
  ['ports failed port-here c', answering({ reachesEtcdPort: false })],
  ['ports failed port-there c', withThird({ closedEtcdPort: '10.0.0.2:30192' })],
  ['ports failed port-there c', withThird({ readiness: undefined })],
  ['ports failed handshake c', withThird({ readiness: undefined, handshakeFailure: 'an alert' })],
  ['registry failed registry c', answering({ registryError: 'refused' })],
  ['registry waiting reading c', answering({ follows: false })],
  ['sites waiting sites c', answering({ sites: [] })],
  ['settings failed restart-due a', { settings: { reason: 'restart-due', detail: 'rpc.bind' } }],
])('finds: %s', (expected, more) => {
  expect(findings(more)).toEqual([expected]);
  for (const t of [createTranslator('en'), createTranslator('zh-CN')]) {
    for (const check of switchChecks({ ...facts, ...more })) {
      expect(checkText(check, t)).not.toMatch(/[{}]|ui\.replicas/);
    }
  }
});
