// At a ServiceCenter, a copy gets a new id with each new address, because go-chassis keeps the first address of an id.

import { expect, it } from 'vitest';
import { byName, started } from './offered-services.ts';

const toGateway = '{ action: include, endpoints: [{ from: 10.0.0.1, to: 10.0.0.7 }] }';
const at = (host: number) => [{ at: 1, endpoints: [`rest://10.0.0.${host}:8080`] }];

async function site(kind = 'servicecenter') {
  const all = await started({ ...byName, kind });
  const ids = () =>
    [...all.registry.services.values()].flatMap(({ instances }) => [...instances.keys()]);
  return { ...all, ids };
}

it('follows its original and the rules, and callers have a copy all the time', async () => {
  const { offer, importRules, ids, found, clock, engine } = await site();
  await offer('eureka', at(2));
  const seen = ids();
  let fewest = 1;
  let timer = clock.after(1, function look() {
    fewest = Math.min(fewest, ids().length);
    timer = clock.after(1, look);
  });
  for (const [host, change] of [
    [1, () => offer('eureka', at(1))],
    [7, () => importRules(toGateway)],
    [1, () => importRules()],
  ] as const) {
    await change();
    expect(found()).toEqual({ pay: [host] });
    expect(ids()).not.toEqual([seen.at(-1)]);
    seen.push(...ids());
  }
  timer.cancel();
  expect([fewest, new Set(seen).size]).toEqual([1, 3]);
  expect(engine().held()).toEqual([]);
});

it('leaves callers all copies if the plain port of each gets another scheme', async () => {
  const { offer, registry, ids, clock, engine } = await site();
  const withPlain = (scheme: string) =>
    Array.from({ length: 20 }, (_, index) => ({
      at: index + 1,
      serviceId: 'pay',
      endpoints: [
        `${scheme}://10.0.0.${index + 1}:8080`,
        `rest://10.0.0.${index + 1}:8443?sslEnabled=true`,
      ],
    }));
  const listed = (index: number) =>
    [...registry.services.values()].flatMap(({ instances }) =>
      Array.from(instances.values(), ({ instance }) => instance.endpoints[index]),
    );
  await offer('eureka', withPlain('rest'));
  let fewest = 20;
  let timer = clock.after(1, function look() {
    fewest = Math.min(fewest, new Set(listed(1)).size);
    timer = clock.after(1, look);
  });
  await offer('eureka', withPlain('http'));
  await clock.advanceAsync(2_000);
  timer.cancel();
  expect([fewest, ids().length, engine().held()]).toEqual([20, 20, []]);
  expect(listed(0).filter((each) => each?.startsWith('http:'))).toHaveLength(20);
});

it('is kept across a restart, also by a copy that has had a rule from its start', async () => {
  const { offer, importRules, restart, ids, found } = await site();
  await importRules(toGateway);
  await offer('eureka', [{ at: 1 }, { at: 2 }]);
  const moved = [{ at: 1 }, { at: 2, endpoints: ['rest://10.0.0.3:8080'] }];
  await offer('eureka', moved);
  const before = ids();
  expect(before.map(({ length }) => length)).toEqual([32, 41]);
  await restart();
  await importRules(toGateway);
  await offer('eureka', moved);
  expect([ids(), found()]).toEqual([before, { pay: [3, 7] }]);
});

it('is also given to an instance that has left, and is back at another address', async () => {
  const { offer, leave, ids } = await site();
  await offer('eureka', at(1));
  const before = ids();
  await leave('eureka', 1);
  expect(ids()).toEqual([]);
  await offer('eureka', at(2));
  expect(ids()).toHaveLength(1);
  expect(ids()).not.toEqual(before);
});

it('does not keep a copy from being renamed, excluded or removed', async () => {
  const { offer, leave, importRules, found } = await site();
  await offer('eureka', at(1));
  await offer('eureka', at(2));
  await importRules('{ action: include, match: { service: pay }, rename: { service: far } }');
  expect(found()).toEqual({ far: [2] });
  await importRules('{ action: exclude }');
  expect(found()).toEqual({});
  await importRules();
  expect(found()).toEqual({ pay: [2] });
  await leave('eureka', 1);
  expect(found()).toEqual({});
});

it('waits for the end of a pause', async () => {
  const { offer, found, engine, clock } = await site();
  await offer('eureka', at(1));
  engine().pause('eureka');
  await offer('eureka', at(2));
  expect(found()).toEqual({ pay: [1] });
  engine().resume('eureka');
  await clock.advanceAsync(3_000);
  expect(found()).toEqual({ pay: [2] });
});

it('is not given at other registries', async () => {
  const { offer, ids, found } = await site('consul');
  await offer('eureka', at(1));
  const before = ids();
  await offer('eureka', at(2));
  expect([ids(), found()]).toEqual([before, { pay: [2] }]);
});
