import { expect, it } from 'vitest';
import { MoveFacts } from '../../../proto/gen/syncer/replication/v1/replication.ts';
import type { CalledService } from '../../model/call-consent.ts';
import { defaultRules } from '../../model/rules.ts';
import { peerStatus, syncStatus } from '../../api/control/samples.fixture.ts';
import { moveCalls } from './calls.ts';
import { inventoryOf, registered, reportOf, serviceOf } from './report.fixture.ts';

const orders = registered('orders', '10.0.0.1:80');
type Called = readonly Partial<CalledService>[];

function factsOf(cluster: 'old' | 'new', called: Called, unreachable = 0): MoveFacts {
  const agreed = {
    service: serviceOf('orders'),
    rule: 0,
    isRequested: true,
    isAllowed: true,
    addresses: [],
  };
  const services = called.map((each) => ({ ...agreed, ...each }));
  const engine = {
    status: () => syncStatus({ cluster, peers: [peerStatus({ cluster: 'beijing' })] }),
    callRequests: () => [{ site: 'beijing', services, forbidden: [] }],
    siteServices: () => [orders],
    ruleInventory: () =>
      inventoryOf({
        ...defaultRules,
        export: [{ match: {}, action: 'include', calls: ['beijing'] }],
      }),
  };
  const sources = { engine, reportOf: () => ({ copies: 1, unreachable }) };
  const calls = moveCalls(sources, cluster === 'old' ? 'new' : 'old', cluster === 'old');
  return MoveFacts.create({ answering: true, callers: 'never', content: {}, calls });
}

const judge = (old: MoveFacts, fresh: MoveFacts, except: string[] = []) =>
  reportOf({ facts: old }, { services: [orders], facts: fresh }, { except });

it.each<[string, string, Called, Called, number?]>([
  ['yes', 'both agree again', [{}], [{}]],
  ['yes', 'the old site was not called either', [{ isRequested: false }], []],
  ['no', 'the request is missing', [{}], [{ isRequested: false }]],
  ['no', 'the consent is missing', [{}], [{ isAllowed: false }]],
  ['no', 'only a rule remembers the caller', [], []],
  [
    'no',
    'no address is listed',
    [{}],
    [{ addresses: [{ address: '10.0.0.1:80', refusal: 'not-listed' }] }],
  ],
  ['no', 'the caller has no path', [{}], [{}], 1],
])('says %s if %s', (verdict, _, old, fresh, unreachable) => {
  const facts = [factsOf('old', old), factsOf('new', fresh, unreachable)] as const;
  const obstacles = verdict === 'no' ? [{ code: 'uncallable', names: ['beijing'] }] : [];
  expect(judge(...facts)).toMatchObject({ verdict, obstacles });
  expect(judge(...facts, ['beijing']).verdict).toBe('yes');
});

it('does not know if the new site has an earlier version', () => {
  const report = judge(factsOf('old', [{}]), { ...factsOf('new', []), calls: undefined });
  expect(report).toMatchObject({ verdict: 'unknown', obstacles: [{ code: 'calls-unknown' }] });
});
