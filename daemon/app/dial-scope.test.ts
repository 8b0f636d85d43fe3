import { expect, it } from 'vitest';
import { loadConfig } from '../config/load.ts';
import { compileDialPolicy } from '../model/dial-policy.ts';
import { useDns } from '../support/dns.fixture.ts';
import { MachineScope } from './dial-scope.ts';
import { reservedPorts } from './reserved-ports.ts';

useDns((host) => (host === 'nacos.test' ? ['192.0.2.1', '192.0.2.2'] : []));

it('says nothing until it knows the addresses of the registry, and then forbids all own ports', async () => {
  const { config } = loadConfig({
    flags: {},
    environment: {
      SYNCER_SC_PLUGIN: 'nacos',
      SYNCER_SC_ADDR: 'http://nacos.test:8848',
      SYNCER_ETCD_ADDR: 'http://unknown.test:2379',
      SYNCER_UI_ADDR: '127.0.0.1:8001',
      SYNCER_METRICS_ADDR: '0.0.0.0:8002',
      SYNCER_CALLS_ADVERTISE: '192.0.2.50',
    },
    readFile: () => '',
    machine: { hostname: 'alpha', stateRoot: '/state/syncer' },
  });
  const scope = new MachineScope({ monotonicMs: () => 0 });
  expect(scope.read([])).toBeUndefined();
  scope.started({ reserved: () => reservedPorts(config!), isStopped: () => false });
  expect(scope.read([])).toBeUndefined();
  await expect.poll(() => scope.read([])).toBeDefined();

  const serve = ['192.0.2.0/24:1-65535', '127.0.0.1:1-65535'];
  const refusalOf = compileDialPolicy({ ...scope.read([])?.policy, serve });
  const openAt = (ip: string, ...ports: number[]) => ports.filter((port) => !refusalOf(ip, port));
  expect(openAt('192.0.2.2', 7848, 8848, 9848, 9849, 8080)).toEqual([8080]);
  expect(openAt('192.0.2.3', 8848, 2379, 2380, 21_000)).toEqual([8848, 21_000]);
  expect(openAt('192.0.2.50', 21_000, 8080)).toEqual([8080]);
  expect(openAt('127.0.0.1', 30_190, 30_191, 30_192, 8001, 8002, 21_999, 8080)).toEqual([8080]);
});
