// Copies that no application here can see, and the rules that are offered for them.

import { expect, it } from 'vitest';
import type { Service } from '../../daemon/model/service.ts';
import { scopeAt } from '../../daemon/registry/drivers/nacos/consumer-view.ts';
import { scopeOf } from '../../daemon/registry/drivers/servicecenter/consumer-view.ts';
import { byName, started } from './offered-services.ts';
import { service } from './one-engine.ts';

const open = { properties: { allowCrossApp: 'true' } };
const atNacos = (each: Service) => scopeAt(each, { projects: ['default'], group: 'DEFAULT_GROUP' });

/** `shop/orders` is registered here, with these changes. */
async function siteWith(natives: readonly Partial<Service>[], kind = 'servicecenter') {
  const site = await started(
    { ...byName, kind },
    { scopeOf: kind === 'nacos' ? atNacos : scopeOf },
  );
  const register = async (native: Partial<Service>): Promise<void> => {
    site.registry.putService({ ...service, ...native });
    await site.clock.advanceAsync(35_000);
  };
  for (const native of natives) await register(native);
  return {
    ...site,
    register,
    invisible: () => site.engine().status().invisible ?? [],
    kinds: () => Array.from(site.engine().differences(undefined), (each) => each.kind),
    copies: () =>
      [...site.registry.services.values()]
        .filter(({ instances }) => instances.size > 0)
        .map(({ service: { environment, app, name } }) => `${environment}/${app}/${name}`)
        .sort(),
  };
}

it.for<[string, Partial<Service>, Partial<Service>, string]>([
  ['app', {}, {}, '/shop/pay'],
  ['environment', { environment: 'production' }, {}, 'production/shop/pay'],
  ['environment', {}, { ...open, environment: 'testing' }, '/default/pay'],
])(
  'a copy in another %s is invisible until the offered rule applies',
  async ([part, native, copy, mended]) => {
    const { offer, invisible, kinds, importRules, copies } = await siteWith([native]);
    await offer('consul', [{ ...copy, at: 1 }]);
    expect(invisible()).toMatchObject([
      { cluster: 'consul', names: ['pay'], reason: { key: `reason.view-other-${part}` } },
    ]);
    expect(kinds()).toEqual(['invisible']);
    await importRules(invisible()[0]!.rule);
    expect([invisible(), kinds(), copies()]).toEqual([[], [], [mended]]);
  },
);

it.for<[string, Partial<Service>[], Partial<Service>]>([
  ['no application is registered', [], {}],
  ['one application has its app', [{}, { app: 'default' }], {}],
  ['it allows other apps', [{}], open],
  ['the registry drops its environment', [{}], { app: 'shop', environment: 'staging' }],
])('a copy is not called invisible if %s', async ([, natives, copy]) => {
  const { offer, invisible, kinds } = await siteWith(natives);
  await offer('consul', [{ ...copy, at: 1 }]);
  expect([invisible(), kinds()]).toEqual([[], []]);
});

it.for<Partial<Service>>([{ app: 'bank' }, { app: 'shop', environment: 'testing' }])(
  'does not warn of %o, which its own ServiceCenter keeps apart, too',
  async (copy) => {
    const { offer, invisible, engine } = await siteWith([{}]);
    await offer('servicecenter', [{ ...copy, at: 1 }]);
    expect(invisible()).toEqual([]);
    await offer('consul', [{ at: 2, name: 'mail' }]);
    const impaired = engine()
      .presence()
      .services.filter(({ origins }) => origins.some((one) => (one.impaired ?? 0) > 0));
    expect(impaired.map(({ key }) => key.name)).toEqual(['mail']);
  },
);

it('keeps its time, and ends when an application of that app registers', async () => {
  const { offer, invisible, register } = await siteWith([{}]);
  await offer('consul', [{ at: 1 }]);
  const { sinceMs } = invisible()[0]!;
  await offer('consul', [{ at: 1 }, { at: 2, name: 'mail' }]);
  expect(invisible()).toMatchObject([{ sinceMs, names: ['mail', 'pay'] }]);
  await register({ app: 'default' });
  expect(invisible()).toEqual([]);
});

it('offers rules that keep the present one, and rename nothing that is visible', async () => {
  const { offer, invisible, importRules, copies, found } = await siteWith([{}]);
  const rewrite = '{ action: include, endpoints: [{ from: 10.0.0.1, to: 10.0.0.7 }] }';
  await importRules(rewrite);
  await offer('consul', [
    { at: 1 },
    { ...open, at: 2, name: 'mail' },
    { at: 3, app: 'bank', name: 'ledger' },
    { at: 4, environment: 'testing', name: 'trial' },
  ]);
  await importRules(invisible()[0]!.rule, rewrite);
  expect(copies()).toEqual(['/default/mail', '/shop/ledger', '/shop/pay', '/shop/trial']);
  expect(found().pay).toEqual([7]);
});

it('is intended if a rule keeps the app, and not if it sets a wrong one', async () => {
  const { offer, kinds, importRules } = await siteWith([{}]);
  await offer('consul', [{ at: 1 }]);
  await importRules('{ action: include, rename: { app: "{app}" } }');
  expect(kinds()).toEqual([]);
  await importRules('{ action: include, rename: { app: shpo } }');
  expect(kinds()).toEqual(['invisible']);
});

it('is not reported during a move of this site', async () => {
  const { offer, engine, invisible, kinds } = await siteWith([{}]);
  engine().setMove({ from: 'consul', to: 'a' });
  await offer('consul', [{ at: 1 }]);
  expect([invisible(), kinds()]).toEqual([[], []]);
});

it('names allowCrossApp if the service of an application here lacks it', async () => {
  const { offer, kinds } = await siteWith([{}]);
  await offer('servicecenter', [{ ...open, at: 1, app: 'shop', name: 'orders' }]);
  expect(kinds()).toEqual(['incomplete']);
});

it('another group at a Nacos is invisible, unless it was a group at its origin', async () => {
  const { offer, invisible } = await siteWith([{ app: 'default' }], 'nacos');
  await offer('servicecenter', [{ at: 1, app: 'shop' }]);
  await offer('nacos', [{ at: 2, app: 'SEATA_GROUP', name: 'seata' }]);
  expect(invisible()).toMatchObject([
    { names: ['pay'], reason: { key: 'reason.view-other-group' } },
  ]);
});

it('counts as impaired in the matrix', async () => {
  const { offer, engine } = await siteWith([{}]);
  await offer('consul', [{ at: 1 }]);
  const impaired = engine()
    .presence()
    .services.flatMap(({ origins }) => origins.map((one) => one.impaired ?? 0));
  expect(impaired).toEqual([1]);
});
