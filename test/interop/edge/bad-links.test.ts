// Edges on bad lines: no state changes while the line works at all, and a reconnect sends only what has changed.

import { setTimeout as wait } from 'node:timers/promises';
import { describe, it } from 'vitest';
import type { Incident } from '../../../proto/gen/syncer/control/v1/control.ts';
import {
  allConnected,
  askJson,
  changeOfState,
  createEdgeNetwork,
  expectCopiesKept,
  joinAll,
  printDuration,
  stateOf,
  watchLogs,
} from '../../network/edge-sites.ts';
import { changesCross, type Machine } from '../../network/machines.ts';

const snapshot = /^snapshot of /;
/** The default outlasts the leases of the copies (120 s), and every time limit of a link. 3600 is the real thing. */
const offlineMs = Number(process.env.TEST_OFFLINE_SECONDS ?? 150) * 1_000;

/** Returns the incidents in which a site was missed. */
async function absences(machine: Machine): Promise<readonly Incident[]> {
  const { incidents } = await askJson<{ incidents: Incident[] }>(machine, 'activity --incidents');
  return incidents.filter(({ kind }) => kind === 'silent' || kind === 'away');
}

// Mostly waiting, so both run at once.
describe.concurrent('an edge', () => {
  it('stays connected despite loss, a forgetful router or a changing address', async (context) => {
    const { expect } = context;
    const { internet, start } = createEdgeNetwork(context);
    const [slow, moving] = [internet.addRouter(), internet.addRouter()];
    await internet.degrade(slow, { roundTripMs: 300, lossPercent: 5 });
    const machines = await Promise.all([
      start('hub', internet.addHost()),
      start('slow', slow.addHost()),
      start('forgotten', internet.addRouter({ forgetsAfterSeconds: 30 }).addHost()),
      start('moving', moving.addHost()),
    ]);
    const [hub, ...edges] = machines;
    await joinAll(hub, edges);
    await printDuration('in sync after joining', () => changesCross(machines));
    await allConnected(machines);

    const changes = watchLogs(machines, changeOfState);
    const snapshots = watchLogs(machines, snapshot);
    for (let round = 0; round < 3; round += 1) {
      // Without changes for longer than the router remembers.
      await wait(40_000);
      moving.changeAddress();
      await printDuration('in sync after a new address', () => changesCross(machines));
    }
    expect(changes()).toEqual([]);
    expect(snapshots()).toEqual([]);
    for (const machine of machines) expect(await absences(machine), machine.name).toEqual([]);
    await expectCopiesKept(machines);
  });

  it('catches up after a long time offline', { timeout: offlineMs + 600_000 }, async (context) => {
    const { expect } = context;
    const { internet, start } = createEdgeNetwork(context);
    const router = internet.addRouter({ forgetsAfterSeconds: 30 });
    const machines = await Promise.all([
      start('hub', internet.addHost()),
      start('online', internet.addRouter().addHost()),
      start('ship', router.addHost()),
    ]);
    const [hub, online, ship] = machines;
    await joinAll(hub, [online, ship]);
    await changesCross(machines);
    await allConnected(machines);

    const changes = watchLogs([hub, online], changeOfState);
    const snapshots = watchLogs(machines, snapshot);
    const reconnect = internet.disconnect(router);
    await ship.register();
    await changesCross([hub, online], [ship]);
    await wait(offlineMs);
    for (const machine of [hub, online]) {
      const { peers } = await stateOf(machine);
      expect(peers?.peers.find(({ cluster }) => cluster === 'ship')?.link).toBe('silent');
    }

    router.changeAddress();
    reconnect();
    await printDuration('in sync after the time offline', () => changesCross(machines));
    await allConnected(machines);
    expect(snapshots()).toEqual([]);
    // The ship went once and came back once, and nothing happened between the other two.
    expect(changes().filter((line) => !line.includes('ship'))).toEqual([]);
    expect(changes()).toEqual([...new Set(changes())]);
    for (const machine of [hub, online]) expect(await absences(machine)).toHaveLength(1);
    await expectCopiesKept(machines);
  });
});
