// Benchmark: installing a bare machine by the pasted line, and upgrading it from afar. It has a real systemd, and is behind NAT.

import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startLabRegistry } from '../../../daemon/lab/lab.ts';
import { buildPackage, unpacked } from '../../interop/systemd/artifacts.ts';
import { containerUnavailable, startContainer } from '../../interop/systemd/container.ts';
import { startApplications } from '../../support/application.ts';
import { runSyncer } from '../../support/run-syncer.ts';
import { createKey, laterVersion, signed } from '../../support/upgrades.ts';
import type { BenchContext, Figure } from '../bench.ts';
import { round } from '../statistics.ts';
import { delayOf, foundPool, openInternet, startMember, untilInSync } from './pool.ts';

/** Takes about two minutes. */
export async function runDeliveryBench(context: BenchContext): Promise<object> {
  const { say, signal } = context;
  const missing = containerUnavailable();
  if (missing !== undefined) throw new Error(missing);
  await using stack = new AsyncDisposableStack();
  const folder = await mkdtemp(join(tmpdir(), 'syncer-bench-'));
  stack.defer(() => rm(folder, { recursive: true }));

  say('building the server file, and a later version in which all of our code has changed');
  const installer = await buildPackage('server', folder);
  const key = await createKey(join(folder, 'ops.key'));
  const later = await signed(await laterVersion(await unpacked(installer, folder), '9.1.0'), key);

  const internet = openInternet(stack);
  const [host, router] = [internet.addHost(), internet.addRouter()];
  const hub = await startMember(context, stack, foundPool('hub', host, [])('hub'), {
    internet,
    host,
  });
  const lab = await startLabRegistry({ host: internet.ownAddress });
  stack.defer(() => lab.close());
  const applications = stack.adopt(startApplications(lab.url), (all) => all.stop());
  await applications.instance(await applications.service({ serviceName: 'edge' }));
  const machine = await startContainer(router.addHost(), folder, (stop) =>
    stack.defer(async () => {
      await stop();
    }),
  );
  const manage = async (line: string) => {
    const { code, out, error } = await runSyncer(hub.daemon.dataDir, [
      ...line.split(' '),
      '--json',
    ]);
    if (code !== 0) throw new Error(`${line}: ${out}${error}`);
    return JSON.parse(out) as { line: string };
  };

  say('installing');
  const { line } = await manage(`invite --program ${installer}`);
  const url = `https://${host.address}:30191/${/\$a\/(\w+)/.exec(line)![1]}`;
  const bare = await secondsOf(() =>
    machine.run(`curl -fsk --http1.1 -o bare.run ${url} && sh bare.run --extract bare`),
  );
  const installed = await secondsOf(async () => {
    await machine.run(
      `${line} --cluster-name edge --registry-addr ${lab.url} --managed-by hub --upgrade-key ${key.publicKey}`,
    );
    await untilInSync(hub, 1, 60_000);
  });

  let count = 0;
  /** Registers one instance after the other at the hub. The longest wait for a copy is the pause. */
  async function pauseDuring(work: Promise<unknown>): Promise<number> {
    const state = { isOver: false, longestMs: 0 };
    const ended = work.finally(() => (state.isOver = true));
    ended.catch(() => undefined);
    while (!state.isOver)
      state.longestMs = Math.max(
        state.longestMs,
        await delayOf(hub, { ...hub, url: lab.url }, ++count, signal),
      );
    await ended;
    return state.longestMs / 1_000;
  }
  say('restarting, and upgrading');
  const restart = await pauseDuring(machine.run('sleep 1; sudo systemctl restart syncer; sleep 5'));
  const before = router.trafficBytes();
  const pause = await pauseDuring(manage(`upgrade ${later} --at edge --yes --observe 1s`));
  const megabytes = (router.trafficBytes() - before) / 1e6;

  const figure = (
    name: string,
    unit: string,
    measured: number,
    [of, value]: readonly [string, number],
    atMost: number,
  ): Figure => ({
    name,
    unit,
    measured: round(measured, 1),
    limit: { of, value: round(value, 1) },
    goal: { atMost },
  });
  return {
    registry: 'lab',
    figures: [
      figure(
        'from the pasted line until in sync',
        's',
        installed,
        ['downloading and unpacking', bare],
        60,
      ),
      figure(
        'the traffic of an upgrade',
        'MB',
        megabytes,
        ['the server file', (await stat(later)).size / 1e6],
        10,
      ),
      figure('the pause during an upgrade', 's', pause, ['systemctl restart', restart], 15),
    ],
  };
}

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return (performance.now() - startMs) / 1_000;
}
