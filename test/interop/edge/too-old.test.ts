// A released program that is too old, in a pool with this one.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { State } from '../../../proto/gen/syncer/control/v1/control.ts';
import { startApplications } from '../../support/application.ts';
import { copiesIn } from '../../support/copies-in.ts';
import { startDaemon, type DaemonOptions, type TestDaemon } from '../../support/daemon.ts';
import { startRegistry } from '../../support/registry.ts';
import { releasedMissing, releasedProgram, third } from '../../support/released-program.ts';
import { runSyncer } from '../../support/run-syncer.ts';

const patience = { timeout: 60_000, interval: 500 };

it('keeps the copies at both sites, says why at both, and goes on after the upgrade', async (context) => {
  const reason = releasedMissing(third);
  if (reason !== undefined) context.skip(reason);
  const old = { program: releasedProgram(third) };
  const createSite = async (cluster: string) => {
    const registry = await startRegistry('lab');
    const applications = startApplications(registry.url);
    const dataDir = await mkdtemp(join(tmpdir(), 'syncer-'));
    const service = await applications.service({ serviceName: cluster });
    let daemon: TestDaemon | undefined;
    let program: string | undefined;
    context.onTestFinished(async () => {
      await daemon?.stop();
      applications.stop();
      await registry.close();
      await rm(dataDir, { recursive: true });
    });
    return {
      async restart(options: Partial<DaemonOptions>) {
        await daemon?.stop();
        program = options.program;
        daemon = await startDaemon({ cluster, registries: [registry.url], dataDir, ...options });
        return daemon.gossip;
      },
      register: (host: string) =>
        applications.instance(service, { endpoints: [`rest://${host}:80`] }),
      copies: () => copiesIn(registry.url),
      async ask(...words: string[]) {
        const { code, out, error } = await runSyncer(dataDir, words, {}, program);
        expect(code, error).toBe(0);
        return out.replaceAll(/\s+/g, ' ');
      },
    };
  };
  const [north, south] = await Promise.all([createSite('north'), createSite('south')]);
  const copies = () => Promise.all([north.copies(), south.copies()]);
  await Promise.all([north.register('192.0.2.1'), south.register('192.0.2.2')]);
  const southAddress = await south.restart(old);
  await north.restart({ ...old, join: [southAddress] });
  await expect.poll(copies, patience).toEqual([1, 1]);

  const northAddress = await north.restart({ join: [southAddress] });
  await expect.poll(() => north.ask('status'), patience).toContain('to version 0.5.0 or newer');
  await Promise.all([north.register('192.0.2.3'), south.register('192.0.2.4')]);
  await expect.poll(() => south.ask('status'), patience).toContain('Upgrade it to 0.5.0 or newer');
  for (const site of [north, south]) {
    // An absence policy only counts while the stream is down.
    const links = async () =>
      (JSON.parse(await site.ask('status', '--json')) as State).peers?.peers.map(
        ({ link }) => link,
      );
    await expect.poll(links, patience).toEqual(['connected']);
  }
  expect(await copies()).toEqual([1, 1]);

  await south.restart({ join: [northAddress] });
  await expect.poll(copies, patience).toEqual([2, 2]);
});
