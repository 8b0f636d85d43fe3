import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { superviseDaemon } from './service-runner.ts';

/** Supervises a program that ends in each of these ways in turn. */
async function supervise(ends: readonly (number | 'killed')[], interrupt = new AbortController()) {
  const folder = mkdtempSync(join(tmpdir(), 'syncer-runner-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [runsFile, logFile] = [join(folder, 'runs'), join(folder, 'service.log')];
  const program = `
    fs.appendFileSync(process.argv[1], 'x');
    const end = ${JSON.stringify(ends)}[fs.statSync(process.argv[1]).size - 1];
    fs.writeSync(2, 'ending with ' + end);
    end === 'killed' ? process.kill(process.pid, 'SIGKILL') : process.exit(end);`;
  const args = ['-e', program, runsFile];
  const code = await superviseDaemon({
    args,
    logFile,
    restartDelayMs: 0,
    interrupt: interrupt.signal,
  });
  return { code, runs: readFileSync(runsFile).length, log: readFileSync(logFile, 'utf8') };
}

it('restarts the daemon after a crash, but not after a requested stop', async () => {
  expect(await supervise(['killed', 70, 0, 1])).toMatchObject({ code: 0, runs: 3 });
});

it('gives up on a wrong configuration, and keeps the reason', async () => {
  const { code, runs, log } = await supervise([78, 0]);
  expect([code, runs]).toEqual([78, 1]);
  expect(log).toContain('exited with code 78\nending with 78');
});

it('does not restart it after an interrupt', async () => {
  const interrupt = new AbortController();
  interrupt.abort();
  expect(await supervise([70, 0], interrupt)).toMatchObject({ code: 70, runs: 1 });
});
