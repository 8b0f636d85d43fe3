import { expect, it } from 'vitest';
import { environmentProxy } from './variables.ts';

it('uses the proxy for the protocol of the server, like kubectl', () => {
  const env = { HTTPS_PROXY: 'proxy.example.com:3128', http_proxy: 'http://other:80' };
  expect(environmentProxy('https://k8s:6443', env)).toBe('http://proxy.example.com:3128');
  expect(environmentProxy('http://k8s:8080', env)).toBe('http://other:80');
  expect(environmentProxy('https://k8s:6443', {})).toBeUndefined();
  for (const own of ['https://localhost:6443', 'https://127.0.0.1:6443', 'https://[::1]:6443']) {
    expect(environmentProxy(own, env)).toBeUndefined();
  }
});

it.each([
  ['*', 'https://k8s.example.com', true],
  ['a.com, example.com', 'https://k8s.example.com', true],
  ['a.com example.com', 'https://k8s.example.com', true],
  ['Example.com', 'https://example.com', true],
  ['.example.com', 'https://k8s.example.com:6443', true],
  ['*.example.com', 'https://k8s.example.com', true],
  ['.example.com', 'https://example.com', false],
  ['ample.com', 'https://example.com', false],
  ['example.com:6443', 'https://example.com:6443', true],
  ['example.com:6443', 'https://example.com', false],
  ['10.0.0.0/8', 'https://10.96.0.1', true],
  ['10.0.0.0/8,10.0.0.0/99', 'https://11.96.0.1', false],
  ['10.96.0.1', 'https://10.96.0.1:6443', true],
  ['0.1', 'https://10.96.0.1', false],
  ['fd00::/8', 'https://[fd00::1]', true],
  ['[fd00::1]:6443', 'https://[fd00::1]:6443', true],
  ['fd00::1', 'https://[fd00::1]:6443', true],
  ['', 'https://10.96.0.1', false],
])('NO_PROXY=%s excludes %s: %s', (exceptions, server, isDirect) => {
  const env = { HTTPS_PROXY: 'http://proxy:3128', NO_PROXY: exceptions };
  expect(environmentProxy(server, env) === undefined).toBe(isDirect);
});
