import { expect, it } from 'vitest';
import type { Logger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import type { RegistryCondition } from '../driver.ts';
import { ChangeTeller } from './change-reporter.ts';

it('neither tells nor logs what fails because it was stopped', () => {
  const told: string[] = [];
  const logged: string[] = [];
  const log = (_: unknown, message: string): void => void logged.push(message);
  const logger = { info: log, warn: log, error: log, debug: log } as unknown as Logger;
  const address = (): string => 'http://registry';
  const teller = new ChangeTeller({
    ownersWaitMs: 0,
    clock: new VirtualClock(),
    logger,
    address,
  });
  const bad: RegistryCondition = { state: 'unknown', reason: 'bad-answer', detail: 'destroyed' };
  teller.start({ changed: () => undefined, condition: ({ state }) => void told.push(state) });
  teller.say({ state: 'answering' });
  const before = { told: [...told], logged: [...logged] };
  teller.stop();
  teller.say(bad);
  expect({ told, logged }).toEqual(before);
  expect(told).toEqual(['unknown', 'answering']);
});
