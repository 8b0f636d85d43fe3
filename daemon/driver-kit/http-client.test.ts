import { expect, it } from 'vitest';
import { createHttpClient } from './http-client.ts';

const events = { interrupted: () => undefined, answered: () => undefined };
const clientAt = (...addresses: string[]) => createHttpClient({ settings: { addresses }, events });

it('knows its address at once', async () => {
  const client = clientAt('http://registry.example:4000/api/');
  expect(client.address).toBe('http://registry.example:4000/api');
  await client.close();
});

it.each([
  [['registry.example'], 'is no address'],
  [[], 'is empty'],
])('rejects the addresses %j', (addresses, message) => {
  expect(() => clientAt(...addresses)).toThrow(message);
});
