// What a machine can do to a daemon: a full disk, a wrong clock.

import { execFileSync, spawnSync } from 'node:child_process';
import { statfs, writeFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { daemonState } from '../support/daemon-state.ts';
import { poll } from '../support/poll.ts';
import { busySites } from './faults.ts';
import type { Site } from './sites.ts';

describe('a failing machine', () => {
  it(
    'with a full disk: sync continues, the log says so, and everything is saved once there is room',
    { tags: 'linux', timeout: 240_000 },
    async (context) => {
      if (process.getuid?.() !== 0) context.skip('a small file system needs root');
      const disk = `/tmp/syncer-disk-${process.pid}`;
      execFileSync('mkdir', ['-p', disk]);
      const mounted = spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=8m', 'tmpfs', disk], {
        encoding: 'utf8',
      });
      if (mounted.status !== 0)
        context.skip(`no file system can be mounted: ${mounted.stderr.trim()}`);
      onTestFinished(() => void spawnSync('umount', ['-l', disk]));

      const sites = await busySites('lab', (index) =>
        index === 0 ? { dataDir: join(disk, 'data') } : {},
      );
      const [here, there] = sites.all as [Site, Site];
      const filler = join(disk, 'filler');
      const { bavail, bsize } = await statfs(disk);
      // Fill the last pages, too, so that any write that needs a new page fails.
      await writeFile(filler, Buffer.alloc(bavail * bsize)).catch(() => undefined);
      const watched = await sites.watchNothingGoes();
      const serviceId = await there.applications.service({ serviceName: 'while-full' });
      for (let n = 0; n < 200; n += 1)
        await there.applications.instance(serviceId, { hostName: `w-${n}` });
      await sites.inSync(60_000);
      await poll(
        () =>
          here.daemon.log.find(
            ({ level, msg }) => level === 'warn' && msg === 'state cannot be saved',
          ),
        60_000,
      );
      await rm(filler);
      await watched.end();
      await here.daemon.stop('SIGKILL');
      await here.startAgain();
      await sites.inSync();
    },
  );

  it(
    'with one clock ten minutes off: in sync, and the delay shown excludes the offset',
    { tags: ['linux', 'faketime'] },
    async () => {
      const late = (command: readonly string[]): readonly string[] => [
        'faketime',
        '-f',
        '-10m',
        ...command,
      ];
      const sites = await busySites('lab', (index) =>
        index === 1 ? { wrap: late, env: { FAKETIME_DONT_FAKE_MONOTONIC: '1' } } : {},
      );
      const [here, there] = sites.all as [Site, Site];
      const watched = await sites.watchNothingGoes();
      for (const { applications, cluster } of [here, there]) {
        const serviceId = await applications.service({
          serviceName: 'clocked',
          appId: cluster,
        });
        await applications.instance(serviceId);
      }
      await sites.inSync();
      await watched.end();
      const lags = await poll(() => lagsOf(here, there), 60_000, 250);
      for (const lag of lags) expect(lag).toBeLessThan(30_000);
    },
  );
});

/** Median lags that the two daemons have measured, or `undefined` while one has none. */
async function lagsOf(...sites: readonly Site[]): Promise<readonly number[] | undefined> {
  const states = await Promise.all(sites.map(({ dataDir }) => daemonState(dataDir)));
  const lags = states.map(({ peers }) => peers?.peers[0]?.lag?.p50Ms);
  return lags.every((lag) => lag !== undefined) ? lags : undefined;
}
