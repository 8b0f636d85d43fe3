import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { findRegistry } from '../../../proto/probes/find-registry.ts';
import { findRedirect } from '../../../proto/probes/registry-probe.ts';
import { systemClock as clock } from '../../support/clock.ts';
import { silentLogger as logger } from '../../support/logger.ts';
import { systemRandom as random } from '../../support/random.ts';
import { createDriver } from './drivers.ts';

it.for([
  ['servicecenter', ''],
  ['eureka', '/eureka'],
  ['consul', ''],
  ['nacos', '/nacos'],
  ['nacos', ''],
  ['kubernetes', ''],
] as const)('a redirect before %s%s gives the new address', async ([kind, path]) => {
  const moved = 'https://127.0.0.1:1';
  const server = createServer(({ url = '' }, response) => {
    response.writeHead(301, { location: moved + url }).end('<html>Moved Permanently</html>');
  }).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`;
  const login = kind === 'kubernetes' && { credentials: { token: 'test' } };
  const registry = { addresses: [address], cluster: 'north', pollMinMs: 100, ...login };
  const driver = createDriver(kind, { registry }, { clock, random, logger });
  onTestFinished(() => driver.stop());

  const detail = await new Promise<string>((resolve) => {
    driver.start({
      changed: () => undefined,
      condition(now) {
        if (now.state === 'unknown' && now.reason !== 'starting') resolve(now.detail);
      },
    });
  });
  expect(detail).toContain(`redirects to ${moved}`);
  expect(await findRedirect(driver.facts().address, detail)).toBe(moved + path);
  expect((await findRegistry(address, { kind })).detail.instead).toBe(moved + path);
});
