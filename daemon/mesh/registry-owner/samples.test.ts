import { expect, it } from 'vitest';
import { systemClock } from '../../support/clock.ts';
import { RegistrySamples } from './samples.ts';

it('still takes a registry for new after a restart right after the first list', () => {
  const file: ConstructorParameters<typeof RegistrySamples>[0] = {
    contents: undefined,
    remember: (contents) => void Object.assign(file, { contents }),
  };
  new RegistrySamples(file, systemClock).begin(false);
  const next = new RegistrySamples(file, systemClock);
  next.begin(true);
  expect(next.isNew).toBe(true);
});
