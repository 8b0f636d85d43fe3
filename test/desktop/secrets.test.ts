// Secrets of the configuration, with a real Secret Service: sealed in the file, open to the daemon that
// the shell starts and to nobody else; and the way out when the keychain is gone.

import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { promisify } from 'node:util';
import type { Page } from 'playwright';
import { afterAll, beforeAll, expect, inject, it } from 'vitest';
import { cleanEnvironment } from '../support/clean-environment.ts';
import { goTo } from '../ui/flows/flows.ts';
import { startKeyring, type Keyring } from './keyring.ts';
import { startShell, waitForProcess, type Shell } from './shell.ts';
import { daemonConfig, describeShell, setStage, usedSettings, type Stage } from './stage.ts';

const gossipKey = Buffer.alloc(32, 'g').toString('base64');

/** The calls that versions up to 0.3.0 use. */
interface SynchronousStorage {
  encryptString(text: string): Buffer;
  decryptString(hidden: Buffer): string;
}

describeShell(
  'secrets of the configuration',
  () => {
    let stage: Stage;
    let keyring: Keyring | undefined;
    let shell: Shell;

    beforeAll(async () => {
      stage = await setStage();
      keyring = await startKeyring(stage.screen);
      shell = await startShell(stage.screen, {
        config: daemonConfig(stage.registry),
        settings: usedSettings,
        flags: ['--password-store=gnome-libsecret'],
      });
    });

    afterAll(async () => {
      await shell.close();
      await keyring?.close();
      await stage.close();
    });

    const configText = () => readFile(path.join(shell.folder, 'syncer.yaml'), 'utf8');
    const keyFile = async () =>
      path.join(await shell.app.evaluate(({ app }) => app.getPath('userData')), 'secrets.key');
    const restart = async (store: string): Promise<void> => {
      const { folder } = shell;
      await shell.close({ keep: true });
      shell = await startShell(stage.screen, { folder, flags: [`--password-store=${store}`] });
    };
    const enterKey = async (page: Page): Promise<void> => {
      await goTo(page, 'settings?section=security', 'Settings');
      const keys = page
        .locator('.field')
        .filter({ has: page.getByText('gossip.keys', { exact: true }) })
        .locator('textarea');
      await keys.fill(gossipKey);
      await page.getByRole('button', { name: 'Review and apply' }).click();
      await page.getByRole('dialog').getByRole('button', { name: 'Apply' }).click();
      // A syncer that runs waits for a restart, one that does not for a start.
      await page
        .getByText(/^Saved\.$|waiting for a restart/)
        .first()
        .waitFor();
      await page.getByRole('button', { name: /^(Restart now|Start the syncer)$/ }).click();
    };

    it('are encrypted in the file if there is a keychain, and the page says so', async () => {
      const before = await shell.daemonPid();
      const page = await shell.window();
      await enterKey(page);
      await page.getByText('are encrypted in this file').waitFor();
      expect(await configText()).toContain('sealed:');
      expect(await configText()).not.toContain(gossipKey);
      await waitForProcess(shell, ({ state, pid }) => state === 'running' && pid !== before);
    });

    it('are known only to the daemon: not on its command line, in its environment or in a bundle', async () => {
      const pid = await shell.daemonPid();
      const bundle = await shell.call('desktop', 'previewBundle');
      const seen = [
        await readFile(`/proc/${pid}/cmdline`, 'utf8'),
        await readFile(`/proc/${pid}/environ`, 'utf8'),
        JSON.stringify(bundle),
        ...shell.output,
      ].join('\n');
      expect(seen).toContain('diagnostics.json');
      expect(seen).not.toContain(gossipKey);
      expect(seen).not.toContain('sealed:');

      // The same file without the shell.
      const entry = path.join(inject('built'), 'daemon', 'index.js');
      const args = [entry, 'config', 'check', '--json', '--config', `${shell.folder}/syncer.yaml`];
      const checked = promisify(execFile)(process.execPath, args, { env: cleanEnvironment() });
      await expect(checked).rejects.toMatchObject({
        stdout: expect.stringMatching(/gossip\.keys.*is encrypted.*SYNCER_ENCRYPT/s) as string,
      });
    });

    it('open with a key that an earlier version has sealed with the synchronous call', async () => {
      const file = await keyFile();
      const sealed = await shell.app.evaluate(
        ({ safeStorage }, hidden) => {
          const earlier: SynchronousStorage = safeStorage;
          const key = earlier.decryptString(Buffer.from(hidden, 'base64'));
          return earlier.encryptString(key).toString('base64');
        },
        await readFile(file, 'base64'),
      );
      await writeFile(file, sealed, 'base64');
      await restart('gnome-libsecret');
      await waitForProcess(shell, ({ state }) => state === 'running');
      expect(await readFile(file, 'base64')).toBe(sealed);
    });

    it('keep their key while the keychain does not run', async () => {
      const file = await keyFile();
      const before = await readFile(file);
      await keyring?.close();
      await restart('gnome-libsecret');
      await waitForProcess(shell, ({ state }) => state === 'failed');
      expect(await readFile(file)).toEqual(before);
    });

    it('have to be entered again if the keychain is gone, and are then stored in the file', async () => {
      await restart('basic');
      await waitForProcess(shell, ({ state }) => state === 'failed');
      const page = await shell.window();
      await goTo(page, 'settings?section=security', 'Settings');
      await page.getByText('is encrypted, and its key was not found').first().waitFor();
      await enterKey(page);
      await page.getByText('only its owner can read it').waitFor();
      expect(await configText()).toContain(gossipKey);
      await shell.daemonPid();
    });
  },
  'gnome-keyring-daemon',
);
