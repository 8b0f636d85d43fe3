import { expect, it } from 'vitest';
import type { Instance, StringMap } from '../../model/service.ts';
import { withoutUncopied } from '../../model/stamp.ts';
import { secretNamesIn } from '../../registry/codec/uncopied-fields.ts';
import { blankService, leaseCheck } from './copy.ts';
import { instanceWithoutSecrets, serviceWithoutSecrets, withoutCredentials } from './secrets.ts';

const instanceWith = (properties: StringMap): Instance => ({
  serviceId: 's',
  instanceId: '1',
  endpoints: ['rest://10.0.0.1:80?sslEnabled=true'],
  hostName: 'host',
  status: 'UP',
  properties,
  healthCheck: undefined,
  dataCenterInfo: undefined,
  version: '',
});

function crossing(properties: StringMap, allowed?: readonly string[]) {
  const exported = instanceWithoutSecrets(instanceWith(properties), allowed).properties;
  return [withoutUncopied(exported), secretNamesIn(exported)];
}

it.each([
  ...['user.password', 'db.secret', 'apiKey', 'API_KEY', 'x-api-key', 'APIKEY', 'DB_PASS', 'dbPwd'],
  ...['token', 'accessToken', 'client_secret', 'secretAccessKey', 'private-key', 'credentials'],
  ...['Authorization', 'password2', 'passwordHash', 'secret.value', 'keystore.passphrase'],
])('keeps %s at home, and names it', (key) => {
  expect(crossing({ [key]: 'hunter2', zone: 'a' })).toEqual([{ zone: 'a' }, [key]]);
});

it.each([
  ...['user.name', 'publickey', 'routingKey', 'key', 'secretName', 'token.url', 'max_tokens'],
  ...['resetPassword.timeout', 'accessKeyId', 'bypass', 'proxy_pass', 'compass', 'secure'],
])('lets %s cross', (key) => {
  const instance = instanceWith({ [key]: 'text' });
  expect(instanceWithoutSecrets(instance)).toBe(instance);
});

it.each<StringMap>([
  { requiresToken: 'true', password: '' },
  { side: 'provider', interface: 'a.Api', token: 'abc', 'default.token': 'abc' },
  { 'dubbo.metadata.revision': '1', token: 'abc' },
  { urls: '["dubbo://10.0.0.1:20880/a.Api?token=abc&side=provider"]' },
  { home: 'http://host:80/@team', page: 'http://[fd00::1]:80/@team', options: '-Xmx1g -Dzone=a' },
  { owner: '{"home":"http://host:80","mail":"a@example.com"}' },
])('lets switches, and what a call needs, cross: %j', (properties) => {
  expect(crossing(properties)).toEqual([properties, []]);
});

it.each([
  ['mysql://app:p@ss@db:3306/shop', 'mysql://db:3306/shop'],
  ['jdbc:mysql://db/shop?password=x&ssl=true', 'jdbc:mysql://db/shop?ssl=true'],
  ['https://host/health?access_token=x', 'https://host/health'],
  ['Server=db;Password=x;Database=shop', 'Server=db;Database=shop'],
  ['https://u:ab/x@h/y', 'https://h/y'],
  ['https://u:ab#x@h/y', 'https://h/y'],
  ['jdbc:oracle:thin:scott/x@h:1521:shop', 'jdbc:oracle:thin:@h:1521:shop'],
  ['root:x@tcp(h:3306)/shop', 'tcp(h:3306)/shop'],
  ['host=h user=a password=x', 'host=h user=a'],
  ['-Xmx1g -Ddb.password=x', '-Xmx1g'],
  ['Module required username="a" password="x y";', 'Module required username="a"'],
  ['{"db":{"password":"x"}}', undefined],
  ['-----BEGIN EC PRIVATE KEY-----\nx', undefined],
])('finds the secret in the value %j', (note, rest) => {
  expect(crossing({ note })).toEqual([{ note: rest }, ['note']]);
});

it('takes single tags out of those of a Consul', () => {
  const tags = (...list: string[]) => ({ 'consul-tags': JSON.stringify(list) });
  expect(crossing(tags('blue', 'user.password=x', 'secure=false'))).toEqual([
    tags('blue', 'secure=false'),
    ['user.password'],
  ]);
});

it('cleans endpoints and the health check', () => {
  const { endpoints, healthCheck, properties } = instanceWithoutSecrets({
    ...instanceWith({ 'syncer-not-copied': 'labels' }),
    endpoints: ['rest://10.0.0.1:80?apiKey=x&sslEnabled=true'],
    healthCheck: { ...leaseCheck(60), url: 'http://a:b@host/health' },
  });
  expect([endpoints, healthCheck?.url, properties['syncer-not-copied']]).toEqual([
    ['rest://10.0.0.1:80?sslEnabled=true'],
    'http://host/health',
    'labels,secret:endpoints,secret:healthCheck',
  ]);
});

it('cleans the properties, tags and paths of a service', () => {
  const service = serviceWithoutSecrets({
    ...blankService,
    description: 'Log in with password=hunter2',
    properties: { password: 'hunter2' },
    tags: { apiKey: 'hunter2', tier: 'gold' },
    paths: [{ path: '/', property: { token: 'hunter2' } }],
  });
  expect(JSON.stringify(service)).not.toContain('hunter2');
  expect(service.tags).toEqual({ tier: 'gold' });
  expect(secretNamesIn(service.properties)).toEqual(['apiKey', 'description', 'password', 'token']);
});

it('lets only those cross that a rule names', () => {
  expect(crossing({ 'user.password': 'x', apiKey: 'y' }, ['user.*'])).toEqual([
    { 'user.password': 'x' },
    ['apiKey'],
  ]);
});

it.each([
  ['rest://10.0.0.1:80?sslEnabled=false', 'rest://10.0.0.1:80?sslEnabled=false'],
  ['rest://10.0.0.1:80?a=eyJhbGciOi.eyJzdWIiOi.x', 'rest://10.0.0.1:80'],
  ['run x=1 PWD=2', 'run x=1'],
])('looks for secrets among the parameters of %s', (text, expected) => {
  expect(withoutCredentials(text)).toBe(expected);
});
