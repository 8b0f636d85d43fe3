// Copies generated applications between all 36 pairs of codecs. A consumer at the destination gets what one at home gets,
// or a difference names what it does not. readers.ts decides what they get, from the wire form.

import { isDeepStrictEqual } from 'node:util';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { ViewDifference } from '../../../daemon/model/consumer-view.ts';
import { compareView } from '../../../daemon/registry/codec/compare-view.ts';
import { buildCopy } from '../../../daemon/sync/rules/copy.ts';
import { anyApplication, ordinary, type Application } from './applications.ts';
import { destinations } from './destinations.ts';
import { origins } from './origins.ts';

type Kind = keyof typeof origins;
const kinds = Object.keys(origins) as Kind[];

/** Returns the differences of the copy, after checking them against what consumers get. */
function checkCopy(
  application: Application,
  from: Kind,
  to: Kind,
): readonly ViewDifference[] | 'refused' {
  const home = origins[from](application);
  if (home === undefined) throw new Error(`${application.name} cannot register at ${from}`);
  const { service, instance } = home;
  const { provider } = application;
  const copy = buildCopy(instance, {
    cluster: 'south',
    localServiceId: 'local',
    endpoints: [],
    epoch: 1,
    quarantined: false,
    leaseSeconds: 600,
  });
  const name = provider === undefined ? (home.name ?? application.name) : service.name;
  const arrived = destinations[to](copy, service, {
    name,
    provider,
    protocol: home.targets[0]?.protocol ?? '',
  });
  if (arrived === 'refused') return arrived;

  const { view, isFound, targets, metadata } = arrived;
  const differences = compareView(view, copy, from);
  const has = (...wanted: ViewDifference['kind'][]): boolean =>
    differences.some(({ kind }) => wanted.includes(kind));
  const isSameTarget = home.targets.some((target) => isDeepStrictEqual([target], targets));
  const lost = Object.keys(home.metadata).filter(
    (key) => metadata !== undefined && metadata[key] !== home.metadata[key],
  );
  const unnamed = [
    ...(isFound || has('renamed', 'unusable') ? [] : ['name']),
    ...(isSameTarget || has('changed', 'unusable') ? [] : ['target']),
    ...(lost.length === 0 || has('changed', 'unusable') ? [] : ['metadata']),
  ];
  const seen = JSON.stringify({ from, to, home: home.targets, targets, lost, view, differences });
  expect(unnamed, seen).toEqual([]);
  // The view itself is true, too.
  expect(targets, seen).toEqual(has('unusable') ? [] : [view.target]);
  return differences;
}

describe.each(kinds)('an application at %s', (from) => {
  it('that is ordinary arrives everywhere without a difference', () => {
    for (const to of kinds) expect(checkCopy(ordinary, from, to), to).toEqual([]);
  });

  it('arrives everywhere as it is at home, or with a named difference', () => {
    const registered = anyApplication.filter((each) => origins[from](each) !== undefined);
    const property = fc.property(registered, (application) => {
      for (const to of kinds) checkCopy(application, from, to);
    });
    fc.assert(property);
  });
});

it('an application with both ports at a Eureka is called with TLS, whichever `rest` endpoint a framework takes', () => {
  const both: Application = { ...ordinary, others: [{ protocol: 'https', port: 8443 }] };
  for (const to of kinds) expect(checkCopy(both, 'eureka', to), to).toEqual([]);
  const { endpoints } = origins.eureka(both)!.instance;
  expect(endpoints.filter((each) => each.startsWith('rest:'))).toEqual([
    'rest://10.1.0.1:8443?sslEnabled=true',
  ]);
});
