import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Member } from '../../../proto/gen/syncer/link/v1/link.ts';
import { pickAddress } from '../../support/dial.ts';
import { useDns } from '../../support/dns.fixture.ts';
import { silentLogger as logger } from '../../support/logger.ts';
import { systemRandom as random } from '../../support/random.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { Paths } from '../transport/paths.ts';
import { Network } from './network.ts';

let addresses: readonly string[] = [];
useDns((host) => (host === 'hub.test' ? addresses : undefined));

it('dials a link and a stream again within two minutes after their name has moved, and only then', async () => {
  const clock = new VirtualClock();
  const address = 'hub.test:30191';
  addresses = ['192.0.2.1'];
  const [self, peer] = [Member.create({ id: 'edge' }), Member.create({ id: 'hub' })];
  const network = new Network({ self, pinned: () => [], serve: () => false, clock, logger });
  const { link } = network.add({ id: 'l', direction: 'out', peer, address, root: '' }, false);
  const reconnect = vi.spyOn(link, 'reconnect');
  const ended = vi.fn();
  void new Paths({ answers: async () => true, clock, random })
    .use({ site: 'hub', address }, ({ superseded }) => once(superseded!, 'abort'))
    .then(ended);
  for (const [answer, times] of [
    [addresses, 0],
    [[], 0],
    [['192.0.2.2'], 1],
  ] as const) {
    addresses = answer;
    await clock.advanceAsync(120_000);
    expect([reconnect.mock.calls.length, ended.mock.calls.length]).toEqual([times, times]);
  }
  link.close('');
  expect(clock.pending).toBe(0);
});

it('gives gRPC only the address of a name that answers', async () => {
  const server = createServer((socket) => socket.destroy());
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  addresses = ['::1', '127.0.0.1'];
  expect(await pickAddress(`hub.test:${port}`)).toBe(`127.0.0.1:${port}`);
});
