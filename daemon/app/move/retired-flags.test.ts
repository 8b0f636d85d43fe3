import { expect, it, vi } from 'vitest';
import { thisMachine } from '../../config/machine.ts';
import { readMoveRecord } from './record.ts';
import { siteFlagsOf, withoutRetiredFlags } from './retired-flags.ts';

vi.mock('./record.ts');

it('ignores the options that a variable gave the driver of the retired site', () => {
  const environment = { SYNCER_REGISTRY_DEFAULTS: 'isolate: true', SYNCER_LANG: 'en' };
  const input = { flags: {}, environment, readFile: () => '', machine: thisMachine({}) };
  vi.mocked(readMoveRecord, { partial: true }).mockReturnValue({
    ignored: [...siteFlagsOf(input)],
  });
  expect(withoutRetiredFlags(input, 'data').input.environment).toEqual({ SYNCER_LANG: 'en' });
});
