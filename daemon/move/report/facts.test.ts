import { describe, expect, it, vi } from 'vitest';
import type { SyncStatus } from '../../sync/types.ts';
import { peerStatus, syncStatus } from '../../api/control/samples.fixture.ts';
import { originDigest } from './content.ts';
import type { FactSources } from './fact-sources.ts';
import { createMoveFacts } from './facts.ts';
import { inventoryOf, registered, serviceOf } from './report.fixture.ts';

const names = ['orders', 'server'];

function siteOf(
  kind: string,
  consumersOf: FactSources['consumersOf'],
  more: Partial<SyncStatus> = {},
  isRestricted = false,
) {
  const registry = { ...syncStatus().registry, kind, address: 'http://10.0.0.5:8761/eureka' };
  const clock = { ms: 0, nowMs: () => 0, monotonicMs: () => clock.ms };
  const facts = createMoveFacts({
    clock,
    consumersOf,
    reportOf: () => undefined,
    engine: {
      callRequests: () => [],
      ruleInventory: inventoryOf,
      status: () => syncStatus({ cluster: 'old', registry, ...more }),
      services: () =>
        names.map((name) => ({
          ...serviceOf(name),
          madeBy: 'native',
          nativeInstances: 1,
          foreignInstances: {},
        })),
      siteServices: (site) =>
        site === 'old'
          ? [
              {
                ...registered('orders', '10.0.0.1:8761'),
                isRestricted,
                withheldBy: () => (isRestricted ? ['private'] : []),
              },
              registered('server', '10.0.0.5:8761'),
            ]
          : [],
      copiedServices: () => [],
      differences: () => [],
    },
  });
  return {
    clock,
    ask: (asker: 'here' | 'peer' = 'here') =>
      facts({ other: 'new', wantsPlaces: true, site: 'new' }, asker),
  };
}

describe('the facts of a site', () => {
  const shop = () => Promise.resolve([{ name: 'shop' }]);
  const move = { from: 'old', to: 'new' };

  it('tell another site nothing about a service that export rules restrict', async () => {
    const site = siteOf('nacos', shop, { move }, true);
    const { callers, services } = await site.ask('peer');
    expect(callers).toBe('not-asked');
    expect(services.flatMap(({ origins }) => origins)).toEqual([originDigest('old', 'server')]);
    expect(await site.ask()).toMatchObject({ callers: 'told', services: { length: 2 } });
  });

  it('name callers to another site only during a recorded move', async () => {
    expect(await siteOf('nacos', shop).ask('peer')).toMatchObject({
      callers: 'not-asked',
      callerNames: [],
    });
    const announced = siteOf('nacos', shop, { moves: [move] });
    expect(await announced.ask('peer')).toMatchObject({ callers: 'not-asked', callerNames: [] });
    const moving = siteOf('nacos', shop, { move });
    expect(await moving.ask('peer')).toMatchObject({ callers: 'told', callerNames: ['shop'] });
  });

  it.each([
    ['nacos', 'failed'],
    ['zookeeper', 'partly'],
    ['eureka', 'never'],
  ])('do not take the silence of %s for "nobody asks"', async (kind, callers) => {
    expect(await siteOf(kind, () => Promise.resolve(undefined)).ask()).toMatchObject({ callers });
  });

  it('use a tenth of the time of the registry', async () => {
    const consumersOf = vi.fn(() => {
      site.clock.ms += 500;
      return shop();
    });
    const site = siteOf('nacos', consumersOf);
    await Promise.all([site.ask(), site.ask()]);
    site.clock.ms += 9_000;
    await site.ask();
    expect(consumersOf).toHaveBeenCalledTimes(2);
    site.clock.ms += 1_000;
    await site.ask();
    expect(consumersOf).toHaveBeenCalledTimes(4);
  });

  it('name an external driver, the copies of other tools, and blind spots', async () => {
    const registry = { ...syncStatus().registry, kind: 'file', findings: { 'of-consul-k8s': '1' } };
    const site = siteOf('file', undefined, { registry, blindSpots: { unreadable: ['/a'] } });
    expect((await site.ask()).content?.places).toEqual([
      { kind: 'unreadable', name: 'file' },
      { kind: 'instances', name: 'consul-k8s' },
      { kind: 'blind-spot', name: '/a' },
    ]);
  });

  it('name the rule that withholds a service, and the service only here', async () => {
    const site = siteOf('eureka', undefined, { move }, true);
    const exclusion = { rule: 'private', instances: 1 };
    expect((await site.ask()).exclusions).toEqual([{ ...exclusion, services: ['orders'] }]);
    expect((await site.ask('peer')).exclusions).toEqual([{ ...exclusion, services: [] }]);
  });

  it('mark the server of Eureka', async () => {
    expect((await siteOf('eureka', undefined).ask()).services).toMatchObject([
      { origins: [originDigest('old', 'server')], callers: [], isRegistry: true },
    ]);
  });

  it.each([
    [{}, {}, 2],
    [{ withdrawn: true }, {}, 7],
    [{}, { link: 'silent' as const }, undefined],
  ])('count the missing copies: %j %j', async (status, peer, missingCopies) => {
    const peers = [peerStatus({ cluster: 'new', instances: 5, withheld: 2, ...peer })];
    const facts = await siteOf('eureka', undefined, { ...status, peers }).ask();
    expect(facts.missingCopies).toBe(missingCopies);
  });
});
