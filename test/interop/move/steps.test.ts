// Starts, interrupts, cancels and finishes moves between lab registries, with real daemons and the command line.

import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { isHeld } from '../../../daemon/config/data-dir-lock.ts';
import { startLabRegistry } from '../../../daemon/lab/lab.ts';
import { startApplications } from '../../support/application.ts';
import { readRegistry } from '../../support/checker/read-registry.ts';
import { startDaemon, type DaemonOptions } from '../../support/daemon.ts';
import { freePort } from '../../support/free-port.ts';
import { poll } from '../../support/poll.ts';
import { askSyncer, runSyncer } from '../../support/run-syncer.ts';

/** Only reached if something never happens, even on a busy machine. */
const limitMs = 90_000;
const soon = <T>(look: () => T | Promise<T>) =>
  expect.poll(look, { timeout: limitMs, interval: 200 });

async function lab() {
  const registry = await startLabRegistry({ host: '127.0.0.1' });
  const applications = startApplications(registry.url);
  const close = async (): Promise<void> => {
    applications.stop();
    await registry.close();
  };
  onTestFinished(close);
  return {
    url: registry.url,
    close,
    /** Returns the function that deregisters it. */
    async register(serviceName: string, host: string) {
      const serviceId = await applications.service({ serviceName });
      const id = await applications.instance(serviceId, { endpoints: [`rest://${host}:8080`] });
      return () => applications.remove(serviceId, id);
    },
    /** The hosts that consumers find. */
    async hosts() {
      const { instances } = await readRegistry(registry.url);
      const endpoints = instances.flatMap((instance) => instance.endpoints);
      return endpoints.flatMap((one) => /10\.\d+\.\d+\.\d+/.exec(one) ?? []).sort();
    },
  };
}

function newDirectory(): string {
  const folder = mkdtempSync(join(tmpdir(), 'syncer-move-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return join(folder, 'data');
}

async function site(cluster: string, url: string, more: Partial<DaemonOptions> = {}) {
  const dataDir = newDirectory();
  const ports = { gossipPort: await freePort(), rpcPort: await freePort() };
  const start = () => startDaemon({ cluster, registries: [url], dataDir, ...ports, ...more });
  let daemon = await start();
  const second = join(dataDir, 'new-site');
  onTestFinished(async () => {
    await daemon.stop();
    await poll(() => !isHeld(second) || undefined, limitMs);
  });
  const ask = (...words: string[]) => askSyncer(dataDir, words);
  return {
    dataDir,
    second,
    gossip: daemon.gossip,
    ask,
    /** Returns the output of a command that succeeds. */
    async run(...words: string[]) {
      const { code, out, error } = await ask(...words);
      expect({ code, said: out + error }).toEqual({ code: 0, said: out });
      return out.replaceAll(/\s+/g, ' ');
    },
    status: async () => (await ask('status', '--json')).out,
    kill: () => daemon.stop('SIGKILL'),
    restart: async () => void (daemon = await start()),
  };
}

/** The second daemon would otherwise take ports next to the free ones, which another test may have been given. */
const anyPorts = ['gossip.bind=127.0.0.1:0', 'rpc.bind=127.0.0.1:0'];

function pidIn(dataDir: string): number {
  return (JSON.parse(readFileSync(join(dataDir, 'holder.json'), 'utf8')) as { pid: number }).pid;
}

/** Reads a registry all the time. Returns the function that stops, and returns the readings that lacked a host. */
function observe(registry: { hosts(): Promise<string[]> }, wanted: readonly string[]) {
  const gaps: string[][] = [];
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const loop = (async () => {
    while (!stop.signal.aborted) {
      const hosts = await registry.hosts();
      if (!wanted.every((host) => hosts.includes(host))) gaps.push(hosts);
      await setTimeout(10);
    }
  })();
  return async () => {
    stop.abort();
    await loop;
    return gaps;
  };
}

describe('a move', { timeout: 300_000 }, () => {
  it('needs one command where no syncer runs, and leaves nothing if that fails', async () => {
    const [old, next] = [await lab(), await lab()];
    await old.register('orders', '10.1.0.1');
    const dataDir = newDirectory();
    const ports = [...anyPorts, ...anyPorts.map((word) => `from.${word}`)];
    const start = (to: string) =>
      runSyncer(dataDir, ['move', 'start', '--from', old.url, '--to', to, ...ports]);
    onTestFinished(async () => {
      await askSyncer(dataDir, ['leave']);
      await poll(() => !isHeld(dataDir) || undefined, limitMs);
    });

    expect((await start(`http://127.0.0.1:${await freePort()}`)).error).toContain(
      'No known registry',
    );
    expect((await start(old.url.replace('127.0.0.1', 'localhost'))).error).toContain('itself');
    expect(existsSync(dataDir)).toBe(false);

    expect(await start(next.url)).toMatchObject({ code: 0, error: '' });
    expect(await next.hosts()).toEqual(['10.1.0.1']);
    expect((await start(next.url)).error).toContain('is under way');
  });

  it('survives crashes of both daemons, and can be cancelled', async () => {
    const [old, next] = [await lab(), await lab()];
    await old.register('orders', '10.1.0.1');
    const first = await site('old', old.url);
    const taken = await first.ask(
      'move',
      'start',
      '--to',
      next.url,
      `gossip.bind=${first.gossip}`,
      'rpc.bind=127.0.0.1:0',
    );
    expect(taken.error).toContain('did not start');
    expect(existsSync(first.second)).toBe(false);
    await first.run('move', 'start', '--to', next.url, ...anyPorts);

    process.kill(pidIn(first.second), 'SIGKILL');
    await soon(first.status).toContain('second-daemon-down');
    const deregister = await next.register('stock', '10.2.0.1');
    await soon(old.hosts).toEqual(['10.1.0.1', '10.2.0.1']);
    await soon(first.status).not.toContain('second-daemon');

    await first.kill();
    await soon(() => isHeld(first.second)).toBe(false);
    await first.restart();
    await old.register('prices', '10.1.0.2');
    await soon(next.hosts).toEqual(['10.1.0.1', '10.1.0.2', '10.2.0.1']);

    await soon(async () => (await first.ask('move', 'cancel')).error).toContain(
      'registers only at old-2',
    );
    await deregister();
    await soon(old.hosts).toEqual(['10.1.0.1', '10.1.0.2']);
    expect(await first.run('move', 'cancel', '--dry-run')).toContain('Remove 2 copies');
    await first.run('move', 'cancel', '--yes');
    expect(await next.hosts()).toEqual([]);
    expect(existsSync(first.second)).toBe(false);
    expect(await first.run('move', 'start', '--to', next.url, ...anyPorts)).toContain(
      'old and old-2',
    );
  });

  it.each(['open', 'closed'])(
    'finishes while the pool is %s, and nobody misses an instance',
    async (pool) => {
      const [old, next, far] = [await lab(), await lab(), await lab()];
      const deregister = await old.register('orders', '10.1.0.1');
      await old.register('prices', '10.1.0.2');
      await far.register('stock', '10.3.0.1');
      const first = await site('old', old.url);
      const third = await site('far', far.url, pool === 'open' ? { join: [first.gossip] } : {});
      if (pool === 'closed') {
        const { code } = JSON.parse(await first.run('invite', '--json')) as { code: string };
        await third.run('join', code);
      }
      await soon(far.hosts).toHaveLength(3);
      await first.run('move', 'start', '--to', next.url, '--name', 'new', ...anyPorts);
      expect((await first.ask('move', 'finish', '--yes')).error).toContain('still depend');
      expect((await third.ask('move', 'finish', '--yes')).code).not.toBe(0);

      // One service moves, and the other is registered twice until the end.
      await next.register('orders', '10.2.0.1');
      await next.register('prices', '10.1.0.2');
      await deregister();
      const all = ['10.1.0.2', '10.2.0.1', '10.3.0.1'];
      for (const registry of [old, next, far]) await soon(registry.hosts).toEqual(all);
      const observers = [observe(next, all), observe(far, all)];
      expect(await first.run('move', 'finish', '--yes', '--force')).toContain(
        'The move to new is finished',
      );
      expect(await old.hosts()).toEqual(['10.1.0.2']);
      expect(existsSync(first.second)).toBe(false);
      const [backup = ''] = readdirSync(join(first.dataDir, 'retired'));
      expect(
        readFileSync(join(first.dataDir, 'retired', backup, 'settings.yaml'), 'utf8'),
      ).toContain(old.url);
      await soon(async () => (await third.ask('activity', '--json')).out).toContain('"retired"');

      // With the command line of the old site.
      await first.kill();
      await first.restart();
      await next.register('coupons', '10.2.0.2');
      await far.register('rates', '10.3.0.2');
      for (const registry of [next, far])
        await soon(registry.hosts).toEqual([...all, '10.2.0.2', '10.3.0.2'].sort());
      for (const stop of observers) expect(await stop()).toEqual([]);
      for (const one of [first, third]) await soon(one.status).toContain('"overall": "in-sync"');
    },
  );

  it.each(['open', 'closed'])(
    'of a mirror keeps all decisions in a pool that is %s',
    async (pool) => {
      const [old, next, far, leaf] = [await lab(), await lab(), await lab(), await lab()];
      const deregister = await old.register('secret', '10.1.0.1');
      await far.register('granted', '10.3.0.1');
      await far.register('withheld', '10.3.0.2');
      await leaf.register('camera', '10.4.0.1');
      const env = { SYNCER_PEERS_THROUGH: 'old' };
      const first = await site('old', old.url, { env });
      const member = async (name: string, url: string) => {
        const joined = await site(name, url, {
          env,
          ...(pool === 'open' && { join: [first.gossip] }),
        });
        if (pool === 'closed')
          await joined.run('join', JSON.parse(await first.run('invite', '--json')).code);
        return joined;
      };
      const [third, fourth] = [await member('far', far.url), await member('leaf', leaf.url)];
      const exporting = (...rules: object[]) => [
        'config',
        'set',
        '--yes',
        `rules.export=${JSON.stringify(rules)}`,
      ];
      await third.run(
        ...exporting(
          { match: { service: 'granted' }, action: 'include', to: ['old'] },
          { match: { service: 'withheld' }, action: 'include', except: ['old'] },
        ),
      );
      await soon(old.hosts).toEqual(['10.1.0.1', '10.3.0.1', '10.4.0.1']);
      await first.run('pause', 'leaf');
      await first.run('move', 'start', '--to', next.url, '--name', 'new', ...anyPorts);
      await first.run(...exporting({ match: { service: 'secret' }, action: 'exclude' }));
      await soon(next.hosts).toEqual([]);
      await next.register('secret', '10.2.0.1');
      await deregister();
      await soon(old.hosts).toEqual(['10.2.0.1', '10.3.0.1', '10.4.0.1']);
      await soon(() => first.run('move')).toContain('camera (leaf), granted (far)');
      await soon(third.status).toContain('syncer move grant new');
      await third.run('move', 'grant', 'new');
      expect(await askSyncer(first.second, ['resume'])).toMatchObject({ code: 0 });
      await soon(first.status).not.toContain('peer-paused');
      await soon(async () => (await first.ask('move', '--check')).code).toBe(0);
      await first.run('pause', 'far');
      await first.run('move', 'finish', '--yes');

      await soon(first.status).toContain('peer-paused');
      expect(await first.run('activity', '--json')).toContain('"paused"');
      await fourth.kill();
      await fourth.restart();
      await leaf.register('sensor', '10.4.0.2');
      await far.register('rates', '10.3.0.3');
      await soon(far.hosts).toEqual(['10.3.0.1', '10.3.0.2', '10.3.0.3', '10.4.0.1', '10.4.0.2']);
      await soon(leaf.hosts).toEqual(['10.3.0.2', '10.3.0.3', '10.4.0.1', '10.4.0.2']);
      await soon(next.hosts).toEqual(['10.2.0.1', '10.3.0.1', '10.4.0.1', '10.4.0.2']);
    },
  );

  it('finishes with the old registry switched off, also after a crash', async () => {
    const [old, next] = [await lab(), await lab()];
    await next.register('orders', '10.2.0.1');
    const first = await site('old', old.url);
    await first.run('move', 'start', '--to', next.url, ...anyPorts);
    await old.close();
    await soon(async () => (await first.ask('move', 'finish')).out).toContain('cannot be reached');

    // It waits for the goodbye of the second daemon, which cannot answer.
    const second = pidIn(first.second);
    expect(await first.run('move', 'finish', '--dry-run')).toContain(
      'Restart this daemon as old-2',
    );
    process.kill(second, 'SIGSTOP');
    const finishing = runSyncer(first.dataDir, ['move', 'finish', '--yes', '--force']);
    await soon(() => readFileSync(join(first.dataDir, 'move.json'), 'utf8')).toContain('saving');
    await first.kill();
    process.kill(second, 'SIGCONT');
    await first.restart();
    await finishing;
    await soon(first.status).toContain('"cluster": "old-2"');
    expect(await next.hosts()).toEqual(['10.2.0.1']);
  });

  it('between two sites that exist ends with the old one leaving', async () => {
    const [old, next] = [await lab(), await lab()];
    await old.register('orders', '10.1.0.1');
    await next.register('stock', '10.2.0.1');
    const first = await site('old', old.url);
    const other = await site('new', next.url, { join: [first.gossip] });
    await soon(old.hosts).toHaveLength(2);
    expect((await first.ask('move', 'start', '--to', next.url)).error).toContain(
      'has a syncer already',
    );
    await other.run('move', 'start', '--from', 'old');
    await other.run('move', 'cancel', '--yes');
    await other.run('move', 'start', '--from', 'old', '--to', 'new');
    expect((await other.ask('move', 'finish', '--yes')).error).toContain('Only the syncer of old');

    await soon(async () => (await first.ask('move', 'finish')).error).toContain('still depend');
    await first.run('move', 'finish', '--yes', '--force');
    expect(await old.hosts()).toEqual(['10.1.0.1']);
    await soon(() => isHeld(first.dataDir)).toBe(false);
    await soon(next.hosts).toEqual(['10.2.0.1']);
    await soon(async () => (await other.ask('move', 'cancel')).error).toContain(
      'No move is under way',
    );
  });
});
