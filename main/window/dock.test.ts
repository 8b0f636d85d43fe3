import { expect, it } from 'vitest';
import { createDock } from './dock.ts';

it.each([
  ['darwin', ['regular', 'last', 'accessory']],
  ['linux', ['last']],
] as const)('on %s, follows the first and the last window with %j', (platform, expected) => {
  const steps: string[] = [];
  const dock = createDock({ setActivationPolicy: (policy) => steps.push(policy) }, platform);
  const [main, manual] = [{ id: 1 }, { id: 2 }];
  for (const window of [main, main, manual]) dock.add(window);
  dock.remove(main);
  steps.push('last');
  dock.remove(manual);
  dock.remove(manual);
  expect(steps).toEqual(expected);
});
