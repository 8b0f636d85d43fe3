// The configuration of a scenario: a real file, which the daemon's own code reads, checks and changes.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createConfigAccess } from '../../../daemon/config/live/access.ts';
import { editedText } from '../../../daemon/config/live/edit.ts';
import type {
  ConfigAccess,
  ConfigEdit,
  ConfigObserver,
} from '../../../daemon/config/live/types.ts';
import { loadConfig } from '../../../daemon/config/load.ts';
import { readConfigText } from '../../../daemon/config/machine.ts';
import { configOf } from '../../../daemon/app/load-checked.ts';
import { rulesOf } from '../../../daemon/config/rule-values.ts';
import type { Rules } from '../../../daemon/model/rules.ts';

const settings = `clusterName: beijing
node: beijing-1
dataDir: /var/lib/syncer
gossip:
  join: [10.20.0.11:30190]
ui:
  bind: 127.0.0.1:30193
`;

export interface Configuration {
  readonly access: ConfigAccess;
  /** Those in force. */
  rules(): Rules;
  /** Also after each restart. */
  observe(observer: ConfigObserver): void;
  /** Reads the file as a new daemon would. */
  restart(): void;
}

/** Writes the file into `folder`. The files and folders that it names need not exist. */
export function openConfiguration(
  folder: string,
  rulesText: string,
  edits: readonly ConfigEdit[] = [],
): Configuration {
  const file = join(folder, 'syncer.yaml');
  writeFileSync(file, editedText(settings + rulesText, edits));
  const input = {
    flags: { config: file, rpcAddr: '0.0.0.0:30191' },
    environment: {},
    readFile: readConfigText,
    machine: { hostname: 'beijing-1', stateRoot: folder },
  };
  let rules: Rules;
  const start = (): ConfigAccess => {
    const loaded = loadConfig(input);
    rules = rulesOf(configOf(loaded));
    return createConfigAccess({
      load: loadConfig,
      input,
      loaded,
      onApplied: (config) => (rules = rulesOf(config)),
      losses: (after) =>
        after.rules.absence.kind === 'drop'
          ? [{ service: 'shop/orders 1.4.0', cluster: 'shanghai', count: 18 }]
          : [],
    });
  };
  const access = start();
  let observer: ConfigObserver | undefined;
  return {
    access,
    rules: () => rules,
    observe: (given) => access.observe((observer = given)),
    restart() {
      Object.assign(access, start());
      if (observer !== undefined) access.observe(observer);
    },
  };
}
