// The connections to the syncers that are being managed. They outlast their requests, because a page asks every second.

import { credentials } from '@grpc/grpc-js';
import { grpcTransport } from '../../../../proto/control/socket-transport.ts';
import type { Transport } from '../../../../proto/control/transport.ts';
import type { MemberChannel, MemberChannels } from '../../../mesh/member-channels.ts';
import type { Endpoint } from '../../../mesh/transport/types.ts';
import type { Clock, Timer } from '../../../support/clock.ts';

const idleMs = 30_000;
/** The RPC port runs 16 streams on a connection. Further requests would wait for those of open pages, which never end. */
const maxUsers = 16;

interface Shared {
  readonly opened: Promise<MemberChannel>;
  users: number;
  idle?: Timer;
}

export class Connections {
  readonly #channels: Pick<MemberChannels, 'connect'>;
  readonly #clock: Clock;
  readonly #current = new Map<string, Shared>();

  constructor(channels: Pick<MemberChannels, 'connect'>, clock: Clock) {
    this.#channels = channels;
    this.#clock = clock;
  }

  /** Rejects if there is no connection. Close the result after use. */
  async acquire(to: Endpoint): Promise<Transport> {
    const key = `${to.site} ${to.address}`;
    const current = this.#current.get(key);
    const shared =
      current !== undefined && current.users < maxUsers ? current : this.#open(key, to);
    shared.users++;
    shared.idle?.cancel();
    const options = { channelOverride: (await shared.opened).channel };
    // The channel has the real credentials.
    const endpoint = { target: to.address, credentials: credentials.createInsecure(), options };
    return {
      ...grpcTransport(endpoint, to.site),
      close: () => {
        if (--shared.users > 0) return;
        if (this.#current.get(key) !== shared) this.#retire(key, shared);
        else shared.idle = this.#clock.after(idleMs, () => this.#retire(key, shared));
      },
    };
  }

  close(): void {
    for (const [key, shared] of this.#current) this.#retire(key, shared);
  }

  #open(key: string, to: Endpoint): Shared {
    const shared = { opened: this.#channels.connect(to), users: 0 };
    const retire = (): void => this.#retire(key, shared);
    shared.opened.then(({ outdated }) => outdated.addEventListener('abort', retire), retire);
    this.#current.set(key, shared);
    return shared;
  }

  /** Gives a connection no new requests, and closes it if it has none. */
  #retire(key: string, shared: Shared): void {
    if (this.#current.get(key) === shared) this.#current.delete(key);
    shared.idle?.cancel();
    if (shared.users === 0) void shared.opened.then((opened) => opened.close());
  }
}
