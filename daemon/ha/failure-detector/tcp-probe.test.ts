import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { probeTcp } from './tcp-probe.ts';

const open: Server[] = [];

async function listen(take: (socket: Socket, server: Server) => void): Promise<number> {
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    take(socket, server);
  });
  open.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
}

afterEach(() => open.splice(0).forEach((server) => server.close()));

describe('probing a process', () => {
  it('finds one alive that greets', async () => {
    const port = await listen((socket) => void socket.end('hello'));
    expect(await probeTcp('127.0.0.1', port)).toBe('answers');
  });

  it('finds one dead if nobody listens', async () => {
    const port = await listen(() => undefined);
    await new Promise((resolve) => open.splice(0)[0]?.close(resolve));
    expect(await probeTcp('127.0.0.1', port)).toBe('dead');
  });

  it.each([
    ['resets', (socket: Socket) => socket.resetAndDestroy()],
    ['closes', (socket: Socket) => socket.destroy()],
  ])('finds one dead that %s the connection as it ends', async (_how, cut) => {
    const port = await listen((socket, server) => {
      server.close();
      cut(socket);
    });
    expect(await probeTcp('127.0.0.1', port)).toBe('dead');
  });

  it('finds one silent that accepts connections and sends nothing', async () => {
    const sockets: Socket[] = [];
    const port = await listen((socket) => sockets.push(socket));
    expect(await probeTcp('127.0.0.1', port)).toBe('silent');
    for (const socket of sockets) socket.destroy();
  });

  it('finds one silent that keeps cutting connections', async () => {
    const port = await listen((socket) => socket.resetAndDestroy());
    expect(await probeTcp('127.0.0.1', port)).toBe('silent');
  });
});
