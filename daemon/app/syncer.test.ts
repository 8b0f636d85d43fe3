import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { LogRing } from '../../proto/log/log-ring.ts';
import { holdDataDir } from '../config/data-dir.ts';
import { createConfigAccess } from '../config/live/access.ts';
import { thisMachine } from '../config/machine.ts';
import { systemClock } from '../support/clock.ts';
import { silentLogger } from '../support/logger.ts';
import { configOf, loadChecked } from './load-checked.ts';
import { createSyncer } from './syncer.ts';
import { openTrial } from './watch-trial.ts';

it.each(['pool', 'store'])(
  'begins no further step after a stop while the %s opens',
  async (part) => {
    const dataDir = mkdtempSync(join(tmpdir(), 'syncer-'));
    onTestFinished(() => rmSync(dataDir, { recursive: true }));
    const registry = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
    onTestFinished(() => void registry.close());
    await once(registry, 'listening');
    const flags = {
      'data-dir': dataDir,
      'bind-addr': '127.0.0.1:0',
      'rpc-addr': '127.0.0.1:0',
      'registry-addr': `http://127.0.0.1:${(registry.address() as AddressInfo).port}`,
    };
    const input = { flags, environment: {}, readFile: () => '', machine: thisMachine({}) };
    const loaded = loadChecked(input);
    const begun: unknown[] = [];
    let stopping: Promise<void> | undefined;
    const syncer = createSyncer(configOf(loaded), {
      version: '0.6.0',
      clock: systemClock,
      logs: new LogRing(),
      trials: openTrial(input, loaded, systemClock),
      configAccess: createConfigAccess({
        load: loadChecked,
        input,
        loaded,
        onApplied: () => undefined,
      }),
      logger: {
        ...silentLogger,
        child(fields: { part?: string }) {
          begun.push(fields.part);
          if (fields.part === part) queueMicrotask(() => void (stopping ??= syncer.stop()));
          return silentLogger;
        },
      },
    });
    await expect(syncer.start()).rejects.toThrow('aborted');
    await stopping;
    expect(begun).not.toContain('sync');
    holdDataDir(dataDir, 0).release();
  },
);
