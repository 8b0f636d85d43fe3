// Services and instances for the property tests of codecs: everything that the common model
// allows, including values that are hard for some registries.

import fc from 'fast-check';
import type { Instance, ServiceKey } from '../../model/service.ts';

const count = fc.integer({ min: 0, max: 100_000 });
const usualEndpoints = [
  'rest://10.0.0.1:8080',
  'rest://10.0.0.1:8443?sslEnabled=true',
  'https://host:443/x',
  'highway://[::1]:7070',
  'rest://h:99999',
];

/** Returns keys whose parts are made of `word`; `change` replaces parts. */
export function anyKey(
  word: fc.Arbitrary<string>,
  change: Partial<{ [Part in keyof ServiceKey]: fc.Arbitrary<string> }> = {},
): fc.Arbitrary<ServiceKey> {
  return fc.record({
    domain: fc.constantFrom('default', 'second'),
    project: fc.constantFrom('default', 'other'),
    environment: fc.constantFrom('', 'production'),
    app: fc.oneof(fc.constantFrom('default', ''), word),
    name: word.filter((name) => name !== ''),
    version: fc.constantFrom('0.0.1', '1.2.3', 'latest'),
    ...change,
  });
}

/** Returns instances whose texts are made of `word`; `endpoints`: more than the usual ones. */
export function anyInstance(
  word: fc.Arbitrary<string>,
  properties: fc.Arbitrary<Record<string, string>>,
  endpoints: readonly string[] = [],
): fc.Arbitrary<Instance> {
  const endpoint = fc.oneof(word, fc.constantFrom(...usualEndpoints, ...endpoints));
  return fc.record({
    serviceId: fc.constant(''),
    instanceId: word.filter((id) => id !== ''),
    endpoints: fc.array(endpoint, { maxLength: 3 }),
    hostName: word,
    status: fc.constantFrom('UP', 'DOWN', 'STARTING', 'OUTOFSERVICE', 'TESTING'),
    properties,
    healthCheck: fc.option(
      fc.record({
        mode: fc.constantFrom('push', 'pull'),
        port: count,
        interval: count,
        times: count,
        url: word,
      }),
      { nil: undefined },
    ),
    dataCenterInfo: fc.option(fc.record({ name: word, region: word, availableZone: word }), {
      nil: undefined,
    }),
    version: fc.constant(''),
  });
}
