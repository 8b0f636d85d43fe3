// The configuration of a scenario: a real file, which the daemon's own code reads, checks and changes.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createConfigAccess } from '../../../daemon/config/live/access.ts';
import { editedText } from '../../../daemon/config/live/edit.ts';
import { ConfigFile } from '../../../daemon/config/live/file.ts';
import { Trials } from '../../../daemon/config/live/trials.ts';
import type {
  ConfigAccess,
  ConfigEdit,
  ConfigObserver,
} from '../../../daemon/config/live/types.ts';
import { loadConfig } from '../../../daemon/config/load.ts';
import { readConfigText } from '../../../proto/system/read-config-text.ts';
import { configOf } from '../../../daemon/app/load-checked.ts';
import { rulesOf } from '../../../daemon/config/rule-values.ts';
import type { Rules } from '../../../daemon/model/rules.ts';
import { because, writeReason } from '../../../daemon/model/reason.ts';
import { writeJson } from '../../../daemon/store/data-dir/json.ts';
import { systemClock } from '../../../daemon/support/clock.ts';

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
  restarts(): number;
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
  let restarts = 0;
  const start = (): ConfigAccess => {
    const loaded = loadConfig(input);
    rules = rulesOf(configOf(loaded));
    return createConfigAccess({
      load: loadConfig,
      input,
      loaded,
      trials: new Trials(new ConfigFile(input), folder, systemClock),
      onApplied(config) {
        rules = rulesOf(config);
      },
    });
  };
  const access = start();
  let observer: ConfigObserver | undefined;
  return {
    access,
    rules: () => rules,
    observe: (given) => access.observe((observer = given)),
    restarts: () => restarts,
    restart() {
      restarts += 1;
      Object.assign(access, start());
      if (observer !== undefined) access.observe(observer);
    },
  };
}

export function recordUndoneChange(folder: string): void {
  const values = { 'peers.relayThrough': 'lab-3' };
  const cause = writeReason(because('trial-cut-off', { witness: 'manager', seconds: 120 }));
  const undone = { atMs: Date.now(), cause, isRecorded: true };
  writeJson(folder, 'trial.json', {
    by: 'alice@ops',
    keys: Object.keys(values),
    values,
    starts: 1,
    undone,
  });
}
