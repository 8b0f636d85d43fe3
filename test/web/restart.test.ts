// The settings of a daemon that was started by flags alone: written by its page, in force after a restart,
// and left behind where the daemon would not start with them.

import { createServer } from 'node:net';
import { once } from 'node:events';
import { expect, it } from 'vitest';
import type { ConfigState, State } from '../../proto/gen/syncer/control/v1/control.ts';
import { startDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { poll } from '../support/poll.ts';
import { startRegistry } from '../support/registry.ts';
import { ensurePage } from './page.ts';
import { openLink, post, syncer } from './ui-session.ts';

it('a page changes what no flag fixes, restarts the daemon, and continues', async () => {
  ensurePage();
  const registry = await startRegistry('lab');
  // Not one that the system chooses: any outgoing connection could take that while it is closed.
  const wanted = await freePort();
  const taken = createServer().listen(wanted, '127.0.0.1');
  await once(taken, 'listening');
  const port = await freePort();
  const daemon = await startDaemon({
    cluster: 'beijing',
    registries: [registry.url],
    flags: ['--ui-addr', `127.0.0.1:${port}`],
  });
  try {
    const cookie = await openLink(await syncer(daemon.dataDir, 'ui'));
    const call = async <T>(method: string, request: unknown = {}): Promise<T> => {
      const answer = await post(`http://127.0.0.1:${port}`, method, request, { cookie });
      expect(answer.status, answer.body).toBe(200);
      return JSON.parse(answer.body) as T;
    };
    const starts = (): number => daemon.log.filter(({ msg }) => msg === 'ready').length;
    const setMetrics = async (address: string, meanwhile?: () => unknown): Promise<void> => {
      const { version: expectedVersion, entries } = await call<ConfigState>('config');
      expect(entries.find(({ key }) => key === 'gossip.bind')?.locked).toBe(true);
      const changes = [{ key: 'metrics.bind', valueJson: JSON.stringify(address) }];
      const outcome = await call('applyConfig', { expectedVersion, changes });
      expect(outcome).toMatchObject({ problems: [], restartKeys: ['metrics.bind'] });
      await meanwhile?.();
      const before = starts();
      await call('restart');
      await poll(() => (starts() > before ? true : undefined), 60_000);
    };
    const waiting = async (): Promise<readonly string[]> => {
      const { summary } = JSON.parse(await syncer(daemon.dataDir, 'status', '--json')) as State;
      const codes = summary?.conditions.map(({ code }) => code) ?? [];
      return codes.filter((code) => code.startsWith('config-')).sort();
    };

    const inUse = [{ key: 'metrics.bind', valueJson: `"127.0.0.1:${wanted}"` }];
    expect(await call('validateConfig', { changes: inUse })).toMatchObject({
      problems: [{ code: 'listen.in-use' }],
    });
    await once(taken.close(), 'close');
    await setMetrics(`127.0.0.1:${wanted}`, () =>
      once(taken.listen(wanted, '127.0.0.1'), 'listening'),
    );
    expect(await waiting()).toEqual(['config-undone']);
    await setMetrics('127.0.0.1:0');
    expect(await waiting()).toEqual([]);
    expect(daemon.log.findLast(({ msg }) => msg === 'ready')?.metrics).toBeDefined();
  } finally {
    taken.close();
    expect(await daemon.stop()).toBe(0);
    await registry.close();
  }
});
