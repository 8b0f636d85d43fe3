// The interface of a network for memberlist: datagrams, streams with deadlines, and names.
// `net-transport.ts` is the real one, and `memory-transport.fixture.ts` the one for simulations.

/** A socket address. `host` is a literal IPv4 or IPv6 address. */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/** A stream connection. After `destroy`, every method fails or returns `undefined`. */
export interface Stream {
  readonly remote: Address;
  /**
   * Returns the next bytes, or `undefined` once the other side has finished. Rejects with
   * `StreamTimeoutError` at the deadline, and with a `StreamError` if the connection breaks.
   */
  read(): Promise<Uint8Array | undefined>;
  /** Sends bytes. Resolves when they have left this process. Rejects like `read`. */
  write(bytes: Uint8Array): Promise<void>;
  /** Ends our side. Bytes already written still arrive. */
  end(): void;
  /** Closes both directions at once. May be called again. */
  destroy(): void;
}

/** The connection failed. `code` is that of Node (`ECONNREFUSED`, ...). */
export class StreamError extends Error {
  override readonly name: string = 'StreamError';
  readonly code: string;

  constructor(code: string, detail: string) {
    super(detail);
    this.code = code;
  }
}

export class StreamTimeoutError extends StreamError {
  override readonly name = 'StreamTimeoutError';

  constructor(detail: string) {
    super('ETIMEDOUT', detail);
  }
}

/** Receive everything that arrives. Neither function may throw. */
export interface TransportHandlers {
  readonly datagram: (bytes: Uint8Array, from: Address) => void;
  /** Called when a peer has connected. The receiver owns the stream and must destroy it. */
  readonly stream: (stream: Stream) => void;
}

export interface Transport {
  /** The address that it is bound to. */
  readonly local: Address;
  /** Sends a datagram if possible. Never throws. Failures are counted in `sendErrors`. */
  send(to: Address, bytes: Uint8Array): void;
  /**
   * Connects to a peer. Everything on the stream, including connecting, must be finished by
   * `deadlineMs` (monotonic).
   */
  dial(to: Address, deadlineMs: number): Promise<Stream>;
  /**
   * Returns all addresses of a host name in the resolver's order. A literal address is returned as
   * it is.
   */
  resolve(host: string): Promise<readonly string[]>;
  /** Calls `run` soon, after timers that are already due. */
  defer(run: () => void): void;
  /** Datagrams since the start that the system refused to send. */
  readonly sendErrors: number;
  /** Streams since the start that were refused or closed because `maxStreams` were open. */
  readonly streamsRefused: number;
  close(): Promise<void>;
}

export interface BindOptions {
  readonly host: string;
  /** 0 for any port that is free for datagrams and streams. */
  readonly port: number;
  /** How long accepted streams may stay open, whatever they do. */
  readonly streamTimeoutMs: number;
  /**
   * How many accepted streams may be open. The host with the most of them loses one to a new host.
   */
  readonly maxStreams: number;
}

/** Opens a transport. Rejects with the reason, such as a port in use or an unknown address. */
export type OpenTransport = (bind: BindOptions, handlers: TransportHandlers) => Promise<Transport>;
