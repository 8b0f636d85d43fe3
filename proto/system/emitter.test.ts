import { expect, it } from 'vitest';
import { Emitter } from './emitter.ts';

it('calls listeners in order until they unsubscribe', () => {
  const emitter = new Emitter<[number]>();
  const calls: string[] = [];
  const unsubscribe = emitter.on((value) => calls.push(`a${value}`));
  emitter.on((value) => calls.push(`b${value}`));
  emitter.emit(1);
  unsubscribe();
  emitter.emit(2);
  expect(calls).toEqual(['a1', 'b1', 'b2']);
});

it('does not call a listener for the event during which it subscribed', () => {
  const emitter = new Emitter();
  let calls = 0;
  emitter.on(() => emitter.on(() => calls++));
  emitter.emit();
  expect(calls).toBe(0);
});
