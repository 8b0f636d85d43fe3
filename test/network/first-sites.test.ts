// The first two sites, started with the flags that guides and scripts have.

import { describe, it } from 'vitest';
import { changesCross, createMachines, invite, limitMs } from './machines.ts';

describe('two new sites', () => {
  it('join through the RPC port, as in the walk-through of the original', async (context) => {
    const { expect } = context;
    const [first, second] = await createMachines(context, 'beijing', 'shanghai');
    first.ip('addr add 10.0.0.10/24 dev eth0');
    second.ip('addr add 10.0.0.11/24 dev eth0');
    const firstFlags = ['--bind-addr', '10.0.0.10:30190', '--rpc-addr', '10.0.0.10:30191'];
    await first.start(firstFlags);
    await second.start([
      ...['--bind-addr', '10.0.0.11:30190', '--rpc-addr', '10.0.0.11:30191'],
      ...['--join-addr', '10.0.0.10:30191'],
    ]);
    await changesCross([first, second]);
    expect(second.logged(/RPC port|cannot join/)).toEqual([
      '10.0.0.10:30191 is an RPC port: joining through its gossip address, 10.0.0.10:30190',
    ]);
    expect(await second.ask('doctor join-ports')).toMatch(/✓.*gossip address, 10\.0\.0\.10:30190/);

    // The first site has no join address, so after it has left, the second one must find it again.
    await first.daemon.stop();
    await first.start(firstFlags);
    await changesCross([first, second]);
  });

  it('both say why the first one, without --bind-addr, cannot be joined', async (context) => {
    const { expect } = context;
    const [first, second] = await createMachines(context, 'beijing', 'shanghai');
    await Promise.all([first.start(), second.start(['--join-addr', `${first.address}:30190`])]);
    await expect.poll(() => second.logged(/cannot join/), { timeout: limitMs }).not.toEqual([]);
    for (const [machine, cause] of [
      [first, 'listens on 127.0.0.1 only'],
      [second, 'may listen on 127.0.0.1 only'],
    ] as const) {
      const log = machine.logged(/./).join(' ');
      for (const said of [log, await machine.ask('status'), await machine.ask('doctor')]) {
        for (const part of [cause, '“syncer invite”', 'with --bind-addr'])
          expect(said).toContain(part);
      }
    }
    expect(await first.ask('config show')).toMatch(
      /gossip\.bind 127\.0\.0\.1:30190 .* rpc\.bind 127\.0\.0\.1:30191 /,
    );
    expect(await second.ask('config show')).toContain('gossip.bind 0.0.0.0:30190 ');

    await invite(first, second);
    await changesCross([first, second]);
    expect(await first.ask('config show')).toContain('gossip.bind 0.0.0.0:30190 ');
  });

  it('use the address of the default route, not those of virtual adapters', async (context) => {
    const { expect } = context;
    const [laptop, server] = await createMachines(context, 'laptop', 'server');
    for (const [index, name] of ['vEthernet', 'bridge100', 'utun3', 'unknown0'].entries()) {
      laptop.ip(`link add ${name} type veth peer name end${index}`);
      laptop.ip(`addr add 192.168.${index}.1/24 dev ${name}`);
      for (const link of [name, `end${index}`]) laptop.ip(`link set ${link} up`);
    }
    // Makes the real adapter the last one that the system lists.
    laptop.ip('addr flush dev eth0');
    laptop.ip('link add wifi link eth0 type macvlan');
    laptop.ip(`addr add ${laptop.address}/24 dev wifi`);
    laptop.ip('link set wifi up');
    laptop.ip(`route add default via ${server.address}`);
    await Promise.all([laptop.start(), server.start()]);
    const expected = [laptop.address, '192.168.3.1', '192.168.2.1'].map((host) => `${host}:30191`);
    expect(await invite(laptop, server)).toEqual(expected);
    await changesCross([laptop, server]);
    expect(await server.members()).toContain(`laptop ${laptop.address}:30190 alive`);
  });
});
