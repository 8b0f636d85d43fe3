// How far off another site and its clock are, as shown by a daemon with a long cable and a wrong clock.

import { writeFile } from 'node:fs/promises';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { join } from 'node:path';
import type { Site } from '../../e2e/sites.ts';
import { daemonState } from '../../support/daemon-state.ts';
import { startDaemon } from '../../support/daemon.ts';
import { isOnPath, missingProgram } from '../../support/missing.ts';
import { poll } from '../../support/poll.ts';
import { startRegistry } from '../../support/registry.ts';
import { goal, type Goal } from '../bench.ts';

/** What the network between two sites takes, there and back. */
const roundTripMs = 800;
const clockOffMs = -40_000;

export async function farSite(origin: Site): Promise<readonly Goal[]> {
  if (!isOnPath('faketime'))
    throw new Error(missingProgram('faketime', 'install the Debian package faketime'));
  await using stack = new AsyncDisposableStack();
  const cable = await startLongCable(origin.daemon.rpc, roundTripMs / 2);
  stack.defer(() => cable.close());
  const file = join(origin.dataDir, 'far.yaml');
  await writeFile(
    file,
    `peers: { static: [{ cluster: ${origin.cluster}, address: '${cable.address}' }] }`,
  );
  const registry = await startRegistry('lab');
  stack.defer(() => registry.close());
  const far = await startDaemon({
    cluster: 'far',
    registries: [registry.url],
    flags: ['--config', file],
    wrap: (command) => ['faketime', '-f', `${clockOffMs / 1_000}s`, ...command],
    env: { FAKETIME_DONT_FAKE_MONOTONIC: '1' },
  });
  stack.defer(() => far.stop().then(() => undefined));
  const { roundTripMs: shownMs = 0, clockOffsetMs = 0 } = await poll(async () => {
    const peer = (await daemonState(far.dataDir)).peers?.peers[0];
    // The first round trips take longer, and the best of the last seconds counts.
    return (peer?.roundTripMs ?? Infinity) < 1.5 * roundTripMs ? peer : undefined;
  }, 60_000);
  return [
    goal('accuracy: round trip, ms', { atLeast: roundTripMs - 2 }, shownMs),
    goal(
      'accuracy: error of the clock offset, ms',
      { atMost: shownMs / 2 },
      Math.abs(clockOffsetMs + clockOffMs),
    ),
  ];
}

/** Makes the way to `to` so long in each direction. */
async function startLongCable(
  to: string,
  oneWayMs: number,
): Promise<{ readonly address: string; close(): void }> {
  const [host = '', port = ''] = to.split(':');
  const open = new Set<Socket>();
  const server = createServer((near) => {
    const far = connect(Number(port), host);
    for (const [from, into] of [
      [near, far],
      [far, near],
    ] as const) {
      open.add(from);
      from.on('data', (data) => setTimeout(() => into.write(data), oneWayMs));
      from.on('error', () => undefined);
      from.on('close', () => into.destroy());
    }
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    close() {
      server.close();
      for (const one of open) one.destroy();
    },
  };
}
