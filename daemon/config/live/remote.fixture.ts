// The settings of a managed machine, without its daemon.

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { because } from '../../model/reason.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { loadConfig } from '../load.ts';
import { readConfigText } from '../../../proto/system/read-config-text.ts';
import { createConfigAccess } from './access.ts';
import { ConfigFile } from './file.ts';
import { Trials } from './trials.ts';

export const manager = {
  by: { name: 'alice@ops', via: 'manager', role: 'administrator' },
  reason: because('configured-back'),
};

export const editsOf = (values: object) =>
  Object.entries(values).map(([key, value]: [string, unknown]) => ({ key, value }));

export function managedMachine(text: string, environment: Record<string, string> = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'syncer-managed-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [file, dataDir] = [join(folder, 'syncer.yaml'), join(folder, 'host')];
  mkdirSync(dataDir);
  writeFileSync(file, text);
  const machine = { hostname: 'host', stateRoot: folder };
  const input = { flags: { config: file }, environment, readFile: readConfigText, machine };
  const clock = new VirtualClock();

  /** Each start is that of a new process. */
  const start = () => {
    const trials = new Trials(new ConfigFile(input), dataDir, clock);
    const loaded = trials.start(loadConfig(input));
    const access = createConfigAccess({
      load: loadConfig,
      input,
      loaded,
      trials,
      onApplied: () => undefined,
    });
    /** Returns the problems. */
    const set = async (values: object, via = 'manager') => {
      const requester = { ...manager, by: { ...manager.by, via } };
      const { problems } = await access.apply(access.view().version, editsOf(values), {
        requester,
      });
      return problems.map(({ code, parameters }) => `${code} ${String(parameters.key)}`);
    };
    return { trials, access, set, config: loaded.config };
  };
  return {
    ...start(),
    start,
    load: () => loadConfig(input),
    folder,
    file,
    dataDir,
    clock,
    text: () => readFileSync(file, 'utf8'),
  };
}
