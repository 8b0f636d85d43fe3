// The losses that each kind declares are exactly the values that do not survive a round trip.

import { expect, it, onTestFinished } from 'vitest';
import type { Instance, Service } from '../model/service.ts';
import { stampInstance } from '../model/stamp.ts';
import { systemClock } from '../support/clock.ts';
import { silentLogger } from '../support/logger.ts';
import { seededRandom } from '../support/random.ts';
import { driver as consul } from './drivers/consul/index.ts';
import type { RegistryDriver } from './driver.ts';
import { driver as eureka } from './drivers/eureka/index.ts';
import { runInProcess } from './plugin/in-process.ts';
import { driver as nacos } from './drivers/nacos/index.ts';
import { lossesByRules } from './plugin/content-rules.ts';
import { driver as servicecenter } from './drivers/servicecenter/index.ts';

const environment = { clock: systemClock, random: seededRandom(1), logger: silentLogger };
const options = { addresses: ['http://127.0.0.1:1'] };

function driverOf(create: (given: typeof options, from: typeof environment) => RegistryDriver) {
  const driver = create(options, environment);
  onTestFinished(() => driver.stop());
  return driver;
}

const schemas = [
  { id: 'small', summary: 's', text: 'swagger: 2.0' },
  { id: 'large', summary: 's', text: 'x'.repeat(9_000) },
];
const service: Service = {
  domain: 'default',
  project: 'default',
  environment: '',
  app: 'shop',
  name: 'orders',
  version: '1.0.0',
  serviceId: 's',
  alias: '',
  description: 'takes orders',
  level: 'BACK',
  status: 'UP',
  registerBy: 'SDK',
  framework: undefined,
  properties: { team: 'blue' },
  tags: {},
  schemas,
  paths: [],
};
const stamp = { originCluster: 'south', originService: 's', originInstance: 'i', epoch: 1 };
const properties = { zone: 'a', manual: 'm'.repeat(900) };
const copy: Instance = {
  serviceId: '',
  instanceId: 'i',
  endpoints: ['rest://10.0.0.1:80'],
  hostName: 'h',
  status: 'TESTING',
  properties: stampInstance(properties, stamp, undefined),
  version: '',
  healthCheck: undefined,
  dataCenterInfo: undefined,
};
const small = { ...copy, properties: stampInstance({ zone: 'a' }, stamp, undefined) };

it('a ServiceCenter has a place for everything', () => {
  expect(driverOf(runInProcess(servicecenter)).losses(copy, service)).toEqual([]);
});

it.each([
  ['Eureka', runInProcess(eureka)],
  ['Consul', runInProcess(consul)],
])('a %s loses the texts of schemas, and nothing of an instance', (_kind, create) => {
  const driver = driverOf(create);
  const value = schemas.map((each) => JSON.stringify(each)).join(', ');
  expect(driver.losses(copy, service)).toEqual([{ of: 'service', field: 'schemas', value }]);
  expect(driver.losses(copy, { ...service, schemas: schemas.slice(0, 1) })).toEqual([]);
});

it('a Nacos loses the largest properties, and what then has no room of the service', () => {
  const driver = driverOf(runInProcess(nacos));
  const plain = { ...service, schemas: [] };
  expect(driver.losses(small, plain)).toEqual([]);
  expect(driver.losses(copy, plain)).toEqual([
    { of: 'instance', field: 'properties', value: `manual=${properties.manual}` },
  ]);
  expect(driver.losses(small, { ...plain, description: 'd'.repeat(900) })).toMatchObject([
    { of: 'service', field: 'description' },
    { of: 'service', field: 'registerBy', value: 'SDK' },
    { of: 'service', field: 'properties', value: 'team=blue' },
  ]);
});

it('an external driver loses what its rules say, but never its own lease', () => {
  const rules = { drops: ['hostName', 'healthCheck'], statuses: ['UP', 'DOWN'] } as const;
  expect(lossesByRules(copy, rules)).toEqual([
    { of: 'instance', field: 'hostName', value: 'h' },
    { of: 'instance', field: 'status', value: 'TESTING' },
  ]);
  expect(lossesByRules(copy, {})).toEqual([]);
});
