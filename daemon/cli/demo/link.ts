// The network between the sites of the demo: a TCP forwarder before each syncer, which a key can cut.

import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';

export class DemoLink {
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();
  #isCut = false;

  get isCut(): boolean {
    return this.#isCut;
  }

  /** Returns a new port that leads to the port which `target` returns, once it returns one. */
  async forward(target: () => number | undefined): Promise<number> {
    const server = createServer({ noDelay: true }, (incoming) => {
      const port = target();
      if (this.#isCut || port === undefined) incoming.destroy();
      else this.#join(incoming, connect({ host: '127.0.0.1', port, noDelay: true }));
    });
    this.#servers.push(server);
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  }

  toggle(): void {
    this.#isCut = !this.#isCut;
    for (const socket of this.#sockets) socket.destroy();
  }

  close(): void {
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #join(a: Socket, b: Socket): void {
    for (const [from, to] of [
      [a, b],
      [b, a],
    ] as const) {
      this.#sockets.add(from);
      from.pipe(to);
      from.on('error', () => to.destroy());
      from.on('close', () => {
        this.#sockets.delete(from);
        to.destroySoon();
      });
    }
  }
}
