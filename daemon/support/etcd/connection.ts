// The client of the npm package etcd3 with three things that it has no options for: certificates that are renewed while
// it runs, a new token whenever etcd refuses the old one, and a connection that is replaced only if it is broken.

import { createRequire } from 'node:module';
import type * as Grpc from '@grpc/grpc-js';
import {
  Etcd3,
  EtcdInvalidAuthTokenError,
  GRPCDeadlineExceededError,
  GRPCUnavailableError,
  type IOptions,
} from 'etcd3';
import { certificateProblem, renewed, type TlsTexts } from '../renewed-certificates.ts';

/**
 * The grpc-js that etcd3 loads. The built program has a second copy in its bundle, and each copy refuses the
 * credentials of the other.
 */
const grpcOfEtcd3 = createRequire(createRequire(import.meta.url).resolve('etcd3'))(
  '@grpc/grpc-js',
) as typeof Grpc;

/**
 * With JWT, etcd refuses a token after every change of its users or roles, with a message that etcd3 does not
 * recognise.
 */
const staleToken = 'revision of auth store is old';

/** Errors of a connection that failed or was closed at once, for example because a certificate was refused. */
const connectionErrorPattern =
  /SSL|TLS|certificate|ECONNRESET|hang up|before secure|connection (?:dropped|closed)/i;

interface PoolInternals {
  readonly authenticator: object & { invalidateMetadata(): void };
  readonly hosts: readonly { resetAllServices(): void }[];
}

export class EtcdConnection extends Etcd3 {
  readonly #tls: TlsTexts | undefined;
  /** Each closes the channels to one host. The next call opens new ones. */
  readonly #resets: readonly (() => void)[];
  /** Set from a missed deadline until the next answer or connection. */
  #silence: symbol | undefined;

  /** With `tls`, connections use TLS. Each new one uses the present content of the files. */
  constructor(options: IOptions, tls: TlsTexts | undefined) {
    super(options);
    this.#tls = tls;
    if (tls !== undefined) {
      const get = credentialsOf(tls);
      const { authenticator, hosts } = this.#internals;
      Object.defineProperty(authenticator, 'credentials', { get });
      for (const host of hosts) Object.defineProperty(host, 'channelCredentials', { get });
    }
    // etcd3 resets after almost any error, even a stream that we cancel ourselves, as each renewal of a lease does.
    this.#resets = this.#internals.hosts.map((host) => {
      const reset = host.resetAllServices.bind(host);
      host.resetAllServices = () => undefined;
      return reset;
    });
    const exec = this.pool.exec.bind(this.pool) as (...call: unknown[]) => Promise<never>;
    this.pool.exec = (...call: unknown[]) =>
      this.#withFreshToken(() => this.#watched(exec(...call)));
  }

  override close(): void {
    this.disconnect();
    super.close();
  }

  /** Streams go on until they are cancelled. */
  disconnect(): void {
    this.#silence = undefined;
    for (const reset of this.#resets) reset();
  }

  /** Disconnects if etcd cannot be reached, or has answered nothing for two deadlines in a row. */
  async #watched<Answer>(call: Promise<Answer>): Promise<Answer> {
    const silence = this.#silence;
    try {
      const answer = await call;
      this.#silence = undefined;
      return answer;
    } catch (error) {
      if (error instanceof GRPCDeadlineExceededError) {
        if (silence === undefined) this.#silence ??= Symbol();
        else if (silence === this.#silence) this.disconnect();
      }
      // etcd itself answers with this code while its members elect a leader.
      if (error instanceof GRPCUnavailableError && !error.message.includes('etcdserver:')) {
        this.disconnect();
      }
      throw error;
    }
  }

  get #internals(): PoolInternals {
    return this.pool as unknown as PoolInternals;
  }

  /** Returns the error, or what is wrong with our certificate if that explains it. */
  #explained(error: unknown): unknown {
    if (this.#tls === undefined || !connectionErrorPattern.test(String(error))) return error;
    const problem = certificateProblem(this.#tls, Date.now());
    return problem === undefined ? error : new Error(problem, { cause: error });
  }

  /** Calls again with a new token if etcd no longer accepts the old one. */
  async #withFreshToken<Answer>(call: () => Promise<Answer>): Promise<Answer> {
    try {
      return await call();
    } catch (error) {
      const isStale =
        error instanceof EtcdInvalidAuthTokenError || String(error).includes(staleToken);
      if (!isStale) throw this.#explained(error);
      this.#internals.authenticator.invalidateMetadata();
      return call();
    }
  }
}

/** The same credentials as long as the files are the same, so that connections are shared. */
function credentialsOf(tls: TlsTexts): () => Grpc.ChannelCredentials {
  let taken: TlsTexts | undefined;
  let made: Grpc.ChannelCredentials | undefined;
  const bytes = (text: string | undefined) => (text === undefined ? null : Buffer.from(text));
  return () => {
    const now = renewed(tls);
    const { ca, cert, key } = now;
    if (made === undefined || taken?.ca !== ca || taken?.cert !== cert || taken?.key !== key) {
      made = grpcOfEtcd3.ChannelCredentials.createSsl(bytes(ca), bytes(key), bytes(cert));
      taken = now;
    }
    return made;
  };
}
