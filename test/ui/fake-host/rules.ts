// The rules of a scenario. The daemon's own code reads them and works out their effects.

import { viewProblem } from '../../../daemon/api/control/config-view.ts';
import { versionOf } from '../../../daemon/config/live/edit.ts';
import { configErrorOf } from '../../../daemon/config/live/errors.ts';
import { loadRules } from '../../../daemon/config/rules-file.ts';
import type { RuleSubject } from '../../../daemon/model/rule-inventory.ts';
import { defaultRules } from '../../../daemon/model/rules.ts';
import { serviceKeyText, type Service } from '../../../daemon/model/service.ts';
import { finish } from '../../../daemon/support/steps.ts';
import { sharingEdits } from '../../../daemon/sync/rules/sharing.ts';
import type { InstanceRow } from '../../../daemon/sync/types.ts';
import { inventoryOf } from '../../../daemon/sync/views/rule-inventory.fixture.ts';
import { reviewRules } from '../../../daemon/sync/views/rule-review.ts';
import { knownNames } from '../../../daemon/sync/views/rule-uses.ts';
import type { DaemonHandlers } from '../../../proto/ipc/contract.ts';
import { RemoteError } from '../../../proto/ipc/verbs.ts';
import { editedRules } from '../../../proto/rules/rules-text.ts';
import type { Scenario } from './scenario.ts';
import { ownCluster, sitesOf } from './sites.ts';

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

export function createFakeRules(
  scenario: Scenario,
  rows: () => readonly InstanceRow[],
): Pick<DaemonHandlers, 'rules' | 'previewRules' | 'applyRules'> {
  let text = scenario === 'empty' ? noRules : someRules;
  const inventory = () => {
    const present = loadRules(text, 'YAML');
    return inventoryOf({
      cluster: ownCluster,
      rules: present.ok ? present.rules : defaultRules,
      sites: sitesOf(scenario)
        .map(({ name }) => name)
        .sort(),
      subjects: subjectsOf(rows()),
    });
  };
  const preview = (rules: string) => {
    const [loaded, known] = [loadRules(rules, 'YAML'), inventory()];
    return {
      problems: loaded.ok ? [] : loaded.problems.map(configErrorOf).map(viewProblem),
      effects: loaded.ok ? finish(reviewRules(known, loaded.rules)) : undefined,
      names: knownNames(known),
    };
  };
  return {
    rules: async () => ({
      version: versionOf(text),
      rules: text,
      lockedBy: '',
      shared: scenario !== 'empty',
    }),
    previewRules: async ({ rules, sharing }) => {
      if (sharing === undefined) return preview(rules);
      const known = inventory();
      const edited = editedRules(rules, sharingEdits(known.rules, sharing, known.subjects));
      return { ...preview(edited), rules: edited };
    },
    applyRules: async ({ expectedVersion, rules }) => {
      if (expectedVersion !== versionOf(text)) {
        const code = 'config.changed-meanwhile';
        const parameters = { found: versionOf(text), expected: expectedVersion };
        throw new RemoteError({ code, parameters, message: code });
      }
      const { problems } = preview(rules);
      if (problems.length === 0) text = rules;
      return { version: versionOf(text), problems, restartKeys: [] };
    },
  };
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
