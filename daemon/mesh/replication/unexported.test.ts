import { expect, it } from 'vitest';
import { because, verbatim } from '../../model/reason.ts';
import type { ExportHealth } from '../../model/records.ts';
import { unexportedMessage, unexportedOf, withoutRepeated, withRepeated } from './unexported.ts';

const list = { count: 3, services: [{ name: 'shop/legacy', reason: verbatim('no address') }] };
const health: ExportHealth = { state: 'healthy', reason: '', unexported: list };

it('sends the names only when they have changed', () => {
  expect(withoutRepeated(health, undefined)).toBe(health);
  const second = withoutRepeated(health, health);
  expect(second.unexported?.services).toEqual([]);
  const arrived = unexportedOf(unexportedMessage(second.unexported!));
  expect(withRepeated({ ...second, unexported: arrived }, health)).toEqual(health);
  const changed = { ...health, unexported: { count: 1, services: [...list.services] } };
  expect(withoutRepeated(changed, health)).toBe(changed);
});

it.each([
  ['of a later version', { key: 'reason.of-a-later-version', arguments: [] }],
  ['that is too long', verbatim('x'.repeat(600))],
  ['with control characters', verbatim('\u001b[2J')],
])('replaces a reason %s', (_what, reason) => {
  const sent = unexportedMessage({ count: 1, services: [{ name: 'legacy', reason }] });
  expect(unexportedOf(sent).services).toEqual([
    { name: 'legacy', reason: because('unexported-other') },
  ]);
  expect(unexportedOf(unexportedMessage(list))).toEqual(list);
});
