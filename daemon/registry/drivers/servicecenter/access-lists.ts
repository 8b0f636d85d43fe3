// Writes the blacklist or whitelist of a service that we created (servicecenter.md §4).

import { accessRuleText, type AccessRule } from '../../../model/service.ts';
import type { WriteResult } from '../../driver.ts';
import { done } from '../../write-failure.ts';
import type { ServiceCenterApi } from './api.ts';
import type { ListedService } from './wire.ts';
import { failedBy } from './write-failure.ts';

/** Adds before it removes, because a service without rules is open to all. A service cannot have rules of both types. */
export async function writeAccessRules(
  api: ServiceCenterApi,
  service: ListedService,
  wanted: readonly AccessRule[],
  signal: AbortSignal,
): Promise<WriteResult<void>> {
  const what = `write the access list of service ${service.name}`;
  const read = await api.accessRules(service, service.serviceId, signal);
  if (!read.ok) return failedBy(read.error, what);
  const [present, texts] = [read.value, new Set(wanted.map(accessRuleText))];
  const known = new Set(present.map(accessRuleText));
  const missing = wanted.filter((rule) => !known.has(accessRuleText(rule)));
  const surplus = present.filter((rule) => !texts.has(accessRuleText(rule)));
  const path = `/registry/microservices/${encodeURIComponent(service.serviceId)}/rules`;
  const rules = missing.map(({ type, ...rule }) => ({ ruleType: type, ...rule }));
  const body = JSON.stringify({ rules });
  const add = () => api.raw(service, 'POST', `${path}?noCache=1`, body, signal);
  const ids = surplus.map(({ id }) => encodeURIComponent(id)).join(',');
  const remove = () => api.raw(service, 'DELETE', `${path}/${ids}?noCache=1`, undefined, signal);
  const steps = [...(missing.length > 0 ? [add] : []), ...(surplus.length > 0 ? [remove] : [])];
  for (const step of present[0]?.type === wanted[0]?.type ? steps : steps.toReversed()) {
    const answer = await step();
    if (answer.kind !== 'ok') return failedBy(answer, what);
  }
  return done;
}
