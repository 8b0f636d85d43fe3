// `npm run dev`: two registries in memory with applications that come and go, a syncer beside each, and the page with
// hot reloading. The first syncer starts anew when its source changes.

import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { existsSync, watch } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { build, createServer } from 'vite';
import { freePort } from '../test/support/free-port.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const entry = path.join(root, 'daemon/index.ts');
const data = await mkdtemp(path.join(tmpdir(), 'syncer-dev-'));
const children = new Set<ChildProcess>();

function start(...args: readonly string[]): ChildProcess {
  const child = spawn(process.execPath, [entry, ...args], { cwd: root, stdio: 'inherit' });
  children.add(child);
  child.once('exit', () => children.delete(child));
  return child;
}

async function end(child: ChildProcess): Promise<void> {
  if (!children.has(child)) return;
  const ended = new Promise((resolve) => child.once('exit', resolve));
  child.kill();
  await ended;
}

/** Starts it anew when the source has changed. Node's own `--watch` sends messages of its own into worker threads. */
function startWatched(...args: readonly string[]): void {
  let child = start(...args);
  let timer: NodeJS.Timeout | undefined;
  const restart = async (): Promise<void> => {
    await end(child);
    child = start(...args);
  };
  for (const folder of ['daemon', 'proto']) {
    watch(path.join(root, folder), { recursive: true }, (_event, file) => {
      if (file?.endsWith('.ts') !== true || file.endsWith('.test.ts')) return;
      clearTimeout(timer);
      timer = setTimeout(() => void restart(), 200);
    });
  }
}

// The daemon only starts its web server if the page was built. The browser gets the page from Vite.
const configFile = path.join(root, 'build/renderer.vite.config.ts');
if (!existsSync(path.join(root, 'dist/renderer/index.html'))) await build({ configFile });

const registry = await freePort();
start(
  'lab',
  '--listen',
  `127.0.0.1:${registry}`,
  '--registries',
  '2',
  '--services',
  '12',
  '--churn',
  '1',
);

const gossip = await freePort();
const ui = await freePort();
for (const [index, site] of ['beijing', 'shanghai'].entries()) {
  const isFirst = index === 0;
  (isFirst ? startWatched : start)(
    ...['daemon', '--cluster-name', site, '--node', site],
    ...['--data-dir', path.join(data, site), '--profile', 'local'],
    ...['--sc-addr', `http://127.0.0.1:${registry + index}`],
    ...['--bind-addr', `127.0.0.1:${isFirst ? gossip : await freePort()}`],
    ...['--rpc-addr', `127.0.0.1:${await freePort()}`],
    ...(isFirst ? ['--ui-addr', `127.0.0.1:${ui}`] : ['--join-addr', `127.0.0.1:${gossip}`]),
  );
}

/** The page's link, once the syncer answers. */
async function linkOf(site: string): Promise<URL> {
  for (;;) {
    try {
      const args = [entry, 'ui', '--json', '--data-dir', path.join(data, site)];
      const { stdout } = await promisify(execFile)(process.execPath, args);
      return new URL((JSON.parse(stdout) as { readonly url: string }).url);
    } catch {
      await new Promise((resolve) => setTimeout(resolve, 500));
    }
  }
}

const link = await linkOf('beijing');
/** The daemon only accepts requests from its own origin, so the proxy of Vite replaces the header. */
const toDaemon = { target: link.origin, changeOrigin: true, headers: { origin: link.origin } };
const server = await createServer({
  configFile,
  server: {
    host: '127.0.0.1',
    proxy: { '/api': toDaemon, [path.posix.dirname(link.pathname)]: toDaemon },
  },
});
await server.listen();
link.port = new URL(server.resolvedUrls?.local[0] ?? '').port;
process.stdout.write(`\n${link.href}\n\nCtrl-C ends everything.\n`);

process.once('SIGINT', () => {
  void (async () => {
    await server.close();
    await Promise.all([...children].map(end));
    await rm(data, { recursive: true, force: true });
    process.exit(0);
  })();
});
