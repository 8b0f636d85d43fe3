import { expect, it } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { WritePermits } from './permits.ts';

it('shows the end of the term to a write that only calls throwIfAborted', async () => {
  let leads = true;
  const permits = new WritePermits({
    term: () => ({ epoch: 1, lease: 'a' }),
    mayBegin: () => leads,
    mayContinue: () => leads,
    clock: new VirtualClock(),
  });
  const permit = await permits.begin(new AbortController().signal);
  expect(() => permit?.signal.throwIfAborted()).not.toThrow();
  leads = false;
  expect(() => permit?.signal.throwIfAborted()).toThrow('the term is over');
});
