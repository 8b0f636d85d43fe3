import { expect, it } from 'vitest';
import { silentLogger } from '../../../support/logger.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import { createApi } from './api.ts';
import type { EurekaClient } from './client.ts';
import { eurekaSettings } from './options.ts';
import { createServerMonitor } from './server-monitor.ts';

// A server that expects a renewal every 10 s (`expectedClientRenewalIntervalSeconds`).
it.each([
  ['Spring Cloud', '<td>Renews threshold</td>\n<td>1,020</td></tr><tr><td>Renews (last min)</td>'],
  ['Netflix', 'Renews threshold: 1020, Renews (last min):  7</hr>'],
  ['a hidden dashboard', ''],
])('knows from %s how often copies must be renewed', async (who, page) => {
  const http = {
    address: { basePath: '/eureka' },
    call: ({ expects }: { readonly expects: string }) =>
      Promise.resolve({ kind: 'ok', status: 200, body: expects === 'page' ? page : '' }),
  } as unknown as EurekaClient;
  const clock = new VirtualClock();
  const settings = eurekaSettings({ addresses: ['http://eureka:8761'] });
  const monitor = createServerMonitor(createApi(http, settings), settings, clock, silentLogger);
  monitor.afterRead(
    { isDue: () => true, run: (_step, work) => work() },
    { get: () => undefined },
    200,
  );
  await monitor.idle();
  expect(Math.round(monitor.expectedRenewalMs)).toBe(
    who === 'a hidden dashboard' ? Infinity : 9_412,
  );
});
