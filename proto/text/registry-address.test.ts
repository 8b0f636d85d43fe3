import { expect, it } from 'vitest';
import { pagePathOf } from './registry-address.ts';

it.each([
  ['http://sc:30100/sc/services', '/sc/services', 'http://sc:30100'],
  ['sc:30103/#!/sc/services', '/#!/sc/services', 'http://sc:30100'],
  ['http://n:8848/nacos/#/serviceManagement', '/nacos/#/serviceManagement', 'http://n:8848/nacos'],
  ['http://c:8500/ui/dc1/services/', '/ui/dc1/services', 'http://c:8500'],
])('finds the path of a web page in %s', (address, path, instead) => {
  expect(pagePathOf(address)).toEqual({ path, instead });
});

it.each(['http://sc:30100/', 'http://e:8761/eureka/', 'e/eureka/v2', 'n:8848/nacos', 'http://'])(
  'finds none in %s',
  (address) => expect(pagePathOf(address)).toBeUndefined(),
);
