// A configuration file in a folder that each test gets anew, and the access to it.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { loadConfig } from '../load.ts';
import { readConfigText } from '../../../proto/system/read-config-text.ts';
import type { Config } from '../schema.ts';
import { type Sealing } from '../sealing.ts';
import { createConfigAccess } from './access.ts';
import { loadChecked } from '../../app/load-checked.ts';

export let folder: string;
export let file: string;
export let applied: Config[];

/** Call it before each test. */
export function freshFolder(): void {
  folder = mkdtempSync(join(tmpdir(), 'syncer-config-'));
  file = join(folder, 'syncer.yaml');
  applied = [];
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
}

export function access(text: string, copiesAtStake = () => 0) {
  writeFileSync(file, text);
  return reopened(undefined, copiesAtStake);
}

export function reopened(sealing?: Sealing, copiesAtStake = () => 0, knowsLosses = () => true) {
  const input = {
    sealing,
    flags: { config: file },
    environment: {},
    readFile: readConfigText,
    machine: { hostname: 'host', stateRoot: folder },
  };
  return createConfigAccess({
    load: loadChecked,
    input,
    loaded: loadConfig(input),
    onApplied: (config) => applied.push(config),
    copiesAtStake,
    knowsLosses,
  });
}

export const text = (): string => readFileSync(file, 'utf8');
export const own = '# ours\nclusterName: beijing # the capital\n';
