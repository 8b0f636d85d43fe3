import { expect, it } from 'vitest';
import { proxyUrlsOf } from './proxy-urls.ts';

it.each([
  ['DIRECT', []],
  [
    'PROXY a:3128;SOCKS5 b:1080; HTTPS [fd00::1]:443; DIRECT',
    ['http://a:3128', 'https://[fd00::1]:443'],
  ],
])('finds all HTTP proxies in %s', (choices, urls) => {
  expect(proxyUrlsOf(choices)).toEqual(urls);
});
