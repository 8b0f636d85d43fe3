// The rules of a scenario, and the services that they apply to.

import type { RuleInventory, RuleSubject } from '../../../daemon/model/rule-inventory.ts';
import type { Rules } from '../../../daemon/model/rules.ts';
import { serviceKeyText, type Service } from '../../../daemon/model/service.ts';
import type { InstanceRow } from '../../../daemon/sync/types.ts';
import { inventoryOf } from '../../../daemon/sync/views/rule-inventory.fixture.ts';
import type { Scenario } from './scenario.ts';
import { ownSiteName } from './sites.ts';
import type { Situation } from './situation.ts';

const noRules = 'rules:\n  export: []\n  import: []\n';
const someRules = `rules:
  export:
    # Not ready for other sites.
    - match: { service: 'recommend*' }
      action: exclude
    - match: { service: payments }
      action: include
      to: [shanghai] # by contract
  import:
    - match: { service: orders }
      action: include
      reserve: 2
    - match: { cluster: shanghai, service: pricing }
      action: include
      rename: { app: billing }
`;

export function rulesTextOf(scenario: Scenario): string {
  return scenario === 'empty' ? noRules : someRules;
}

export function ruleInventoryOf({ sites, rows }: Situation, rules: Rules): RuleInventory {
  const names = sites.map(({ name }) => name).sort();
  return inventoryOf({ cluster: ownSiteName, rules, sites: names, subjects: subjectsOf(rows) });
}

function subjectsOf(rows: readonly InstanceRow[]): readonly RuleSubject[] {
  const groups = Map.groupBy(
    rows,
    ({ originCluster, key }) => `${originCluster} ${serviceKeyText(key)}`,
  );
  return [...groups.values()].flatMap((group) =>
    group.slice(0, 1).map(({ key, state, originCluster, instance: { serviceId } }) => ({
      cluster: state === 'native' ? '' : originCluster,
      service: { ...key, serviceId, tags: {}, properties: {} } as Partial<Service> as Service,
      size: group.length,
      instances: () => group.map(({ instance }) => instance),
    })),
  );
}
