// A hub with three syncers, and an edge whose firewall lets it reach only the first of them.

import { expect, it } from 'vitest';
import {
  addReplicas,
  askJson,
  createEdgeNetwork,
  expectCopiesKept,
  joinAll,
} from '../../network/edge-sites.ts';
import { changesCross, limitMs } from '../../network/machines.ts';

it('an edge finds the only replica that it can reach, after that one was stopped', async (context) => {
  const { internet, start } = createEdgeNetwork(context);
  const router = internet.addRouter();
  const [hub, edge] = await Promise.all([
    start('hub', internet.addHost(), { settings: {} }),
    start('edge', router.addHost()),
  ]);
  const others = await Promise.all(
    ['hub-2', 'hub-3'].map((name) => {
      const host = internet.addHost();
      internet.block(router, host);
      return start(name, host, { settings: {}, replicaOf: hub });
    }),
  );
  await joinAll(hub, [edge]);
  await addReplicas([hub, ...others]);
  await changesCross([hub, edge]);

  await hub.daemon.stop();
  const statusOfHub = async () => {
    const { members } = await askJson<{ members: { name: string; status: string }[] }>(
      edge,
      'members',
    );
    return members.find(({ name }) => name === 'hub')?.status;
  };
  await expect.poll(statusOfHub, { timeout: limitMs }).toBe('left');
  // A stop stores the addresses.
  await edge.daemon.stop();
  await Promise.all([hub.start(), edge.start()]);
  await changesCross([hub, edge]);
  await expectCopiesKept([hub, edge]);
});
