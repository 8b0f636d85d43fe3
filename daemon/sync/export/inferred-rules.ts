// Infers export rules from the export of a former leader whose rules are unknown, because its version does not share
// them or because it ran in single mode.

import { serviceRecordKey } from '../../model/records.ts';
import type { Rule, ServiceMatch } from '../../model/rules.ts';
import type { ServiceKey } from '../../model/service.ts';
import type { LocalView } from '../local/local-view.ts';
import { forHeeding, isWithin } from '../rules/audience.ts';
import type { CompiledRules } from '../rules/rules.ts';
import type { ExportLog } from './export-log.ts';

/**
 * Returns rules that withhold the services that our rules would offer to more sites than the former leader did. The log
 * must still be the former leader's.
 */
export function withheldRules(
  { view, rules }: { readonly view: LocalView; readonly rules: CompiledRules },
  log: ExportLog,
): readonly Rule[] {
  // Without its export, nothing is known about what it left out.
  if (!log.ready && log.unconfirmedKeys().length === 0) return [];
  return [...view.services()].flatMap(({ service, natives }): readonly Rule[] => {
    const verdict = rules.exportVerdict(service);
    if (natives.size === 0 || !verdict.included) return [];
    const key = serviceRecordKey(service);
    const rule = { name: 'withheld by the former leader', match: matchOf(service) };
    if (!log.has(key)) return log.health.withheld === 0 ? [] : [{ ...rule, action: 'exclude' }];
    const to = forHeeding(log.record(key)?.offeredTo);
    if (to === undefined || to.join() === '*' || isWithin(verdict.offeredTo, to)) return [];
    return [{ ...rule, action: 'include', to }];
  });
}

function matchOf({ name, app, version, environment, domain, project }: ServiceKey): ServiceMatch {
  return { service: name, app, version, environment, domain, project };
}
