// A person edits a listen address in the file between two processes of the daemon.

import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readConfigText } from '../../proto/system/read-config-text.ts';
import { thisMachine } from '../config/machine.ts';
import { systemClock } from '../support/clock.ts';
import { configOf, loadChecked } from './load-checked.ts';
import { runDaemon } from './run-daemon.ts';

const any = '127.0.0.1:0';
/** Reserved for documentation, so no machine can listen on it. */
const foreign = '203.0.113.77:0';

async function occupied() {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  return {
    address: `127.0.0.1:${port}`,
    free: () => once(server.close(), 'close'),
    take: () => once(server.listen(port, '127.0.0.1'), 'listening'),
  };
}

function textOf(binds: Readonly<Record<string, string>> = {}, more = ''): string {
  const lines = Object.entries({ gossip: any, rpc: any, metrics: any, ...binds }).map(
    ([group, bind]) => `${group}:\n  bind: ${bind}\n`,
  );
  return `# ours\n${more}${lines.join('')}`;
}

async function machineThatRanWith(text: string) {
  const dataDir = mkdtempSync(join(tmpdir(), 'syncer-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const file = join(dataDir, 'settings.yaml');
  const input = {
    flags: { config: file, 'data-dir': dataDir, 'registry-kind': 'none', 'cluster-name': 'ops' },
    environment: {},
    readFile: readConfigText,
    machine: thisMachine({}),
  };
  /** Stops the daemon as soon as it is ready, and returns its log. */
  const run = async (edited?: string): Promise<string> => {
    if (edited !== undefined) writeFileSync(file, edited);
    const [loaded, interrupt] = [loadChecked(input), new AbortController()];
    let log = '';
    await runDaemon({
      config: configOf(loaded),
      loaded,
      input,
      version: '0.6.0',
      clock: systemClock,
      interrupt: interrupt.signal,
      logOutput: { write: (line: string) => void (log += line) },
      onReady: () => interrupt.abort(),
    });
    return log;
  };
  await run(text);
  return { run, file, read: (suffix = '') => readFileSync(file + suffix, 'utf8') };
}

it.each(['gossip', 'rpc', 'metrics'])(
  'undoes an unusable %s.bind, and keeps the rest and the edited file',
  async (group) => {
    const { run, file, read } = await machineThatRanWith(textOf());
    const more = 'guard:\n  count: 7\n';
    for (const address of [(await occupied()).address, foreign]) {
      const edited = textOf({ [group]: address }, more);
      expect(await run(edited)).toContain(
        `to ${address} in the file was undone, and the edited file is kept as ${file}.previous`,
      );
      expect([read(), read('.previous')]).toEqual([textOf({}, more), edited]);
    }
  },
);

it('undoes two addresses together, and keeps one that works', async () => {
  const { run, read } = await machineThatRanWith(textOf());
  const good = textOf({ metrics: 'localhost:0' });
  await run(good);
  const edited = textOf({ rpc: foreign, metrics: (await occupied()).address });
  await run(edited);
  expect([read(), read('.previous')]).toEqual([good, edited]);
});

it.each([
  ['another address has failed', (former: string) => ({ rpc: former, metrics: 'localhost:0' })],
  ['the former address is gone, too', () => ({ rpc: foreign })],
])('leaves the file alone if %s', async (_name, edit) => {
  const former = await occupied();
  await former.free();
  const { run, read } = await machineThatRanWith(textOf({ rpc: former.address }));
  await former.take();
  const edited = textOf(edit(former.address));
  await expect(run(edited)).rejects.toMatchObject({ exitCode: 71 });
  expect(read()).toBe(edited);
});

it('starts in spite of a file that it cannot write, and uses it once the port is free', async () => {
  const { run, file, read } = await machineThatRanWith(textOf());
  mkdirSync(`${file}.previous`);
  const port = await occupied();
  const edited = textOf({ rpc: port.address });
  for (const text of [edited, undefined])
    expect(await run(text)).toContain('is not used, and the file cannot be written');
  await port.free();
  const log = await run();
  expect([log, read()]).toEqual([expect.stringContaining(`"rpc":"${port.address}"`), edited]);
  expect(log).not.toContain('is not used');
});
