import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { openLogFile, type LogFile } from './log-file.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'syncer-log-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const open = () =>
  openLogFile(path.join(folder, 'data', 'desktop.log'), () => 9, { maxBytes: 500, kept: 3 });
const line = (msg: string) => `${JSON.stringify({ level: 'info', time: 1, part: 'sync', msg })}\n`;
const shown = (log: LogFile) =>
  log.recent().map(({ level, part, message }) => `${level}/${part}/${message}`);

async function runDaemon(log: LogFile, output: readonly string[], code: number | null) {
  const launcher = log.record({
    run: vi.fn(),
    async launch({ onOutput, onExit }) {
      for (const text of output) onOutput(text);
      onExit(code);
      return { pid: 1, terminate: vi.fn(), kill: vi.fn() };
    },
  });
  await launcher.launch({ onOutput: vi.fn(), onExit: vi.fn() });
}

it('has the lines of earlier runs in any format, and how each ended', async () => {
  await runDaemon(open(), [line('one').slice(0, 9), line('one').slice(9)], null);
  await runDaemon(open(), ['[08:00:00.000] WARN: gossip: two\r\n', 'The port is in use.'], 71);
  expect(shown(open())).toEqual([
    'info/sync/one',
    'error/desktop/the daemon was killed',
    'warn/gossip/two',
    'error//The port is in use.',
    'error/desktop/the daemon exited with code 71',
  ]);
});

it('keeps the newest lines in order in a few files', async () => {
  const messages = Array.from({ length: 100 }, (_, at) => String(at));
  await runDaemon(open(), messages.map(line), 0);
  expect(readdirSync(path.join(folder, 'data'))).toHaveLength(3);
  expect(shown(open()).slice(-16, -1)).toEqual(
    messages.slice(-15).map((one) => `info/sync/${one}`),
  );
});

it('shows the lines that cannot be written', async () => {
  writeFileSync(path.join(folder, 'data'), '');
  const log = open();
  await runDaemon(log, [line('one')], 0);
  expect(shown(log)).toContain('info/sync/one');
});
