// Edges that pull without gRPC, as in a large pool.

import { expect, it } from 'vitest';
import { createEdgeNetwork, expectCopiesKept, joinAll } from '../../network/edge-sites.ts';
import { changesCross, type Machine } from '../../network/machines.ts';
import { testProgram } from '../../support/syncer-program.ts';

/** Returns the wire format of the last snapshot that came through a tunnel. */
function wireAt({ daemon }: Machine, origin: Machine): unknown {
  return daemon.log.findLast(({ peer, wire }) => peer === origin.cluster && wire !== undefined)
    ?.wire;
}

it('edges sync both ways without gRPC, also after a crash', async (context) => {
  const { internet, start } = createEdgeNetwork(context);
  const framed = { program: testProgram('clock/clocked-syncer.ts'), env: { TEST_FRAMED: '1' } };
  const machines = await Promise.all([
    start('hub', internet.addHost(), framed),
    start('north', internet.addRouter().addHost(), framed),
    start('south', internet.addRouter().addHost(), framed),
  ]);
  const [hub, north, south] = machines;
  await joinAll(hub, [north, south]);
  await changesCross(machines);

  await north.daemon.stop('SIGKILL');
  await north.start();
  await changesCross(machines);
  expect(wireAt(south, north)).toBe('framed');
  await expectCopiesKept(machines);
});
