import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { withTerminalPath } from './terminal-path.ts';

/** The environment of a user whose shell runs this profile. */
function userWith(profile: string) {
  const folder = mkdtempSync(path.join(tmpdir(), 'syncer-shell-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const shell = path.join(folder, 'shell');
  writeFileSync(shell, `#!/bin/sh\n${profile}\nfor last; do :; done\neval "$last"\n`, {
    mode: 0o700,
  });
  return { SHELL: shell, PATH: '/venv/bin:/usr/bin:/bin:/snap/bin' };
}

describe('the PATH of the terminal', { tags: 'linux' }, () => {
  it('comes from both kinds of shell, whatever else they print or set', async () => {
    const user = userWith(`printf 'Welcome %s' "$*"; export KUBECONFIG=/other
      if [ "$1" = -l ]; then PATH=/brew/bin:/usr/bin; else PATH="/cloud sdk:$PATH:/late"; fi`);
    expect(await withTerminalPath(user, 'darwin')).toEqual({
      ...user,
      PATH: '/venv/bin:/brew/bin:/cloud sdk:/usr/bin:/bin:/snap/bin:/late',
    });
    expect(await withTerminalPath(user, 'win32')).toBe(user);
  });

  it('stays ours if the shell fails or is missing', async () => {
    for (const user of [userWith('exit 1'), { SHELL: '/no/shell' }, { SHELL: '' }]) {
      expect(await withTerminalPath(user, 'linux')).toBe(user);
    }
  });

  it('stays ours if the shell hangs', async () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const user = userWith('exec sleep 600');
    const found = withTerminalPath(user, 'linux');
    vi.runAllTimers();
    expect(await found).toBe(user);
  });
});
