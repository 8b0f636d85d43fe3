import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { VirtualClock } from '../support/virtual-clock.fixture.ts';
import { SystemdNotifier, takeSystemdNotifier, type Phase } from './systemd-notifier.ts';

const extension = 'EXTEND_TIMEOUT_USEC=90000000';
const reloading = ['RELOADING=1', 'WATCHDOG=1', extension];

it.each<[Phase[], number, string[]]>([
  [['starting'], 9, [extension]],
  [['starting'], 11, []],
  [['waiting'], 1, []],
  [['ready'], 60, ['READY=1', 'WATCHDOG=1']],
  [['ready', 'restarting'], 9, reloading],
  [['ready', 'restarting'], 11, []],
  [['ready', 'waiting'], 60, reloading],
  [['ready', 'restarting', 'ready'], 1, ['READY=1', 'WATCHDOG=1']],
  [['ready', 'stopping'], 1, ['STOPPING=1']],
])('after %j and %i minutes, keeps sending %j', async (phases, minutes, expected) => {
  const clock = new VirtualClock();
  const send = vi.fn(() => Promise.resolve());
  const notifier = new SystemdNotifier(send, 90_000, clock);
  for (const phase of phases) notifier.enter(phase);
  await clock.advanceAsync(minutes * 60_000);
  send.mockClear();
  await clock.advanceAsync(15_000);
  expect(send).toHaveBeenCalledExactlyOnceWith([`STATUS=${phases.at(-1)}`, ...expected]);
});

it('does not exist without systemd', () => {
  expect(takeSystemdNotifier({}, new VirtualClock(), vi.fn())).toBeUndefined();
});

it('runs systemd-notify, and keeps the socket from other children', { tags: 'posix' }, async () => {
  const PATH = mkdtempSync(join(tmpdir(), 'syncer-notify-'));
  onTestFinished(() => rmSync(PATH, { recursive: true }));
  const socket = join(PATH, 'socket');
  const environment = { PATH, NOTIFY_SOCKET: socket, WATCHDOG_USEC: '5000000' };
  let errors = '';
  const notifier = takeSystemdNotifier(environment, new VirtualClock(), (text) => (errors += text));
  expect(environment).not.toHaveProperty('NOTIFY_SOCKET');
  notifier?.enter('starting');
  await expect.poll(() => errors).toContain('not found');

  const program = '#!/bin/sh\necho --no-block\nprintf "%s\\n" "$@" >"$NOTIFY_SOCKET"\n';
  writeFileSync(join(PATH, 'systemd-notify'), program, { mode: 0o755 });
  notifier?.enter('starting', 'two\n$lines');
  await expect
    .poll(() => readFileSync(socket, 'utf8'))
    .toBe('STATUS=starting: two $lines\nEXTEND_TIMEOUT_USEC=5000000\n');
});

it(
  'before systemd 246, sends with a logger that outlives its message',
  { tags: 'posix' },
  async () => {
    const folder = mkdtempSync(join(tmpdir(), 'syncer-notify-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const socket = join(folder, 'socket');
    writeFileSync(join(folder, 'systemd-notify'), '#!/bin/sh\necho --ready\n', { mode: 0o755 });
    // It waits for the message, and then shows that the logger still reads.
    const sleep = '#!/bin/sh\nuntil [ -s "$NOTIFY_SOCKET" ]; do :; done\necho still open\n';
    writeFileSync(join(folder, 'sleep'), sleep, { mode: 0o755 });
    const logger = '#!/bin/sh\nfor socket; do :; done\nexec /bin/cat >"$socket"\n';
    writeFileSync(join(folder, 'logger'), logger, { mode: 0o755 });
    const environment = { PATH: folder, NOTIFY_SOCKET: socket };
    takeSystemdNotifier(environment, new VirtualClock(), vi.fn())?.enter('ready', '100%s\rREADY=0');
    await expect
      .poll(() => readFileSync(socket, 'utf8'))
      .toBe('\rSTATUS=ready: 100%s READY=0\rREADY=1\rWATCHDOG=1\nstill open\n');
  },
);
