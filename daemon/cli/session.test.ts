import fs from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { controlAddress } from '../../proto/control/address.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { fixtureBackend } from '../api/control/backend.fixture.ts';
import { startControlServer } from '../api/control/server.ts';
import type { CliIo } from './io.ts';
import { createSession } from './session.ts';

it('leaves the files to the daemon if this user may not open them, like an operator of the service', async () => {
  const dataDir = await fs.mkdtemp(join(tmpdir(), 'syncer-session-'));
  const server = await startControlServer(controlAddress(dataDir), fixtureBackend(dataDir));
  onTestFinished(async () => {
    vi.restoreAllMocks();
    syncBuiltinESMExports();
    await server.stop();
    await fs.rm(dataDir, { recursive: true });
  });
  const isElsewhere = async (): Promise<boolean> => {
    const session = createSession(
      { environment: {} } as CliIo,
      { t: createTranslator('en'), locale: 'en' },
      { dataDir, socket: undefined, json: false, wide: false },
      '1',
    );
    (await session.connect()).close();
    return session.isElsewhere;
  };

  expect(await isElsewhere()).toBe(false);
  vi.spyOn(fs, 'readdir').mockRejectedValue(Object.assign(new Error('denied'), { code: 'EACCES' }));
  syncBuiltinESMExports();
  expect(await isElsewhere()).toBe(true);
});
