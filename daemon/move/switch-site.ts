// The last step of finishing, while neither daemon runs: the data directory and the settings of the first daemon become
// those of the new site. What belongs to the machine stays: ports, node name, page, tokens, notifications and log.
// Every step can be repeated, so a crash anywhere only delays the switch until the next start.

import { readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { redacted } from '../../proto/text/redact.ts';
import { renameWithRetry, replaceFile } from '../../proto/system/replace-file.ts';
import { isHeld } from '../config/data-dir-lock.ts';
import { holdDataDir } from '../config/data-dir.ts';
import type { ConfigInput } from '../config/input.ts';
import { configKeys } from '../config/keys.ts';
import { readYaml } from '../config/layers.ts';
import { ruleSettingsOf } from '../config/live/active-rules.ts';
import { isLocked } from '../config/live/diff.ts';
import { editedText } from '../config/live/edit.ts';
import { ConfigFile } from '../config/live/file.ts';
import type { ConfigEdit } from '../config/live/types.ts';
import { readConfigText } from '../../proto/system/read-config-text.ts';
import { differingKeys, isOfRules, ruleValuesOf } from '../config/rule-values.ts';
import { newRulesRecord, readRulesRecord } from '../config/migration.ts';
import { outsideEndings } from '../store/data-dir/outside.ts';
import { writeJson } from '../store/data-dir/json.ts';
import { declarationOf, type DataFileName } from '../store/data-dir/table.ts';
import { makeDirectory } from '../../proto/system/make-directory.ts';
import { loadChecked } from '../app/load-checked.ts';
import { carryHistory } from './carry-history.ts';
import {
  readMoveRecord,
  secondDirectory,
  secondSettingsFile,
  updateMoveRecord,
  type RunningMove,
} from './record.ts';
import { isSiteKey, siteFlagsOf } from './retired-flags.ts';

/** A second daemon whose parent was killed needs a moment to stop. */
const orphanTimeoutMs = 30_000;

/** Switches if a move has come that far, and returns whether it has. Rejects with `data-dir.…` or `settings.unwritable`. */
export async function switchSiteIfDue(input: ConfigInput, dataDir: string): Promise<boolean> {
  const { current } = readMoveRecord(dataDir);
  if (current?.backup === undefined) return false;
  const { from, to, backup } = current;
  const second = secondDirectory(dataDir);
  const own = holdDataDir(dataDir, Date.now());
  try {
    const untilMs = performance.now() + orphanTimeoutMs;
    while (isHeld(second) && performance.now() < untilMs) await setTimeout(100);
    holdDataDir(second, Date.now()).release();
    const file = new ConfigFile(input, loadChecked);
    if (current.phase === 'saving') {
      saveOldSite(file, dataDir, backup);
      const ignored = [...new Set([...readMoveRecord(dataDir).ignored, ...siteFlagsOf(input)])];
      updateMoveRecord(dataDir, { current: { ...current, phase: 'switching' }, ignored });
    }
    // Its record of rules describes another settings file. The rules come along with `newSiteEdits`.
    moveSiteFiles(second, dataDir, 'rules-in-force.json');
    const text = file.edited(readConfigText(file.path), newSiteEdits(file.path, dataDir, current));
    // As the previous version too: going back to the settings of the old site would mix the two.
    file.write(text, text);
    recordNewRules(file, text, dataDir);
    const failure = carryHistory(backup, dataDir, { from: from.name, to: to.name });
    // No log is open yet.
    if (failure !== undefined) process.emitWarning(`the history stays in ${backup}: ${failure}`);
    const finished = { from, to, backup, finishedMs: Date.now() };
    updateMoveRecord(dataDir, { current: undefined, finished });
    removeSecondDirectory(dataDir);
    return true;
  } finally {
    own.release();
  }
}

export function removeSecondDirectory(dataDir: string): void {
  const directory = secondDirectory(dataDir);
  for (const one of [directory, ...outsideEndings.map((ending) => `${directory}.${ending}`)]) {
    rmSync(one, { recursive: true, force: true, maxRetries: 5 });
  }
}

function saveOldSite(file: ConfigFile, dataDir: string, backup: string): void {
  makeDirectory(backup);
  const text = readConfigText(file.path);
  const ofFlags = file
    .load(text)
    .entries.filter(
      ({ key, value, source }) => isSiteKey(key) && isLocked(source) && value !== redacted,
    );
  replaceFile(path.join(backup, 'settings.yaml'), editedText(text, ofFlags));
  moveSiteFiles(dataDir, backup);
}

/** Otherwise the next start would report the record as lost. */
function recordNewRules(file: ConfigFile, text: string, dataDir: string): void {
  const loaded = file.load(text);
  if (loaded.config === undefined) return;
  const settings = ruleSettingsOf(loaded, file.path, text);
  writeJson(dataDir, 'rules-in-force.json', newRulesRecord(settings, dataDir));
}

function moveSiteFiles(from: string, to: string, except?: DataFileName): void {
  for (const name of readdirSync(from)) {
    if (declarationOf(name)?.owner !== 'site' || name === except) continue;
    renameWithRetry(path.join(from, name), path.join(to, name));
  }
}

function newSiteEdits(
  ownFile: string,
  dataDir: string,
  { from, to }: RunningMove,
): readonly ConfigEdit[] {
  const written = siteValuesIn(secondSettingsFile(dataDir));
  const differing = differingKeys(ruleValuesOf(siteValuesIn(ownFile)), ruleValuesOf(written));
  // An edit of its rules that still waits for a person must not apply by this way.
  const record = readRulesRecord(secondDirectory(dataDir));
  const waiting =
    record === undefined
      ? []
      : differingKeys(record.values, record.pending?.values ?? record.values);
  // Equal rules stay as the operator has written them.
  const isTaken = ({ key }: ConfigEdit): boolean =>
    key.startsWith('move.') ? key === 'move.succeeds' : !isOfRules(key) || differing.includes(key);
  return [
    // The whole group, because a file of the Go syncer has other keys in it.
    { key: 'registry', value: undefined },
    ...written.filter(isTaken),
    ...waiting.map((key) => ({ key, value: record?.values[key] })),
    { key: 'clusterName', value: to.name },
    { key: 'move.from', value: from.name },
    { key: 'move.to', value: to.name },
    { key: 'move.retired', value: from.name },
  ];
}

function siteValuesIn(file: string): readonly ConfigEdit[] {
  const { values } = readYaml(readConfigText(file), file);
  // The copies in the new registry keep their address, and their ports the same consumers.
  const keys = configKeys.filter((key) => isSiteKey(key.path) || key.path.startsWith('calls.'));
  return keys.map(({ path: key }) => ({ key, value: values.get(key)?.value }));
}
