// Conditions of services with nothing up.

import { titleOf, type Outage } from '../../model/outage.ts';
import { condition, type Condition } from './condition.ts';

/** Each condition is part of every state, a series of the metrics, and a line of a message. */
const maxListed = 20;

/** The oldest outages keep their conditions, because one that was displaced would be reported as resolved. */
export function outageConditions(outages: readonly Outage[]): readonly Condition[] {
  const listed = outages
    .slice(0, maxListed)
    .map((outage) => condition('service-down', factsOf(outage, 1)));
  const newest = outages.at(-1);
  if (newest === undefined || outages.length <= maxListed) return listed;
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
