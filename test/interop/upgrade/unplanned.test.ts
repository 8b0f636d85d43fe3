// Upgrades that must change neither the level nor the copies, from the data of real releases.

import { writeFile } from 'node:fs/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { dataPath } from '../../../daemon/store/data-dir/table.ts';
import { newestLevel } from '../../../proto/compatibility.ts';
import { startSites, type Site } from '../../e2e/sites.ts';
import { startApplications } from '../../support/application.ts';
import { copiesIn } from '../../support/copies-in.ts';
import { skipNote } from '../../support/missing.ts';
import { startRegistry } from '../../support/registry.ts';
import { releasedMissing, releasedProgram, second, third } from '../../support/released-program.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { syncerProgram } from '../../support/syncer-program.ts';

const skipped = skipNote(releasedMissing(second) ?? releasedMissing(third));
const patiently = { timeout: 90_000, interval: 1_000 };

describe.skipIf(skipped !== '')(`an upgrade${skipped}`, { timeout: 400_000 }, () => {
  it('keeps the level that the manifests of 0.3.0 gave, also without the record of the rules', async () => {
    const program = releasedProgram(third);
    const sites = await startSites('lab', 1, () => ({
      program,
      env: { SYNCER_COMPATIBILITY: '0.3.0' },
    }));
    onTestFinished(() => sites.close());
    const [site] = sites.all as [Site];
    for (const isDamaged of [false, true]) {
      await site.daemon.stop();
      if (isDamaged) await writeFile(dataPath(site.dataDir, 'rules-in-force.json'), '');
      await site.startAgain({
        program: syncerProgram,
        env: { SYNCER_INITIAL_COMPATIBILITY: newestLevel },
      });
      const { out } = await askSyncer(site.dataDir, ['compatibility']);
      expect(out).toContain('has compatibility level 0.3.0');
      expect(site.daemon.log.some(({ msg }) => msg.includes('rules-in-force.json'))).toBe(
        isDamaged,
      );
    }
  });

  it('keeps the copies from the new site of a move that 0.2.0 began', async () => {
    const program = releasedProgram(second);
    const next = await startRegistry('lab');
    onTestFinished(() => next.close());
    const sites = await startSites('lab', 2, () => ({ program }));
    onTestFinished(() => sites.close());
    const [old, far] = sites.all as [Site, Site];
    const copies = () => copiesIn(far.registry.url);
    const exclude = async (...names: readonly string[]) => {
      const rules = names.map((cluster) => ({ match: { cluster }, action: 'exclude' }));
      const words = ['config', 'set', `rules.import=${JSON.stringify(rules)}`, '--yes'];
      expect(await askSyncer(far.dataDir, words)).toMatchObject({ code: 0 });
    };
    await exclude(old.cluster);
    const words = ['move', 'start', '--to', next.url, '--name', 'new'];
    expect(await askSyncer(old.dataDir, words)).toMatchObject({ code: 0 });
    const applications = startApplications(next.url);
    onTestFinished(() => applications.stop());
    const orders = await applications.service({ serviceName: 'orders' });
    await applications.instance(orders, { endpoints: ['rest://10.2.0.1:80'] });
    await expect.poll(copies, patiently).toBe(1);

    for (const site of [old, far]) {
      await site.daemon.stop();
      await site.startAgain({ program: syncerProgram });
    }
    const status = async () => (await askSyncer(far.dataDir, ['status', '--json'])).out;
    await expect.poll(status, patiently).toContain('successor-without-rules');
    await applications.instance(orders, { endpoints: ['rest://10.2.0.2:80'] });
    await expect.poll(copies, patiently).toBe(2);

    await exclude(old.cluster, 'new');
    await expect.poll(copies, patiently).toBe(0);
    expect(await status()).not.toContain('successor-without-rules');
  });
});
