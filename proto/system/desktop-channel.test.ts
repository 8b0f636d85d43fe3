import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import type { MessageToDaemon, ProxyQuery } from './desktop-channel.ts';

const urlOf = (file: string): string => new URL(file, import.meta.url).href;

it("keeps a command alive until it knows the system's proxy, and no longer", async () => {
  const command = `
    import { connectToDesktop } from '${urlOf('desktop-channel.ts')}';
    import { systemProxyResolver } from '${urlOf('system-proxy.ts')}';
    connectToDesktop();
    process.exitCode = (await systemProxyResolver()('https://hub:443/')).join() === 'http://proxy:3128' ? 0 : 1;`;
  const args = ['--input-type=module', '--eval', command];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
  onTestFinished(() => void child.kill());
  child.on('message', ({ id }: ProxyQuery) => {
    const answer: MessageToDaemon = { type: 'proxy', id, proxies: ['http://proxy:3128'] };
    child.send(answer, () => undefined);
  });
  expect(await once(child, 'exit')).toEqual([0, null]);
});
