import { expect, it } from 'vitest';
import type { Step } from '../history.ts';
import { play } from '../operations/index.ts';
import { callsOf } from './calls.ts';
import { createModel } from './model.ts';

const request = { do: 'request-calls', at: 'lima', other: 'rome' };
const allow = { do: 'allow-calls', at: 'rome', other: 'lima', value: 'pay' };
const relay = { do: 'relay-calls', at: 'oslo', value: 'true' };
const revoke = { do: 'revoke-calls', at: 'rome', value: 'lima' };
const agreed = [request, allow, relay];

it.each<[string, readonly Step[], string]>([
  ['nothing', [], 'no no no'],
  ['a request', [request, relay], 'yes no no'],
  ['a consent for another service', [request, { ...allow, value: 'rome-api' }], 'yes no no'],
  ['both consents', [request, allow], 'yes yes no'],
  ['those and the relay’s', agreed, 'yes yes yes'],
  ['a cancellation', [...agreed, { do: 'cancel-calls', at: 'lima', value: 'rome' }], 'no no no'],
  ['a revocation', [...agreed, revoke], 'yes no no'],
  ['its undoing', [...agreed, revoke, { do: 'config-back', at: 'rome' }], 'yes yes yes'],
  [
    'other export rules',
    [...agreed, { do: 'export-rule', at: 'rome', value: 'none' }],
    'yes no no',
  ],
  ['an expulsion', [...agreed, { do: 'expel', at: 'rome', other: 'lima' }], 'yes no no'],
])('knows whether one edge calls another after %s', (_, steps, expected) => {
  const model = createModel({
    isClosed: true,
    sites: [{ id: 'oslo' }, { id: 'lima', network: 'nat' }, { id: 'rome', network: 'nat' }],
  });
  for (const step of steps) expect(play(model, step)).toBeDefined();
  const pay = model.instances.find(({ site }) => site === 'rome')!;
  const { requested, permitted, working } = callsOf(model, pay, 'lima');
  expect(`${requested} ${permitted} ${working}`).toBe(expected);
});
