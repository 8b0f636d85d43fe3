// A machine with the package's settings and a system service that never starts.

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { SyncerError } from '../../../proto/errors.ts';
import { systemdHost } from '../../../proto/service/host.fixture.ts';
import type { Environment } from '../../../proto/service/paths.ts';
import { installedService } from '../../../proto/service/service.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { systemClock } from '../../support/clock.ts';
import type { OptionValues } from '../command.ts';
import { createSession } from '../session.ts';
import { runSetup } from './command.ts';

const packaged = readFileSync(
  new URL('../../../build/package/linux/syncer.yaml', import.meta.url),
  'utf8',
);

export function newMachine(text = packaged) {
  const folder = mkdtempSync(join(tmpdir(), 'syncer-setup-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const host = systemdHost('inactive', 'disabled');
  const service = {
    ...(installedService('0.4.0', host) ?? expect.unreachable()),
    dataDirectory: join(folder, 'data'),
    configFile: join(folder, 'syncer.yaml'),
    environmentFile: join(folder, 'default'),
    start: () => Promise.reject(new SyncerError('service.no-start', { log: '' })),
  };
  writeFileSync(service.configFile, text);
  async function run(options: OptionValues, environment: Environment = {}) {
    let out = '';
    const io = {
      out: (part: string) => (out += part),
      error: () => undefined,
      environment,
      isTerminal: false,
      columns: 80,
      rows: 24,
      clock: systemClock,
      interrupt: new AbortController().signal,
    };
    const format = { json: true, wide: false, socket: undefined, dataDir: undefined };
    const session = createSession(io, { t: createTranslator('en'), locale: 'en' }, format, '0.4.0');
    const code = await runSetup(session, options, service).catch(
      (error: unknown) => (error as SyncerError).code,
    );
    return { code, changes: (JSON.parse(out) as { changes: string[] }).changes };
  }
  return { ...service, host, run, text: () => readFileSync(service.configFile, 'utf8') };
}
