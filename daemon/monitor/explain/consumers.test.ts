import { expect, it } from 'vitest';
import { instanceRow } from '../../api/control/samples.fixture.ts';
import { chooseProbe } from './consumers.ts';

it.each([
  ['in-sync', 5_000, 'why.probe.open'],
  ['in-sync', 600_000, 'why.probe.outdated'],
  ['kept', 5_000, 'why.probe.outdated'],
] as const)('words the answer of a copy that is %s, after %i ms, as %s', (state, nowMs, key) => {
  const row = { ...instanceRow(1), state, probe: { result: 'open', atMs: 0 } as const };
  expect(chooseProbe([row], nowMs)).toMatchObject({ result: 'open', text: { key } });
});
