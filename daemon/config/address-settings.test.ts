import { expect, it } from 'vitest';
import { usualPorts } from '../../proto/text/registry-address.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { kinds } from '../registry/catalog/kinds.ts';
import type { ConfigInput } from './input.ts';
import { ConfigFile } from './live/file.ts';
import { describeProblem } from './problems.ts';
import { createSealing } from './sealing.ts';

const t = createTranslator('en');

function fileWith({ flags, ...rest }: Partial<ConfigInput> = {}): ConfigFile {
  const machine = { hostname: 'alpha', stateRoot: '/state', home: '/home/ada' };
  return new ConfigFile({
    flags: { ...flags, config: 'syncer.yaml' },
    environment: {},
    readFile: () => '{}\n',
    machine,
    ...rest,
  });
}

const login = (password: string) => ({ credentials: { account: 'ada', password } });
const zones = { kind: 'eureka', addresses: ['http://a:8761/eureka', 'http://b:8761/eureka'] };

it.each<[string, object]>([
  [
    'zookeeper://a:2181?backup=b:2181,c:2182&group=prod',
    {
      kind: 'zookeeper',
      addresses: ['http://a:2181', 'http://b:2181', 'http://c:2182'],
      options: { dubboRoot: '/prod' },
    },
  ],
  ['zookeeper://a,b/apps', { addresses: ['http://a', 'http://b/apps'] }],
  ['zookeeper://ada:hunter%402@a:2181', login('hunter%402')],
  [
    'zookeeper://a:1/org.apache.dubbo.registry.RegistryService?pid=7',
    { addresses: ['http://a:1'] },
  ],
  [
    'nacos://a?backup=b,[::1]:1&namespace=007&amp;username=ada&password=@ &hunter,2',
    {
      kind: 'nacos',
      addresses: ['http://a:8848', 'http://b:8848', 'http://[::1]:1'],
      options: { namespace: '007' },
      ...login('@ &hunter,2'),
    },
  ],
  ['NACOS://a:1?contextPath=n&namespace=&secretKey=hunter2', { addresses: ['http://a:1/n'] }],
  [
    'consul://a?token=hunter2',
    { kind: 'consul', addresses: ['http://a:8500'], credentials: { token: 'hunter2' } },
  ],
  [
    'http://ada:hunter%402@a:8761/eureka/, http://ada:hunter%402@b:8761/eureka/',
    { ...zones, ...login('hunter@2') },
  ],
  [
    'http://ada:1,@/#?%！hunter@a:8761/eureka/,http://b:8761/eureka/',
    { ...zones, ...login('1,@/#?%！hunter') },
  ],
  ['ada:hunter2@a:8761/eureka,ada:hunter2@b:8761/eureka', { ...zones, ...login('hunter2') }],
  ['http://ada:hunter?a=b@a:1', login('hunter?a=b')],
  ['http://a:1/x@y/eureka', { addresses: ['http://a:1/x@y/eureka'] }],
])('takes %s from a flag, a variable, the file and an edit', (address, registry) => {
  const file = fileWith();
  const items = address.split(',');
  for (const { config, ...shown } of [
    fileWith({ flags: { scAddr: address } }).load(undefined),
    fileWith({ environment: { SYNCER_SC_ADDR: `"${address}" # ours` } }).load(undefined),
    file.load(`registry.addresses: ${JSON.stringify(items)}\n`),
    file.load(file.edited('', [{ key: 'registry.addresses', value: items }])),
  ]) {
    expect(shown.problems).toEqual([]);
    expect(config?.registry).toMatchObject(registry);
    expect(JSON.stringify(shown)).not.toContain('hunter');
  }
});

it.each([
  [{ scAddr: 'nacos://a|nacos://b' }, 'more than one registry'],
  [{ scAddr: 'nacos://a', scPlugin: 'zk' }, 'is for nacos'],
  [{ scAddr: 'http://a:1?token=hunter2' }, 'the parameter token'],
  [
    { scAddr: 'http://a:hunter2@a:1,http://a:hunter3@b:1' },
    'different values for registry.credentials.password',
  ],
  [{ scAddr: 'nacos://a?username=a&password=${PASSWORD}' }, 'placeholder'],
])('refuses %j', (flags, text) => {
  const loaded = fileWith({ flags }).load(undefined);
  expect(loaded.problems.map((one) => describeProblem(one, t).text)).toEqual([
    expect.stringContaining(text),
  ]);
  expect(JSON.stringify(loaded)).not.toContain('hunter');
});

it('ranks what an address says with its layer, and names what it does not use', () => {
  const yaml =
    'registry:\n  addresses: nacos://ada:x@a?namespace=one&timeout=5\n  options: { namespace: two, pageSize: 9 }\n';
  const { config, notices } = fileWith().load(yaml);
  expect(config?.registry.options.namespace).toBe('two');
  expect(notices.map(({ key, parameters }) => t(key, parameters)).join()).toMatch(
    /not used: timeout.*namespace is set/,
  );
  const overridden = fileWith({ flags: { scAddr: 'nacos://b?namespace=three' } }).load(yaml).config;
  expect(overridden?.registry.options).toEqual({ namespace: 'three', pageSize: 9 });
  expect(overridden?.registry.credentials).toEqual({});
});

it('seals the password of an address, and keeps its settings when the servers are edited', () => {
  const file = fileWith({ sealing: createSealing(Buffer.alloc(32)) });
  const yaml = 'registry:\n  addresses: nacos://ada:hunter2@a?namespace=one\n';
  const edited = file.edited(yaml, [{ key: 'registry.addresses', value: ['http://b:8848'] }]);
  for (const text of [file.sealed(yaml), file.sealed(edited)]) {
    expect(text).not.toContain('hunter2');
    expect(file.load(text).config?.registry).toMatchObject({
      kind: 'nacos',
      options: { namespace: 'one' },
      ...login('hunter2'),
    });
  }
});

it('has the usual ports of the drivers', () => {
  const plain = Object.values(kinds).filter(({ kind }) => kind !== 'kubernetes');
  expect(usualPorts).toEqual(
    new Map(plain.map(({ kind, address }) => [kind, Number(new URL(address.usual).port)])),
  );
});
