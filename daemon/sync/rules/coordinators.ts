// A coordinator keeps transactions or jobs in a store of its own site, so applications that call two of them lose work.
// Its copies are therefore in reserve, unless a rule sets `reserve` or `merge`. Pure.

import { variant } from './moved-services.ts';
import type { RuleVerdict, Tagged } from './verdict.ts';

/** The names under which they register by default, and the usual variations. */
const coordinatorName = new RegExp(
  `^(${[
    '(.*[-_.])?(seata|fescar)([-_.]?(server|tc)([-_.].*)?)?',
    // Seata at a Nacos before 1.1, and at a Eureka or a Consul.
    'serverAddr|default',
    'servicecomb-alpha-server|tx-?(lcn-)?(manager|tm)|dtm(service)?',
    'xxl-job-admin|powerjob-server|snail-job-server',
  ].join('|')})$`,
  'i',
);

type ImportVerdicts = (service: Tagged, site: string) => RuleVerdict;

export function reservingCoordinators(plain: ImportVerdicts): ImportVerdicts {
  const reserved = variant(() => ({ reserve: 1, isCoordinator: true }));
  return (service, site) => {
    const verdict = plain(service, site);
    const isDecided = verdict.reserve !== undefined || verdict.merge;
    return !isDecided && coordinatorName.test(service.name) ? reserved(verdict) : verdict;
  };
}
