import { expect, it } from 'vitest';
import { isNewer } from './manifest.ts';

it('orders versions and their previews', () => {
  const ascending = ['0.5.0', '0.5.1', '0.6.0-rc.2', '0.6.0-rc.10', '0.6.0', '0.10.0', '1.0.0'];
  for (const [at, one] of ascending.entries()) {
    expect(
      ascending.filter((other) => isNewer(one, other)),
      one,
    ).toEqual(ascending.slice(0, at));
  }
});
