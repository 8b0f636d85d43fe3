import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { expect, it } from 'vitest';
import { ConnectionLimiter } from './connection-limiter.ts';

class FakeSocket extends EventEmitter {
  isOpen = true;
  bytesRead = 1;
  readonly remoteAddress: string;
  constructor(remoteAddress: string) {
    super();
    this.remoteAddress = remoteAddress;
  }
  destroy(): void {
    this.isOpen = false;
    this.emit('close');
  }
}

function connect(places: ConnectionLimiter, address: string): FakeSocket {
  const socket = new FakeSocket(address);
  places.take(socket as unknown as Socket);
  return socket;
}

it('a host that has taken every slot makes room for others, but not for itself', () => {
  const places = new ConnectionLimiter(8);
  const flood = Array.from({ length: 20 }, () => connect(places, '10.0.0.66'));
  expect(flood.filter(({ isOpen }) => isOpen)).toHaveLength(8);
  const peers = ['10.0.0.1', '10.0.0.2', '::ffff:10.0.0.1'].map((host) => connect(places, host));
  for (let again = 0; again < 100; again += 1) flood.push(connect(places, '10.0.0.66'));
  expect(peers.every(({ isOpen }) => isOpen)).toBe(true);
  expect(flood.filter(({ isOpen }) => isOpen)).toHaveLength(5);
});

it('a host with a whole IPv6 network is one host; a slot that is released is free', () => {
  const places = new ConnectionLimiter(4);
  const flood = ['2001:db8::1', '2001:db8::2:1', '2001:db8:0:0:9::', '2001:db8::4'].map((address) =>
    connect(places, address),
  );
  const peer = connect(places, '2001:db8:0:1::1');
  connect(places, '2001:db8::5');
  expect(peer.isOpen).toBe(true);
  expect(flood.filter(({ isOpen }) => isOpen)).toHaveLength(3);
  flood.at(-1)?.destroy();
  expect(connect(places, '2001:db8::6').isOpen).toBe(true);
});
