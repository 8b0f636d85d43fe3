// Conditions of services with nothing up.

import { titleOf, type Outage } from '../../model/outage.ts';
import { condition, type Condition } from './condition.ts';

/** Each condition is part of every state, a series of the metrics, and a line of a message. */
const maxListed = 20;

/** `outages` begin with the oldest. The newest get a condition each, so that old ones never hide them. */
export function outageConditions(outages: readonly Outage[]): readonly Condition[] {
  const named = new Set(outages.toSorted((a, b) => b.sinceMs - a.sinceMs).slice(0, maxListed));
  const listed = outages
    .filter((outage) => named.has(outage))
    .map((outage) => condition('service-down', factsOf(outage, 1)));
  const newest = outages.findLast((outage) => !named.has(outage));
  if (newest === undefined) return listed;
  const facts = factsOf(newest, outages.length - maxListed);
  return [...listed, condition('more-services-down', { ...facts, subject: '' })];
}

function factsOf({ id, key, instances, sinceMs }: Outage, count: number) {
  const { domain, project, environment, app, name } = key;
  // With these, the page finds the service among others of its name.
  const tenant = domain === 'default' && project === 'default' ? '' : `${domain}/${project}`;
  const values = { id, app, name, environment, tenant, instances, count, time: { atMs: sinceMs } };
  return { subject: titleOf(key), sinceMs, values };
}
