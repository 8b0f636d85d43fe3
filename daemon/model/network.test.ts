import { expect, it } from 'vitest';
import { isPrivateAddress } from './network.ts';

it('tells private addresses from those of the internet', () => {
  const near = [
    '127.0.0.1',
    '::1',
    '10.1.2.3',
    '100.64.0.1',
    '169.254.1.1',
    'fe80::1%eth0',
    'fd00::1',
  ];
  const far = ['198.51.100.66', '172.32.0.1', '2001:db8::1', ''];
  expect([...near, ...far].filter(isPrivateAddress)).toEqual(near);
});
