import { expect, it } from 'vitest';
import { installAndStart } from './install.ts';

// None of these files exists, so nothing could be installed even without the refusal.
it.each(['absent.deb', 'absent.exe', 'absent-oci.tar'])(
  'does not install %s on a machine that is not disposable',
  async (file) => {
    await expect(installAndStart(file, '1.2.3', false)).rejects.toThrow('Pass --disposable');
  },
);

it('refuses a package of another system instead of skipping it', async () => {
  const file = process.platform === 'darwin' ? 'absent.AppImage' : 'absent.dmg';
  await expect(installAndStart(file, '1.2.3', false)).rejects.toThrow(
    `this is ${process.platform}`,
  );
});
