import { expect, it } from 'vitest';
import { eurekaSettings } from './options.ts';

it.each([
  ['100%sure', '100%sure'],
  ['p%40ss', 'p@ss'],
])('takes the password %s in an address for %s', (typed, meant) => {
  const { addresses } = eurekaSettings({ addresses: [`http://app:${typed}@127.0.0.1:8761`] });
  const login = Buffer.from(`app:${meant}`).toString('base64');
  expect(addresses).toMatchObject([{ authorization: `Basic ${login}` }]);
});
