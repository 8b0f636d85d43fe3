import { expect, it } from 'vitest';
import { redact } from '../../proto/text/redact.ts';
import { loadConfig } from '../config/load.ts';
import { thisMachine } from '../config/machine.ts';
import { secretsOf } from './log-secrets.ts';

it.each([
  // The usual account of a Nacos, whose addresses end with /nacos.
  ['nacos', 'http://a:8848/nacos refuses nacos'],
  ['s3cret', 'http://a:8848/nacos refuses <redacted>'],
])('the log hides the password %s only if it is a secret', (password, logged) => {
  const flags = { 'sc-plugin': 'nacos', 'sc-addr': 'http://a:8848/nacos', 'data-dir': '/d' };
  const environment = {
    SYNCER_REGISTRY_CREDENTIALS_ACCOUNT: 'nacos',
    SYNCER_REGISTRY_CREDENTIALS_PASSWORD: password,
  };
  const { config } = loadConfig({
    flags,
    environment,
    readFile: () => '',
    machine: thisMachine({}),
  });
  expect(redact(`http://a:8848/nacos refuses ${password}`, secretsOf(config!))).toBe(logged);
});

it('hides a token even if it is part of an address', () => {
  const { config } = loadConfig({
    flags: { 'sc-plugin': 'consul', 'sc-addr': 'http://consul-lab:8500', 'data-dir': '/d' },
    environment: { SYNCER_REGISTRY_CREDENTIALS_TOKEN: 'consul-lab' },
    readFile: () => '',
    machine: thisMachine({}),
  });
  expect(secretsOf(config!)).toContain('consul-lab');
});
