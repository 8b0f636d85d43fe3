// Tests what Dubbo's rules make of providers. The expected values are those of Dubbo's own consumers.

import { describe, expect, it } from 'vitest';
import { compareView } from '../../../codec/compare-view.ts';
import { dubboRoutesKey } from '../../../codec/dubbo/metadata.ts';
import { consumerViewOf } from '../consumer-view.ts';
import { FakeServer } from '../fake-server.fixture.ts';
import { orderApi, plain, providers, syncerAt, url } from '../site.fixture.ts';

/** Returns the node of a rule at `address`, as consoles write it. */
const urlRule = (address: string, query: string, folder = 'configurators'): [string, string] => {
  const text = `${address}/${orderApi}?category=${folder}&dynamic=false&version=1.0.0&${query}`;
  return [`/dubbo/${orderApi}/${folder}/${encodeURIComponent(text)}`, ''];
};
const yamlRule = (text: string, name = `${orderApi}:1.0.0:.configurators`): [string, string] => [
  `/dubbo/config/dubbo/${name}`,
  text,
];
const config = (item: string, version = 'v2.7'): [string, string] =>
  yamlRule(`{ configVersion: ${version}, configs: [{ ${item}, parameters: { disabled: true } }] }`);
const first = 'override://10.0.0.5:1';
const all = 'override://0.0.0.0';

/** Returns a site with providers at the ports 1 and 2. */
async function siteWith(...rules: readonly [string, string][]) {
  const server = new FakeServer();
  for (const port of [1, 2]) server.put(`${providers}/${url(port)}`, '');
  for (const [path, data] of rules) server.put(path, data);
  const syncer = syncerAt(server);
  await syncer.reconcile();
  const instances = () =>
    syncer.instances().toSorted((one, other) => one.instanceId.localeCompare(other.instanceId));
  return { server, syncer, instances };
}

describe('a rule of Dubbo', () => {
  it.each([
    ['for one address', [1], urlRule(first, 'disabled=true')],
    ['for all', [1, 2], urlRule(all, 'disabled=true')],
    ['for a port', [2], urlRule(`${all}:2`, 'disabled=true')],
    ['for an absent value', [1], urlRule('absent://10.0.0.5:1', 'disabled=true')],
    ['with a condition that holds', [1, 2], urlRule(all, 'disabled=true&~release=3.3.6')],
    ['with a condition that fails', [], urlRule(all, 'disabled=true&~release=2.7.0')],
    ['that is turned off', [], urlRule(first, 'disabled=true&enabled=false')],
    ['for another version', [], urlRule(first, 'disabled=true&version=2.0.0')],
    ['for another group', [], urlRule(first, 'disabled=true&group=vip')],
    ['for the consumers on a host', [], urlRule('override://10.0.0.5', 'disabled=true')],
    ['for a consuming application', [], urlRule(first, 'disabled=true&application=cart')],
    ['that providers apply', [], urlRule(first, 'disabled=true&side=provider')],
    ['in YAML', [1, 2], config('side: consumer')],
    ['in YAML for one provider', [2], config("side: consumer, providerAddresses: ['10.0.0.5:2']")],
    [
      'in YAML with a match',
      [1],
      config("side: consumer, match: { providerAddress: { wildcard: '*:1' } }", 'v3.0'),
    ],
    ['in YAML for a consumer', [], config('side: consumer, addresses: [10.0.0.5]')],
    ['in YAML that is turned off', [], config('side: consumer, type: disabled, enabled: false')],
    ['in YAML that providers apply', [], config('side: provider')],
    ['in bad YAML', [], yamlRule('configs: [')],
    ['in a list of URLs', [1], yamlRule(`['${first}/${orderApi}?disabled=true']`)],
    ['in a list of objects', [], yamlRule('[{ toString: 1 }]')],
    ['in a list with half a character', [], yamlRule('["\\ud800"]')],
  ])('%s disables the ports %j', async (_what, ports, rule) => {
    const { instances } = await siteWith(rule);
    const expected = [1, 2].map((port) => (ports.includes(port) ? 'OUTOFSERVICE' : 'UP'));
    expect(instances().map(({ status }) => status)).toEqual(expected);
  });

  it('changes the service when it comes and when it goes', async () => {
    const { server, syncer, instances } = await siteWith();
    const before = instances();
    const [path] = urlRule(first, 'disabled=true');
    for (const change of [() => server.put(path, ''), () => server.remove(path)]) {
      syncer.index.takeChangedServices();
      change();
      await syncer.reconcile();
      expect([...syncer.index.takeChangedServices()]).toEqual([before[0]?.serviceId]);
    }
    expect(instances()).toEqual(before);
  });

  it('applies in the order of host and priority, before YAML, and changes no identity', async () => {
    const { instances } = await siteWith(
      urlRule(first, 'weight=7&priority=-5&syncer-app=other&path=other'),
      urlRule(all, 'weight=20&priority=2&timeout=1'),
      urlRule(all, 'weight=30&priority=1'),
      urlRule('absent://0.0.0.0', 'serialization=java&find.retries=0'),
      yamlRule('configs: [{ side: consumer, parameters: { timeout: 900 } }]'),
    );
    const common = {
      serialization: 'hessian2',
      'find.retries': '0',
      timeout: '900',
      path: orderApi,
    };
    expect(instances().map(({ properties }) => properties)).toMatchObject([
      { ...common, weight: '7' },
      { ...common, weight: '20' },
    ]);
    expect(new Set(instances().map(({ serviceId }) => serviceId)).size).toBe(1);
  });

  const route = (rule: string) =>
    urlRule('route://0.0.0.0', `rule=${encodeURIComponent(rule)}`, 'routers');
  it.each([
    ['a route', [1, 2], route('=> host != 10.0.0.5')],
    ['a route for one consumer', [], route('host = 10.0.0.9 => host != 10.0.0.5')],
    [
      'parameters for the calls of an application',
      [],
      yamlRule(
        'configs: [{ side: consumer, parameters: { timeout: 9 } }]',
        'shop-orders.configurators',
      ),
    ],
    ['a mock', [1], urlRule(first, 'mock=force:return+null')],
    [
      'a condition',
      [1, 2],
      yamlRule("conditions: ['method = find => port = 1']", `${orderApi}:1.0.0:.condition-router`),
    ],
    [
      'a tag',
      [2],
      yamlRule("tags: [{ name: gray, addresses: ['10.0.0.5:2'] }]", 'shop-orders.tag-router'),
    ],
  ])('with %s is named, and is a difference for the ports %j', async (_what, ports, rule) => {
    const { syncer, instances } = await siteWith(rule);
    expect(syncer.index.rules.staying()).toHaveLength(1);
    const reasons = instances().map((instance) =>
      compareView(consumerViewOf(instance, plain), instance).map(({ reason }) => reason.key),
    );
    expect(reasons).toEqual(
      [1, 2].map((port) => (ports.includes(port) ? ['reason.view-dubbo-routes'] : [])),
    );
    expect(instances()[0]?.properties).not.toHaveProperty('mock');
  });

  it('with conditions for an application routes calls to its providers only since Dubbo 3', async () => {
    const { server, syncer, instances } = await siteWith(
      yamlRule("conditions: ['method = find => port = 1']", 'shop-orders.condition-router'),
    );
    server.put(`${providers}/${url(3, '&release=2.7.23')}`, '');
    await syncer.reconcile();
    const routed = instances().map(({ properties }) => dubboRoutesKey in properties);
    expect(routed).toEqual([true, true, false]);
  });

  it('is none if its protocol is empty', async () => {
    const { syncer } = await siteWith(urlRule('empty://0.0.0.0', '', 'routers'));
    expect(syncer.index.rules.staying()).toEqual([]);
  });
});
