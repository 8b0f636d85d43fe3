// The whole driver on a virtual clock, with a function in place of its HTTP client.

import { silentLogger } from '../../../support/logger.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import type { Answer } from '../../http/answer.ts';
import type { FailoverEvents } from '../../http/failover.ts';
import type { Call } from './client.ts';
import { createDriver } from './index.ts';
import { serviceCenterSettings } from './options.ts';
import type { SourceOptions } from './source.ts';

export const ok = (body?: unknown): Answer => ({ kind: 'ok', status: 200, headers: {}, body });

export const refused = (status: number, code = '', message = ''): Answer => ({
  kind: 'refused',
  status,
  code,
  message,
});

export function driverWith(
  answer: (call: Call) => Answer | Promise<Answer>,
  options: object = {},
  connect?: SourceOptions['connect'],
) {
  const clock = new VirtualClock();
  const address = 'http://127.0.0.1:1';
  let events: FailoverEvents | undefined;
  const driver = createDriver(
    serviceCenterSettings({ addresses: [address], ...options }),
    { clock, random: { next: () => 0.5 }, logger: silentLogger, connect },
    (given) => {
      events = given;
      return {
        address,
        close: async () => undefined,
        async call(call) {
          const result = await answer(call);
          if (result.kind === 'ok' || (result.kind === 'refused' && result.status < 500)) {
            given.answered();
          }
          return result;
        },
      };
    },
  );
  /** All connections are cut while nothing is asked. */
  const interrupt = (): void => events?.interrupted('cut');
  return { clock, driver, interrupt };
}
