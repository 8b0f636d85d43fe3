// Edges that pull without gRPC, as in a large pool, beside a release that only has gRPC.

import { expect, it } from 'vitest';
import { createEdgeNetwork, expectCopiesKept, joinAll } from '../../network/edge-sites.ts';
import { changesCross, type Machine } from '../../network/machines.ts';
import { releasedMissing, releasedProgram, second } from '../../support/released-program.ts';
import { testProgram } from '../../support/syncer-program.ts';

/** Returns the wire format of the last snapshot that came through a tunnel. */
function wireAt({ daemon }: Machine, origin: Machine): unknown {
  return daemon.log.findLast(({ peer, wire }) => peer === origin.cluster && wire !== undefined)
    ?.wire;
}

it('an edge syncs both ways with 0.2.0 over gRPC, and stays framed with others', async (context) => {
  const reason = releasedMissing(second);
  if (reason !== undefined) context.skip(reason);
  const { internet, start } = createEdgeNetwork(context);
  const released = { program: releasedProgram(second) };
  const framed = { program: testProgram('clock/clocked-syncer.ts'), env: { TEST_FRAMED: '1' } };
  const machines = await Promise.all([
    start('hub', internet.addHost(), framed),
    start('north', internet.addRouter().addHost(), framed),
    start('south', internet.addRouter().addHost(), framed),
    start('older', internet.addRouter().addHost(), released),
  ]);
  const [hub, north, south, older] = machines;
  await joinAll(hub, [north, south, older]);
  await changesCross(machines);

  for (const machine of [older, north]) {
    await machine.daemon.stop('SIGKILL');
    await machine.start();
    await changesCross(machines);
  }
  expect([wireAt(south, older), wireAt(south, north)]).toEqual(['grpc', 'framed']);
  await expectCopiesKept(machines);
});
