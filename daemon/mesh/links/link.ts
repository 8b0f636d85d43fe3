// An ordered stream of frames between two members that outlives its connections: when an address changes or a router
// forgets the flow, the next connection goes on where the last one ended.

import type { Frame } from '../../../proto/gen/syncer/link/v1/link.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import { encodeFrame, type Content, type FrameSocket } from './frame-socket.ts';
import {
  acknowledgeAfterBytes,
  heartbeatSeconds,
  heartbeatSlackMs,
  maxBacklogBytes,
  resumeAfterCloseMs,
  resumeAfterLossMs,
} from './limits.ts';

/** `suspended`: it has no connection, but can be resumed. What is sent meanwhile waits. */
export type LinkState = 'open' | 'suspended' | 'closed';

export interface LinkOptions {
  readonly id: string;
  readonly clock: Clock;
  /** Returns the interval of our heartbeats. */
  heartbeatSeconds(): number;
  onFrame(content: Content, tunnel: number): void;
  onState(state: LinkState, reason: string): void;
}

export class Link {
  readonly id: string;
  readonly #options: LinkOptions;
  #state: LinkState = 'suspended';
  #socket: FrameSocket | undefined;
  /** Frames that wait, by tunnel. Tunnels take turns, so that a snapshot delays no other site. */
  readonly #queues = new Map<number, Uint8Array[]>();
  #unacknowledged: Uint8Array[] = [];
  #acknowledged = 0;
  /** Of the frames that wait or are not acknowledged. */
  #backlogBytes = 0;
  #received = 0;
  /** Since our last acknowledgement. */
  #receivedBytes = 0;
  #heardMs = 0;
  /** The interval that the other side has announced. */
  #peerSeconds = heartbeatSeconds;
  #heartbeat: Timer | undefined;
  #deadline: Timer | undefined;

  constructor(options: LinkOptions) {
    this.id = options.id;
    this.#options = options;
  }

  get state(): LinkState {
    return this.#state;
  }

  /** How many counted frames have arrived. */
  get received(): number {
    return this.#received;
  }

  /** Continues on this connection. `peerReceived` is from the other side's Hello. */
  attach(socket: FrameSocket, peerReceived: number): void {
    this.#detach();
    this.#socket = socket;
    if (!this.#acknowledge(peerReceived)) return;
    this.#heardMs = this.#options.clock.monotonicMs();
    this.#peerSeconds = heartbeatSeconds;
    this.#sendHeartbeat();
    for (const frame of this.#unacknowledged) socket.write(frame);
    this.#flush();
    this.#watchSilence();
    this.#set('open', '');
    // A listener may have closed it.
    if (this.#socket !== socket) return;
    socket.handle({
      frame: (frame, bytes) => this.#receive(frame, bytes),
      heard: () => (this.#heardMs = this.#options.clock.monotonicMs()),
      drained: () => this.#flush(),
      closed: (reason, isClean) =>
        this.#suspend(reason, isClean ? resumeAfterCloseMs : resumeAfterLossMs),
    });
  }

  /** Frames of one tunnel keep their order. */
  send(content: Content, tunnel = 0): void {
    if (this.#state === 'closed') return;
    const frame = encodeFrame(content, tunnel);
    this.#backlogBytes += frame.length;
    const queue = this.#queues.get(tunnel);
    if (queue === undefined) this.#queues.set(tunnel, [frame]);
    else queue.push(frame);
    this.#flush();
  }

  /** Drops the connection, so that the link ends soon unless the other side is still there to resume it. */
  interrupt(): void {
    if (this.#state === 'open')
      this.#suspend('another run of that syncer has connected', resumeAfterCloseMs);
  }

  /** Drops the connection, so that the link goes on over a new one. */
  reconnect(reason: string): void {
    if (this.#state === 'open') this.#suspend(reason, resumeAfterLossMs);
  }

  /** Ends for good, after the frames that wait. */
  close(reason: string): void {
    if (this.#state === 'closed') return;
    for (const frame of [...this.#queues.values()].flat()) this.#socket?.write(frame);
    this.#socket?.end(reason);
    this.#socket = undefined;
    this.#detach();
    this.#queues.clear();
    this.#unacknowledged = [];
    this.#set('closed', reason);
  }

  #flush(): void {
    // An entry that is set again moves to the end, and is visited again.
    for (const [tunnel, queue] of this.#queues) {
      if (this.#socket?.isFull !== false) return;
      const frame = queue.shift();
      this.#queues.delete(tunnel);
      if (queue.length > 0) this.#queues.set(tunnel, queue);
      if (frame === undefined) continue;
      this.#unacknowledged.push(frame);
      this.#socket.write(frame);
    }
  }

  #receive({ content, tunnel, received }: Frame, bytes: number): void {
    if (content?.$case === 'goodbye') {
      this.close(content.goodbye);
    } else if (content?.$case === 'heartbeatSeconds') {
      this.#peerSeconds = Math.min(content.heartbeatSeconds, 60);
      if (received > 0) this.#acknowledge(received);
    } else {
      this.#received++;
      this.#receivedBytes += bytes;
      if (this.#receivedBytes >= acknowledgeAfterBytes) this.#sendHeartbeat();
      // A later version may have more kinds of frames.
      if (content !== undefined) this.#options.onFrame(content, tunnel);
    }
  }

  /** Forgets the frames that the other side has. Returns false, and closes, if it cannot have that many. */
  #acknowledge(count: number): boolean {
    const fresh = count - this.#acknowledged;
    if (fresh < 0 || fresh > this.#unacknowledged.length) {
      this.close(`frame ${count} was acknowledged after ${this.#acknowledged}`);
      return false;
    }
    for (const frame of this.#unacknowledged.splice(0, fresh)) this.#backlogBytes -= frame.length;
    this.#acknowledged = count;
    return true;
  }

  #sendHeartbeat(): void {
    const seconds = this.#options.heartbeatSeconds();
    const received = this.#receivedBytes > 0 ? this.#received : 0;
    this.#receivedBytes = 0;
    const content = { $case: 'heartbeatSeconds', heartbeatSeconds: seconds } as const;
    this.#socket?.write(encodeFrame(content, 0, received));
    this.#heartbeat?.cancel();
    this.#heartbeat = this.#options.clock.after(seconds * 1_000, () => {
      if (this.#backlogBytes <= maxBacklogBytes) this.#sendHeartbeat();
      else this.close(`more than ${maxBacklogBytes} bytes wait to be received`);
    });
  }

  #watchSilence(): void {
    const { clock } = this.#options;
    const quietMs = clock.monotonicMs() - this.#heardMs;
    const leftMs = this.#peerSeconds * 1_000 + heartbeatSlackMs - quietMs;
    if (leftMs > 0) {
      // The other side may announce a shorter interval meanwhile.
      const delayMs = Math.min(leftMs, heartbeatSeconds * 1_000 + heartbeatSlackMs);
      this.#deadline = clock.after(delayMs, () => this.#watchSilence());
      return;
    }
    const reason = `nothing heard for ${Math.round(quietMs / 1_000)} s`;
    this.#suspend(reason, resumeAfterLossMs);
  }

  #suspend(reason: string, forMs: number): void {
    this.#detach();
    this.#deadline = this.#options.clock.after(forMs, () => this.close(reason));
    this.#set('suspended', reason);
  }

  #detach(): void {
    this.#socket?.destroy();
    this.#socket = undefined;
    this.#heartbeat?.cancel();
    this.#deadline?.cancel();
  }

  #set(state: LinkState, reason: string): void {
    this.#state = state;
    this.#options.onState(state, reason);
  }
}
