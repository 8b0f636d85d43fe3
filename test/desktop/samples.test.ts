// From a clean profile: one click to five sample sites, each thing to try, and the way back.

import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { Page } from 'playwright';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { flowPatienceMs as timeout } from '../ui/flows/flows.ts';
import { isAlive, nextWindow, startShell, type Shell } from './shell.ts';
import { describeShell, setStage, type Stage } from './stage.ts';

describeShell('the sample sites', () => {
  const config = 'clusterName: mine\n';
  let stage: Stage;
  let shell: Shell;
  let page: Page;

  beforeAll(async () => {
    stage = await setStage();
    shell = await startShell(stage.screen, { config });
    page = await shell.window();
  });

  afterAll(async () => {
    await shell.close();
    await stage.close();
  });

  const click = (name: string) => page.getByRole('button', { name }).click();
  const headline = (name: string | RegExp) =>
    page.getByRole('heading', { level: 1, name }).waitFor({ timeout });
  const inProfile = (name: string) => path.join(shell.folder, name);

  it('are in sync after one click', async () => {
    page = await nextWindow(shell, () => click('Try it with sample sites'));
    await headline('In sync with all 4 sites');
    expect(existsSync(inProfile('sample-sites'))).toBe(true);
  });

  it('show the copy of a new instance, a stopped hub, and removals that wait after a loss', async () => {
    await click('Start an instance');
    await headline('1 instance');
    await click('Let a registry lose its data');
    await headline(/10 removals/);
    await click('Let its applications register again');
    await headline('In sync with all 4 sites');
    await click('Stop the hub');
    await headline(/^guangzhou was stopped at .*, so 2 edges cannot reach each other/);
    await click('Start guangzhou again');
    await headline('All 5 sites are in sync');
    expect(await shell.process()).toMatchObject({ state: 'running', isSample: true });
  });

  it('take settings for themselves, but none that lead to a real registry', async () => {
    const { value } = (await shell.call('daemon', 'config')) as { value: { version: string } };
    const set = (key: string, to: unknown) =>
      shell.call('daemon', 'applyConfig', {
        expectedVersion: value.version,
        changes: [{ key, valueJson: JSON.stringify(to) }],
      });
    const refused = { failure: { code: 'demo.refused' } };
    expect(await set('registry.addresses', [stage.registry.url])).toMatchObject(refused);
    expect(await shell.call('desktop', 'setConfigAside')).toMatchObject(refused);
    expect(await set('guard.count', 7)).toMatchObject({ value: { problems: [] } });
  });

  it('end with "Set up my own", and leave nothing behind', async () => {
    const pid = await shell.daemonPid();
    page = await nextWindow(shell, () => click('Set up my own'));
    await headline('Where is your registry?');
    await expect.poll(() => isAlive(pid), { timeout }).toBe(false);
    await expect.poll(() => existsSync(inProfile('sample-sites')), { timeout }).toBe(false);
    expect(readFileSync(inProfile('syncer.yaml'), 'utf8')).toBe(config);
    expect(existsSync(shell.dataDirectory)).toBe(false);
    expect(await shell.call('desktop', 'needsSetup')).toEqual({ value: true });
  });
});
