import { Buffer } from 'node:buffer';
import { randomBytes } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { setImmediate as turn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { tunnelWindowBytes } from './limits.ts';
import { splice, Tunnels, TunnelStream, type Segment, type TunnelFrame } from './tunnels.ts';

const open = { to: 'b', service: 'rpc', from: '', relays: [] };

function createLink(accept: (segment: Segment) => void): readonly [Tunnels, Tunnels] {
  const sides = [0, 1].map(
    (side) =>
      new Tunnels({
        isDialer: side === 0,
        send: (frame, id) =>
          queueMicrotask(() => sides[1 - side]!.receive(frame as TunnelFrame, id)),
        accept: (_open, segment) => accept(segment),
      }),
  ) as [Tunnels, Tunnels];
  return sides;
}

/** A tunnel over two links, with a relay between them. */
async function createTunnel() {
  const far = Promise.withResolvers<TunnelStream>();
  const [onward] = createLink((segment) => far.resolve(new TunnelStream(segment)));
  const [first] = createLink((segment) => splice(segment, onward.open(open)));
  const segment = first.open(open);
  return { segment, near: new TunnelStream(segment), far: await far.promise, onward };
}

it('sends no more than a window to an end that does not read, and then all the rest', async () => {
  const { near, far } = await createTunnel();
  const bytes = randomBytes(5 * tunnelWindowBytes);
  near.end(bytes);
  await turn();
  expect(far.readableLength).toBe(tunnelWindowBytes);
  expect((await buffer(far)).equals(bytes)).toBe(true);
  expect(far.failure).toBeUndefined();
});

it('passes on what has arrived, and then why a link on the way has ended', async () => {
  const { near, far, onward } = await createTunnel();
  far.write('last words');
  await turn();
  onward.close('the link has ended');
  expect(String(await buffer(near))).toBe('last words');
  expect(near.failure).toBe('the link has ended');
});

it('is closed by the relay if an end ignores the window', async () => {
  const { segment, far } = await createTunnel();
  segment.send({ $case: 'data', data: Buffer.alloc(tunnelWindowBytes + 1) });
  expect(await buffer(far)).toHaveLength(0);
  expect(far.failure).toBe('more was sent than the window allows');
});
