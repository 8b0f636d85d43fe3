import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { Answer } from '../../http/answer.ts';
import { createServerTokens } from './login.ts';

const address = { origin: 'http://a', basePath: '/nacos', shown: 'http://a/nacos' };
const refused: Answer = { kind: 'refused', status: 403, code: '', message: 'unknown user' };
const token = (accessToken: string): Answer => ({
  kind: 'ok',
  status: 200,
  headers: {},
  body: { accessToken, tokenTtl: 100 },
});

describe('a login token', () => {
  beforeEach(() => vi.useFakeTimers({ toFake: ['performance'] }));
  afterEach(() => vi.useRealTimers());

  const setUp = (...answers: Answer[]) => {
    let logins = 0;
    const last = answers.at(-1) ?? refused;
    const tokens = createServerTokens({ name: 'nacos', password: 'p' }, async () => {
      logins += 1;
      return answers.shift() ?? last;
    });
    return { tokens, logins: () => logins };
  };

  it('is requested again after a rejection, with growing pauses', async () => {
    const { tokens, logins } = setUp(refused);
    const atSeconds: number[] = [];
    for (let second = 0; second < 200; second += 1) {
      const before = logins();
      expect((await tokens.get(address)).kind).toBe('error');
      if (logins() > before) atSeconds.push(second);
      vi.advanceTimersByTime(1_000);
    }
    expect(atSeconds).toEqual([0, 2, 6, 14, 30, 62, 122, 182]);
  });

  it('is used until it expires if its renewal is refused', async () => {
    const { tokens } = setUp(token('first'), refused);
    expect(await tokens.get(address)).toEqual({ kind: 'token', value: 'first' });
    vi.advanceTimersByTime(90_000);
    expect(await tokens.get(address)).toEqual({ kind: 'token', value: 'first' });
    vi.advanceTimersByTime(20_000);
    expect((await tokens.get(address)).kind).toBe('error');
  });

  it('is renewed once if a server refuses it, because another token does not add permissions', async () => {
    const { tokens, logins } = setUp(token('first'), token('second'));
    await tokens.get(address);
    expect(tokens.forget(address, 'first')).toBe(true);
    // Another call was still using the old token.
    expect(tokens.forget(address, 'first')).toBe(true);
    expect(await tokens.get(address)).toEqual({ kind: 'token', value: 'second' });
    expect(tokens.forget(address, 'first')).toBe(true);
    expect(tokens.forget(address, 'second')).toBe(false);
    expect(logins()).toBe(2);
    vi.advanceTimersByTime(10_000);
    expect(tokens.forget(address, 'second')).toBe(true);
  });
});
