import { expect, it, vi } from 'vitest';
import { startDaemon } from './daemon.ts';

/** Runs a script in place of a daemon. */
async function start(script = '') {
  const onCrash = vi.fn();
  const ready = `console.log('{"msg":"ready"}'); setInterval(() => {}, 1000);`;
  const wrap = () => [process.execPath, '-e', `${script}; ${ready}`];
  return { onCrash, daemon: await startDaemon({ cluster: 'a', registries: [], wrap, onCrash }) };
}

it(
  'reports a signal that the test did not send, also during a stop',
  { tags: 'posix' },
  async () => {
    const { daemon, onCrash } = await start(
      `process.on('SIGTERM', () => process.kill(process.pid, 'SIGKILL'))`,
    );
    await daemon.stop();
    expect(onCrash).toHaveBeenCalledWith(expect.stringContaining('ended by SIGKILL'));
  },
);

it('reports the crash of a supervised process', async () => {
  const { daemon, onCrash } = await start(`console.log('{"level":"error","signal":"SIGSEGV"}')`);
  await daemon.stop('SIGKILL');
  expect(onCrash).toHaveBeenCalledWith(expect.stringContaining('ended by SIGSEGV'));
});

it('accepts a signal of the test', async () => {
  const { daemon, onCrash } = await start();
  await daemon.stop('SIGKILL');
  expect(onCrash).not.toHaveBeenCalled();
});
