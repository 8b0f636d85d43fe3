// What one version leaves for another in the program folder: the health before a switch, and the end of a failed trial.

import { readFileSync, rmSync, symlinkSync } from 'node:fs';
import * as z from 'zod';
import type { UndoneUpgrade } from '../../proto/gen/syncer/control/v1/upgrade.ts';
import { parseJson } from '../../proto/program/files.ts';
import { replaceFile } from '../../proto/system/replace-file.ts';
import { syncDirectory } from '../../proto/system/sync-directory.ts';
import { healthSchema } from '../store/data-dir/health-schema.ts';
import { lastLines } from './output.ts';
import type { ProgramFolder } from './program-folder.ts';

const switchSchema = z.object({
  from: z.string(),
  /** Of `from`. Version 0.5.0 records neither this nor `earlier`. */
  storeFormat: z.int().optional(),
  /** The version before `from`, to which the machine can still go back if this switch is undone. */
  earlier: z.object({ version: z.string(), storeFormat: z.int().optional() }).optional(),
  signers: z.array(z.string()).readonly(),
  health: healthSchema,
});
export type SwitchRecord = z.infer<typeof switchSchema>;

const regressionsSchema = z.object({
  registry: z.boolean(),
  replicas: z.boolean(),
  manager: z.boolean().default(false),
  sites: z.array(z.string()),
  errors: z.array(z.string()),
});

const undoneSchema = z
  .object({
    reason: z.string(),
    exit: z.string(),
    regressions: regressionsSchema.optional().catch(undefined),
    output: z.string().transform(lastLines),
  })
  .catch({ reason: 'interrupted', exit: '', output: '' });

/** Asks the starter to try a version at the next start. The link comes last, because it alone decides. */
export function requestTrial(folder: ProgramFolder, version: string, record: SwitchRecord): void {
  forgetUndone(folder);
  replaceFile(folder.at('switch.json'), JSON.stringify(record));
  rmSync(folder.at('next'), { force: true });
  symlinkSync(version, folder.at('next'));
  syncDirectory(folder.path);
}

export function readSwitch(folder: ProgramFolder): SwitchRecord | undefined {
  return switchSchema.safeParse(readJson(folder.at('switch.json'))).data;
}

/** Not for the version on trial. */
export function readUndone(folder: ProgramFolder): UndoneUpgrade | undefined {
  const version = folder.versionAt('tried');
  if (version === undefined) return undefined;
  return { version, ...undoneSchema.parse(readJson(folder.at('undone.json'))) };
}

export function forgetUndone(folder: ProgramFolder): void {
  for (const name of ['tried', 'undone.json']) rmSync(folder.at(name), { force: true });
}

function readJson(file: string): unknown {
  try {
    return parseJson(readFileSync(file, 'utf8'));
  } catch {
    return undefined;
  }
}
