// The byte streams in one link. Flow control is from end to end: an end grants credit for what it has consumed, so a relay
// holds at most one window of each tunnel, and a slow tunnel blocks no other.

import type { Buffer } from 'node:buffer';
import { Duplex } from 'node:stream';
import type { Open } from '../../../proto/gen/syncer/link/v1/link.ts';
import type { Content } from './frame-socket.ts';
import { maxDataBytes, maxTunnelsPerLink, tunnelWindowBytes } from './limits.ts';

export type TunnelFrame = Extract<Content, { $case: 'data' | 'credit' | 'close' }>;

/** The part of a tunnel that runs over one link. */
export interface Segment {
  /** Does nothing once either side has closed it. */
  send(frame: TunnelFrame): void;
  /** Set by its user at once. The last frame is a `close`, unless the user has sent one. */
  receive: (frame: TunnelFrame) => void;
}

export interface TunnelsOptions {
  /** Whether we have dialled the link. */
  readonly isDialer: boolean;
  send(content: Content, tunnel: number): void;
  /** Called when the other side opens a tunnel. */
  accept(open: Open, segment: Segment): void;
}

export function closeFrame(reason: string): TunnelFrame {
  return { $case: 'close', close: reason };
}

export class Tunnels {
  readonly #options: TunnelsOptions;
  /** `credit`: the bytes that the other side may still send. */
  readonly #open = new Map<number, Segment & { credit: number }>();
  #nextId: number;

  constructor(options: TunnelsOptions) {
    this.#options = options;
    this.#nextId = options.isDialer ? 1 : 2;
  }

  /** Whether a tunnel that we have opened is still open. */
  get hasOwn(): boolean {
    return [...this.#open.keys()].some((id) => id % 2 === this.#nextId % 2);
  }

  open(open: Open): Segment {
    const id = this.#nextId;
    this.#nextId += 2;
    this.#options.send({ $case: 'open', open }, id);
    return this.#add(id);
  }

  receive(frame: TunnelFrame | Extract<Content, { $case: 'open' }>, id: number): void {
    const segment = this.#open.get(id);
    if (frame.$case === 'open') {
      if (segment !== undefined || id % 2 === this.#nextId % 2) return;
      if (this.#open.size < maxTunnelsPerLink) this.#options.accept(frame.open, this.#add(id));
      else this.#options.send(closeFrame(`a link has ${maxTunnelsPerLink} tunnels`), id);
      return;
    }
    if (segment === undefined) return;
    if (frame.$case === 'close') this.#open.delete(id);
    if (frame.$case === 'data') segment.credit -= frame.data.length;
    if (segment.credit >= 0) {
      segment.receive(frame);
      return;
    }
    const close = closeFrame('more was sent than the window allows');
    segment.send(close);
    segment.receive(close);
  }

  /** The link has ended. */
  close(reason: string): void {
    for (const id of [...this.#open.keys()]) this.receive(closeFrame(reason), id);
  }

  #add(id: number): Segment {
    const segment = {
      credit: tunnelWindowBytes,
      receive: (_frame: TunnelFrame): void => undefined,
      send: (frame: TunnelFrame): void => {
        if (!this.#open.has(id)) return;
        if (frame.$case === 'close') this.#open.delete(id);
        if (frame.$case === 'credit') segment.credit += frame.credit;
        this.#options.send(frame, id);
      },
    };
    this.#open.set(id, segment);
    return segment;
  }
}

/** Passes the frames of each segment on to the other. */
export function splice(one: Segment, other: Segment): void {
  one.receive = (frame) => other.send(frame);
  other.receive = (frame) => one.send(frame);
}

/** One end of a tunnel. Ending it closes both directions. */
export class TunnelStream extends Duplex {
  /** Why a relay or a link has closed the tunnel. `undefined` if none has. */
  failure: string | undefined;
  readonly #segment: Segment;
  #credit = tunnelWindowBytes;
  /** Bytes that have arrived since we last granted credit. */
  #ungranted = 0;
  #pending: { data: Buffer; readonly done: () => void } | undefined;

  constructor(segment: Segment) {
    super({ allowHalfOpen: false });
    this.#segment = segment;
    segment.receive = (frame) => this.#receive(frame);
  }

  override _read(): void {
    // Granting every few bytes would double the traffic of a quiet stream.
    if (this.#ungranted < tunnelWindowBytes / 2) return;
    this.#segment.send({ $case: 'credit', credit: this.#ungranted });
    this.#ungranted = 0;
  }

  override _write(data: Buffer, _encoding: string, done: () => void): void {
    this.#pending = { data, done };
    this.#flush();
  }

  override _final(done: () => void): void {
    this.#segment.send(closeFrame(''));
    this.push(null);
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#segment.send(closeFrame(''));
    done(error);
  }

  #receive(frame: TunnelFrame): void {
    switch (frame.$case) {
      case 'data':
        this.#ungranted += frame.data.length;
        // After an empty chunk, Node would not ask for more.
        if (frame.data.length > 0) this.push(frame.data);
        return;
      case 'credit':
        this.#credit += frame.credit;
        break;
      case 'close':
        if (frame.close !== '') this.failure = frame.close;
        // What is still written is discarded.
        this.#credit = Infinity;
        this.push(null);
        break;
    }
    this.#flush();
  }

  #flush(): void {
    const pending = this.#pending;
    if (pending === undefined) return;
    while (pending.data.length > 0) {
      const size = Math.min(pending.data.length, this.#credit, maxDataBytes);
      if (size === 0) return;
      this.#segment.send({ $case: 'data', data: pending.data.subarray(0, size) });
      this.#credit -= size;
      pending.data = pending.data.subarray(size);
    }
    this.#pending = undefined;
    pending.done();
  }
}
