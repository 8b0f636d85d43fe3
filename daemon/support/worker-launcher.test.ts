import { once } from 'node:events';
import type { Worker } from 'node:worker_threads';
import { expect, it } from 'vitest';
import { WorkerLauncher } from './worker-launcher.ts';

const launcherOf = (code: string) =>
  new WorkerLauncher<string>(new URL(`data:text/javascript,${encodeURIComponent(code)}`), {});

it('uses a preloaded thread once, and loses no message that follows the settings', async () => {
  const launcher = launcherOf(`
    import { parentPort as port } from 'node:worker_threads';
    import { receiveSettings } from '${new URL('worker-launcher.ts', import.meta.url).href}';
    const settings = await receiveSettings(port);
    await new Promise((resolve) => setTimeout(resolve, 20));
    port.once('message', (next) => port.postMessage([settings, next]));
  `);
  launcher.preload();
  const [preloaded] = (await once(process, 'worker')) as [Worker];
  for (const settings of ['first', 'second']) {
    const worker = launcher.start(settings);
    expect(worker === preloaded).toBe(settings === 'first');
    worker.postMessage('next');
    expect(await once(worker, 'message')).toEqual([[settings, 'next']]);
  }
});

it('reports to the caller of start that a thread cannot load', async () => {
  const launcher = launcherOf("throw new Error('broken')");
  launcher.preload();
  const [preloaded] = (await once(process, 'worker')) as [Worker];
  await once(preloaded, 'error');
  await expect(once(launcher.start(''), 'message')).rejects.toThrow('broken');
});
