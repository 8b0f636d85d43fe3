import { expect, it } from 'vitest';
import type { Logger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import type { RegistryCondition } from '../driver.ts';
import { ChangeReporter } from './change-reporter.ts';

it('neither reports nor logs what fails because it was stopped', () => {
  const reported: string[] = [];
  const logged: string[] = [];
  const log = (_: unknown, message: string): void => void logged.push(message);
  const logger = { info: log, warn: log, error: log, debug: log } as unknown as Logger;
  const address = (): string => 'http://registry';
  const reporter = new ChangeReporter({
    ownersWaitMs: 0,
    clock: new VirtualClock(),
    logger,
    address,
  });
  const bad: RegistryCondition = { state: 'unknown', reason: 'bad-answer', detail: 'destroyed' };
  reporter.start({ changed: () => undefined, condition: ({ state }) => void reported.push(state) });
  reporter.reportCondition({ state: 'answering' });
  const before = { reported: [...reported], logged: [...logged] };
  reporter.stop();
  reporter.reportCondition(bad);
  expect({ reported, logged }).toEqual(before);
  expect(reported).toEqual(['unknown', 'answering']);
});
