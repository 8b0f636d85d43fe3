import { expect, it } from 'vitest';
import { silentLogger } from '../../../support/logger.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { createApi } from './api.ts';
import type { HttpClient } from './client.ts';
import type { Mirror } from './mirror.ts';
import { createServerWatch } from './server-watch.ts';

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
  } as unknown as HttpClient;
  const clock = new VirtualClock();
  const watch = createServerWatch(createApi(http), { auditMs: 45_000 }, clock, silentLogger);
  watch.listed({ listed: 190, others: 10 } as unknown as Mirror);
  watch.look();
  await watch.idle();
  expect(Math.round(watch.renewalMs)).toBe(who === 'a hidden dashboard' ? Infinity : 9_412);
});
