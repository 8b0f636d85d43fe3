import { expect, it } from 'vitest';
import { onePerAddress } from './control-backend.ts';

it('reports a name that stands for several machines once', () => {
  const failure = (address: string, detail: string) =>
    ({ address, reason: 'unreachable', detail }) as const;
  const failures = [
    failure('localhost:30190', '127.0.0.1:30190: ECONNREFUSED'),
    failure('10.0.0.2:30190', 'ETIMEDOUT'),
    failure('localhost:30190', '[::1]:30190: ECONNREFUSED'),
  ];
  const join = { addresses: [], state: 'joining', attempts: 1, failures } as const;
  expect(onePerAddress(join).failures).toEqual(failures.slice(0, 2));
});
