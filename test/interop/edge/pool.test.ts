// Two hubs on port 443 and three edges with the same private address, while each of them fails in turn. The durations
// are printed: on an idle machine, each should be under 10 s.

import { it, type TestContext } from 'vitest';
import {
  addReplicas,
  createEdgeNetwork,
  expectCopiesKept,
  joinAll,
  printDuration,
} from '../../network/edge-sites.ts';
import { changesCross, type Machine } from '../../network/machines.ts';
import { squidUnavailable, startSquid } from '../../support/squid.ts';

async function startMachines(context: TestContext) {
  const reason = squidUnavailable();
  if (reason !== undefined) context.skip(reason);
  const { internet, start } = createEdgeNetwork(context);

  const balancer = internet.addRouter();
  const balanced = balancer.addHost();
  balancer.forwardPort(443, balanced, 30191);

  const firewall = internet.addRouter({ forwards: 'nothing' });
  const squid = await startSquid({ host: firewall.privateAddress, wrap: firewall.wrap });
  context.onTestFinished(() => squid.stop());

  const factory = internet.addRouter();
  const [hub, secondHub, nat, proxied, first] = await Promise.all([
    start('hub', internet.addHost(), { settings: { rpc: { bind: '0.0.0.0:443' } } }),
    start('balanced-hub', balanced, {
      settings: { rpc: { advertise: `${balancer.address}:443` } },
    }),
    start('nat', internet.addRouter({ forwards: 'tcp' }).addHost()),
    start('proxied', firewall.addHost(), { env: { HTTPS_PROXY: squid.url } }),
    start('factory', factory.addHost(), { settings: {} }),
  ]);
  const others = await Promise.all(
    ['factory-2', 'factory-3'].map((name) =>
      start(name, factory.addHost(), { settings: {}, replicaOf: first }),
    ),
  );
  return { hub, secondHub, nat, proxied, replicas: [first, ...others] as const };
}

it('all directions sync after joining, and after each site has failed', async (context) => {
  const { hub, secondHub, nat, proxied, replicas } = await startMachines(context);
  const [factory] = replicas;
  const sites = [hub, secondHub, nat, proxied, factory];
  await joinAll(hub, [secondHub, factory]);
  await addReplicas(replicas);
  await joinAll(hub, [nat]);
  await printDuration('the last site has joined, and all are in sync', async () => {
    await joinAll(hub, [proxied]);
    await changesCross(sites);
  });

  const syncWithout = (absent: Machine): Promise<void> =>
    changesCross(
      sites.filter((site) => site !== absent),
      [absent],
    );
  for (const site of [hub, secondHub, nat, proxied]) {
    await site.daemon.stop('SIGKILL');
    await printDuration(`${site.name} is killed`, () => syncWithout(site));
    await site.start();
    await printDuration(`${site.name} is back`, () => changesCross(sites));
  }

  for (const replica of replicas) {
    await replica.daemon.stop('SIGKILL');
    await printDuration(`${replica.name} is killed`, () => changesCross(sites));
    await replica.start();
    await printDuration(`${replica.name} is back`, () => changesCross(sites));
  }
  await Promise.all(replicas.map(({ daemon }) => daemon.stop('SIGKILL')));
  await printDuration('all replicas are killed', () => syncWithout(factory));
  await Promise.all(replicas.map((replica) => replica.start()));
  await printDuration('all replicas are back', () => changesCross(sites));

  // A frozen hub closes no connection. Whichever hub the edges use by now, one of the two rounds takes it away.
  for (const site of [hub, secondHub]) {
    site.daemon.signal('SIGSTOP');
    await printDuration(`${site.name} is frozen`, () => syncWithout(site));
    site.daemon.signal('SIGCONT');
    await printDuration(`${site.name} continues`, () => changesCross(sites));
  }
  await expectCopiesKept(sites);
});
