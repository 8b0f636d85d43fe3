import { expect, it } from 'vitest';
import { because, verbatim } from '../../model/reason.ts';
import type { ExportHealth } from '../../model/records.ts';
import { unexportedMessage, unexportedOf, withoutRepeated, withRepeated } from './unexported.ts';

const service = { name: 'shop/cache', reason: verbatim('no address'), isInsideOnly: true };
const list = { count: 3, insideOnly: 2, services: [service] };
const health: ExportHealth = { state: 'healthy', reason: '', unexported: list };

it('sends the names only when they have changed', () => {
  expect(withoutRepeated(health, undefined)).toBe(health);
  const second = withoutRepeated(health, health);
  expect(second.unexported?.services).toEqual([]);
  const arrived = unexportedOf(unexportedMessage(second.unexported!));
  expect(withRepeated({ ...second, unexported: arrived }, health)).toEqual(health);
  const changed = { ...health, unexported: { ...list, services: [...list.services] } };
  expect(withoutRepeated(changed, health)).toBe(changed);
});

it.each([
  ['of a later version', { key: 'reason.of-a-later-version', arguments: [] }],
  ['that is too long', verbatim('x'.repeat(600))],
  ['with control characters', verbatim('\u001b[2J')],
])('replaces a reason %s', (_what, reason) => {
  const sent = unexportedMessage({ ...list, services: [{ name: 'legacy', reason }] });
  expect(unexportedOf(sent).services).toEqual([
    { name: 'legacy', reason: because('unexported-other'), isInsideOnly: false },
  ]);
  expect(unexportedOf(unexportedMessage(list))).toEqual(list);
});
