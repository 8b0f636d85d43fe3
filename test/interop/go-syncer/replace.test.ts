// Replaces two real Go syncers one after the other, as docs/guides/replace-go-syncer.md says, while applications come and go.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { it } from 'vitest';
import { cleanEnvironment } from '../../support/clean-environment.ts';
import { goSyncerUnavailable, startGoSyncer, type GoSyncer } from '../../support/go-syncer.ts';
import { registryUnavailable } from '../../support/registry.ts';
import { runSyncer } from '../../support/run-syncer.ts';
import { syncerProgram } from '../../support/syncer-program.ts';
import { eurekaMissing } from '../servers/servers.ts';
import { Observer } from './replace-observer.ts';
import { startSite, type Site } from './replace-sites.ts';

/** A Go syncer reads its registry every 30 s. The rest is for a busy machine. */
const goDelayMs = 45_000;
const ownDelayMs = 20_000;

const cases = [
  { version: '1.4', plugins: ['servicecenter', 'servicecenter'] },
  { version: '1.4', plugins: ['eureka', 'servicecenter'] },
  { version: '1.3', plugins: ['servicecenter', 'eureka'] },
] as const;

/** Starts our syncer with the Go syncer's command line, in its directory. */
function startInPlaceOf({ args, directory }: GoSyncer) {
  const dataDir = join(directory, 'ours');
  const child = spawn(process.execPath, [syncerProgram, ...args], {
    cwd: directory,
    env: { ...cleanEnvironment(), SYNCER_DATA_DIR: dataDir },
  });
  const exited = once(child, 'exit');
  const syncer = {
    output: '',
    run: (...words: string[]) => runSyncer(dataDir, words),
    async stop() {
      child.kill();
      await exited;
    },
  };
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk: Buffer) => (syncer.output += chunk.toString()));
  }
  return syncer;
}

for (const { version, plugins } of cases) {
  const missing =
    goSyncerUnavailable(version) ??
    registryUnavailable('servicecenter') ??
    (plugins.join().includes('eureka') ? eurekaMissing : undefined);

  it.concurrent(`replaces the Go syncers ${version} at ${plugins.join(' and ')} unnoticed, and goes back`, async ({
    expect,
    skip,
  }) => {
    if (missing !== undefined) skip(missing);
    await using stack = new AsyncDisposableStack();
    const close = (part: { close(): Promise<void> }): Promise<void> => part.close();
    const north = stack.adopt(await startSite(plugins[0], 'orders'), close);
    const south = stack.adopt(await startSite(plugins[1], 'stock'), close);
    const replaced = new Set<Site>();
    const observer = new Observer([north, south], (origin) =>
      replaced.has(origin) ? ownDelayMs : goDelayMs,
    );
    await observer.registerAll();
    const startGo = async (cluster: string, { url, plugin }: Site, seed?: GoSyncer) => {
      const options = { version, cluster, registry: url, plugin };
      return stack.adopt(
        await startGoSyncer({ ...options, ...(seed && { join: seed.gossip }) }),
        close,
      );
    };
    const converged = (): Promise<void> =>
      expect.poll(() => observer.differences(), { timeout: 90_000, interval: 500 }).toEqual([]);
    const northGo = await startGo('north', north);
    // Go syncers whose ticks coincide lose mappings.
    await wait(8_000);
    const southGo = await startGo('south', south, northGo);
    await converged();

    const replace = (site: Site, go: GoSyncer, signal: NodeJS.Signals) =>
      observer.whileApart(async () => {
        observer.step = `replacing ${go.cluster}`;
        await go.stop(signal);
        const ours = stack.adopt(startInPlaceOf(go), (started) => started.stop());
        await expect
          .poll(() => ours.output, { timeout: 120_000 })
          .toMatch(/import from \w+: connected/);
        replaced.add(site);
        return ours;
      });
    observer.start();
    stack.defer(() => observer.stop());
    await wait(10_000);
    // Version 1.3 leaves the pool on SIGTERM, and then nobody looks for a member without a join address.
    const northOurs = await replace(north, northGo, version === '1.3' ? 'SIGKILL' : 'SIGTERM');
    await wait(goDelayMs + 5_000);
    const southOurs = await replace(south, southGo, 'SIGKILL');
    await wait(goDelayMs + 5_000);
    await observer.stop();
    const reports = [];
    for (const ours of observer.faults.size > 0 ? [northOurs, southOurs] : []) {
      const activity = await ours.run('activity', '--json');
      reports.push(ours.output, (await ours.run('diff')).out, activity.out);
    }
    expect([...observer.faults], reports.join('\n')).toEqual([]);
    console.log(`${version} ${plugins.join()}: ${observer.reads} reads of both registries`);
    await converged();
    for (const ours of [northOurs, southOurs]) {
      await expect
        .poll(() => ours.run('diff'), { timeout: 30_000, interval: 2_000 })
        .toMatchObject({ code: 0 });
    }

    expect(await southOurs.run('withdraw', '--yes')).toMatchObject({ code: 0 });
    await southOurs.stop();
    await southGo.start();
    await converged();
  }, 600_000);
}
