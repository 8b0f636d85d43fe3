// The engine of backend.fixture.ts: it gives fixed answers, and records every order.

import { because } from '../../model/reason.ts';
import { originCounts } from '../../model/service-presence.fixture.ts';
import { registered } from '../../move/report/report.fixture.ts';
import type { InstanceRow, SyncEngine, SyncStatus } from '../../sync/types.ts';
import { inventoryOf } from '../../sync/views/rule-inventory.fixture.ts';
import { instanceRow, startedMs } from './samples.fixture.ts';

export const never = (): never => {
  throw new Error('the control API must not call this');
};

export function engineOf(
  backend: () => { status: SyncStatus; rows: readonly InstanceRow[]; engine: SyncEngine },
  order: (text: string) => void,
  listen: (listener: () => void) => () => void,
  more: Partial<SyncEngine> = {},
): SyncEngine {
  return {
    incidents: [],
    originalEndpoints: () => [],
    get exportSource(): never {
      return never();
    },
    start: never,
    stop: never,
    peer: never,
    setRules: never,
    setMove: never,
    setSelective: never,
    setSuccessions: never,
    acceptKey: never,
    confirmState: never,
    siteServices: (site) => [
      registered('orders', '10.0.0.1:80', ...(site === 'beijing' ? [] : ['10.0.0.2:80'])),
      ...(site === 'beijing' ? [registered('=tax', '10.0.0.3:80')] : []),
    ],
    copiedServices: () => [],
    extendLeases: never,
    close: never,
    reopen: never,
    closing: (site) =>
      site === 'wuhan' || site === undefined
        ? [{ ...instanceRow(1).key, copies: 3, isRemoved: true }]
        : [],
    status: () => backend().status,
    services: () => [
      {
        ...instanceRow(1).key,
        name: 'payments',
        serviceId: 's-1',
        madeBy: 'native',
        nativeInstances: 2,
        foreignInstances: { shanghai: 3 },
      },
      {
        ...instanceRow(1).key,
        name: 'Orders',
        serviceId: 's-2',
        madeBy: 'shanghai',
        nativeInstances: 0,
        foreignInstances: { shanghai: 5, 'lab-1': 1 },
      },
    ],
    presence: () => ({
      site: 'beijing',
      peers: ['lab-1', 'shanghai'],
      current: new Set(['beijing', 'lab-1', 'shanghai']),
      limited: new Set(),
      services: backend()
        .engine.services()
        .map((row) => ({
          key: row,
          serviceId: row.serviceId,
          origins: Object.entries<number>({
            beijing: row.nativeInstances,
            ...row.foreignInstances,
          }).map(([site, count]) => originCounts(site, count)),
        })),
    }),
    outages: () => [],
    dismissServices: (names = []) => names,
    knownServices: () =>
      ['beijing', 'shanghai'].map((site) => {
        const key = { ...instanceRow(1).key, name: 'payments' };
        return { ...key, cluster: site, origin: key, instances: 2, included: true, rule: '' };
      }),
    differences: () => [],
    *prepare() {
      yield;
    },
    trace: () => ({}),
    frameworkFacts: () => undefined,
    rewrittenAt: () => [],
    knowsMove: () => false,
    allowsCalls: () => false,
    importedCalls: () => undefined,
    callChains: () => [],
    callRequests: () => [],
    toolCopies: () => [],
    *keptAtHome() {
      yield;
      return [];
    },
    instances: ({ cluster, state, text }) =>
      backend().rows.filter(
        (row) =>
          (cluster === undefined || row.originCluster === cluster) &&
          (state === undefined || row.state === state) &&
          (text === undefined ||
            row.key.name.includes(text) ||
            row.instance.instanceId.includes(text) ||
            row.originInstanceId.includes(text)),
      ),
    instanceSteps: () => [],
    serviceSteps: (isMeant) =>
      isMeant({ ...instanceRow(1).key, name: 'payments' }, 's-1')
        ? [{ timeMs: startedMs, code: 'native', text: because('application-in-it') }]
        : [],
    refusedSteps: () => [],
    *planInSteps(rules) {
      yield;
      return {
        items: [
          {
            action: 'remove',
            cluster: 'shanghai',
            service: instanceRow(1).key,
            originInstanceId: 'o-1',
            instanceId: 'i-1',
            reason:
              rules === undefined
                ? because('tombstone', { revision: 812 })
                : because('excluded', { rule: 'no-lab' }),
            held: false,
            changes: [],
          },
        ],
        unchanged: 211,
        leftOut: [{ reason: because('excluded', { rule: 'no-lab' }), count: 2 }],
        offers: [
          {
            everybody: false,
            clusters: ['shanghai'],
            rule: 'for-shanghai',
            services: [instanceRow(1).key],
            instances: 3,
          },
        ],
      };
    },
    ruleInventory: () => inventoryOf({}),
    held: () => [
      {
        id: '3f1c',
        cluster: 'shanghai',
        originServiceId: 's-1',
        originInstanceId: 'o-1',
        heldSinceMs: startedMs,
        reason: because('absent', { cluster: 'shanghai' }),
        decision: 'waiting',
        service: 'orders',
        endpoint: 'rest://10.1.0.7:8080',
      },
    ],
    approve: async (selection) => {
      order(`approve ${JSON.stringify(selection)}`);
      return 1;
    },
    keep: async (selection, untilMs) => {
      order(`keep ${JSON.stringify(selection)} ${untilMs === undefined ? 'always' : 'until'}`);
      return 1;
    },
    pause: (site, _untilMs, by) =>
      order(`pause ${site ?? 'all'}${by?.via === 'token' ? ` by ${by.name}` : ''}`),
    quarantine: (site, isOn) => order(`quarantine ${site} ${isOn}`),
    quarantineEffect: () => ({ copies: 3, losing: ['shop/orders 1.0.0'], unlisted: 0 }),
    stopWaiting: () => Promise.resolve(false),
    resume: (site) => order(`resume ${site ?? 'all'}`),
    lookup: () => [],
    lookupOffered: () => [],
    tryAddresses: async () => ({ addresses: [], omitted: 0 }),
    tryInstances: async () => new Map(),
    exported: () => undefined,
    asked: () => undefined,
    onChange: listen,
    ...more,
  };
}
