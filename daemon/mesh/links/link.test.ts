import fc from 'fast-check';
import { Buffer } from 'node:buffer';
import { Duplex } from 'node:stream';
import { setImmediate as turn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { encodeFrame, FrameSocket } from './frame-socket.ts';
import { edgeHeartbeatSeconds, heartbeatSeconds } from './limits.ts';
import { Link } from './link.ts';

/** A socket whose written bytes wait until the test delivers them. */
class Wire extends Duplex {
  written = Buffer.alloc(0);
  override _read(): void {
    // The test pushes.
  }
  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.written = Buffer.concat([this.written, chunk]);
    done();
  }
}

function createEnd(clock: VirtualClock, seconds = heartbeatSeconds) {
  const got: [tunnel: number, text: string][] = [];
  const states: string[] = [];
  const link = new Link({
    id: 'l',
    clock,
    heartbeatSeconds: () => seconds,
    onFrame: (content, tunnel) =>
      got.push([tunnel, content.$case === 'data' ? content.data.toString() : '']),
    onState: (state, reason) => states.push(`${state} ${reason}`.trim()),
  });
  const send = (tunnel: number, text: string): void =>
    link.send({ $case: 'data', data: Buffer.from(text) }, tunnel);
  return { link, got, states, send };
}
type End = ReturnType<typeof createEnd>;

function connect(a: End, b: End) {
  const wires = [new Wire(), new Wire()] as const;
  const [receivedByA, receivedByB] = [a.link.received, b.link.received];
  a.link.attach(new FrameSocket(wires[0]), receivedByB);
  b.link.attach(new FrameSocket(wires[1]), receivedByA);
  const deliver = async (bytes = Infinity): Promise<number> => {
    await turn();
    let moved = 0;
    for (const [from, to] of [wires, [wires[1], wires[0]]]) {
      const part = from.written.subarray(0, bytes);
      from.written = from.written.subarray(part.length);
      moved += part.length;
      if (part.length > 0) to.push(part);
    }
    await turn();
    return moved;
  };
  return { wires, deliver };
}

it('delivers the frames of each tunnel once and in order, wherever connections break', async () => {
  const step = fc.oneof(
    fc.record({
      from: fc.constantFrom(0, 1),
      tunnel: fc.nat(3),
      size: fc.constantFrom(0, 200, 70_000),
    }),
    fc.record({ deliver: fc.constantFrom(1, 7, 300, 100_000) }),
    fc.constant('break' as const),
  );
  await fc.assert(
    fc.asyncProperty(fc.array(step, { maxLength: 40 }), async (steps) => {
      const clock = new VirtualClock();
      const ends = [createEnd(clock), createEnd(clock)] as const;
      const sent: End['got'][] = [[], []];
      let connection = connect(...ends);
      for (const [at, one] of steps.entries()) {
        if (one === 'break') connection = connect(...ends);
        else if ('deliver' in one) await connection.deliver(one.deliver);
        else {
          const text = `${at}`.padEnd(one.size);
          ends[one.from].send(one.tunnel, text);
          sent[1 - one.from]!.push([one.tunnel, text]);
        }
      }
      while ((await connection.deliver()) > 0);
      const byTunnel = (frames: End['got']): string[] =>
        frames
          .toSorted(([a], [b]) => a - b)
          .map(([tunnel, text]) => `${tunnel} ${text.trim()} ${text.length}`);
      expect(ends.map(({ got }) => byTunnel(got))).toEqual(sent.map(byTunnel));
    }),
  );
});

it('lets a small tunnel pass a large one', async () => {
  const clock = new VirtualClock();
  const [a, b] = [createEnd(clock), createEnd(clock)];
  for (let count = 0; count < 100; count++) a.send(1, 'x'.repeat(16_000));
  a.send(3, 'hello');
  const { deliver } = connect(a, b);
  while ((await deliver()) > 0);
  expect(b.got.findIndex(([tunnel]) => tunnel === 3)).toBe(1);
});

it('gives up a silent relay after 7 s, and can be resumed for 10 s more', async () => {
  const clock = new VirtualClock();
  const [edge, hub] = [createEnd(clock, edgeHeartbeatSeconds), createEnd(clock)];
  await connect(edge, hub).deliver();
  clock.advance(6_999);
  expect(edge.link.state).toBe('open');
  clock.advance(1);
  expect(edge.link.state).toBe('suspended');
  clock.advance(10_000);
  expect(edge.states.at(-1)).toBe('closed nothing heard for 7 s');
  // An edge whose address changes just before its next heartbeat must still find the link.
  clock.advance(13_000);
  expect(hub.link.state).toBe('suspended');
});

it('needs 3 bytes for each heartbeat of an idle link', async () => {
  const clock = new VirtualClock();
  const [edge, hub] = [createEnd(clock, edgeHeartbeatSeconds), createEnd(clock)];
  const { deliver } = connect(edge, hub);
  await deliver();
  let bytes = 0;
  for (let second = 0; second < 60; second++) {
    clock.advance(1_000);
    bytes += await deliver();
  }
  expect({ bytes, states: [...edge.states, ...hub.states] }).toEqual({
    bytes: 3 * (15 + 3),
    states: ['open', 'open'],
  });
});

it('sends what waits before its goodbye', async () => {
  const clock = new VirtualClock();
  const [a, b] = [createEnd(clock), createEnd(clock)];
  const { deliver } = connect(a, b);
  for (let count = 0; count < 10; count++) a.send(1, 'x'.repeat(16_000));
  a.link.close('it stops');
  await deliver();
  expect({ frames: b.got.length, states: b.states }).toEqual({
    frames: 10,
    states: ['open', 'closed it stops'],
  });
});

it.each([
  [
    'a length beyond the limit',
    Buffer.of(0xff, 0xff, 0xff, 0x7f),
    /^suspended an invalid frame: more than/,
  ],
  ['a broken message', Buffer.of(2, 0x12, 0x7f), /^suspended an invalid frame/],
  [
    'an impossible acknowledgement',
    encodeFrame({ $case: 'heartbeatSeconds', heartbeatSeconds: 4 }, 0, 9),
    /^closed frame 9/,
  ],
])('ends the connection after %s', async (_name, bytes, state) => {
  const clock = new VirtualClock();
  const [a, b] = [createEnd(clock), createEnd(clock)];
  connect(a, b).wires[0].push(bytes);
  await turn();
  expect(a.states.at(-1)).toMatch(state);
});
