// Sends the calls that transfer the mapping, over the connections of the npm package etcd3, which manages endpoints,
// certificates and tokens. The messages are our own (`wire.ts`).

import { createRequire } from 'node:module';
import type * as Grpc from '@grpc/grpc-js';
import { Etcd3, EtcdInvalidAuthTokenError, type IOptions } from 'etcd3';
import { certificateTrouble, renewed, type TlsTexts } from '../renewed-certificates.ts';
import { watchMethod, type EtcdMethod, type WatchAnswer, type WatchQuestion } from './wire.ts';

/**
 * The grpc-js that etcd3 loads. The built program has a second copy in its bundle, and each copy refuses the
 * credentials of the other.
 */
const grpcOfEtcd3 = createRequire(createRequire(import.meta.url).resolve('etcd3'))(
  '@grpc/grpc-js',
) as typeof Grpc;

interface Deadline {
  readonly deadline: Date;
}

/**
 * With JWT, etcd refuses a token after every change of its users or roles, with a message that etcd3 does not
 * recognise.
 */
const staleToken = 'revision of auth store is old';

/** Errors of a connection that failed or was closed at once, for example because a certificate was refused. */
const cutWords =
  /SSL|TLS|certificate|ECONNRESET|hang up|before secure|connection (?:dropped|closed)/i;

interface PoolInside {
  readonly authenticator: object & { invalidateMetadata(): void };
  readonly hosts: readonly object[];
}

/** The client of the package, with two more calls. */
export class EtcdCalls extends Etcd3 {
  readonly #tls: TlsTexts | undefined;

  /** With `tls`, connections use TLS. Each new one uses the present content of the files. */
  constructor(options: IOptions, tls: TlsTexts | undefined) {
    super(options);
    this.#tls = tls;
    if (tls !== undefined) {
      const get = credentialsOf(tls);
      const { authenticator, hosts } = this.#inside;
      Object.defineProperty(authenticator, 'credentials', { get });
      for (const host of hosts) Object.defineProperty(host, 'channelCredentials', { get });
    }
    const exec = this.pool.exec.bind(this.pool) as (...call: unknown[]) => Promise<never>;
    this.pool.exec = (...call: unknown[]) => this.#withFreshToken(() => exec(...call));
  }

  get #inside(): PoolInside {
    return this.pool as unknown as PoolInside;
  }

  /** Returns the error, or what is wrong with our certificate if that explains it. */
  #explained(error: unknown): unknown {
    if (this.#tls === undefined || !cutWords.test(String(error))) return error;
    const trouble = certificateTrouble(this.#tls, Date.now());
    return trouble === undefined ? error : new Error(trouble, { cause: error });
  }

  /** Calls again with a new token if etcd no longer accepts the old one. */
  async #withFreshToken<Answer>(call: () => Promise<Answer>): Promise<Answer> {
    try {
      return await call();
    } catch (error) {
      const isStale =
        error instanceof EtcdInvalidAuthTokenError || String(error).includes(staleToken);
      if (!isStale) throw this.#explained(error);
      this.#inside.authenticator.invalidateMetadata();
      return call();
    }
  }

  /** Asks etcd's key-value service. Rejects with an error of the package. */
  async ask<Question, Answer>(
    method: EtcdMethod<Question, Answer>,
    question: Question,
    within: () => Deadline,
  ): Promise<Answer> {
    const { path, encode, decode } = method;
    const call = (): Promise<Answer> =>
      this.pool.withConnection(
        'KV',
        ({ client, metadata }) =>
          new Promise<Answer>((resolve, reject) => {
            client.makeUnaryRequest(
              ...([path, encode, decode, question, metadata, within()] as const),
              (error, answer) => {
                if (error !== null) reject(error);
                else if (answer === undefined) reject(new Error('etcd answered nothing'));
                else resolve(answer);
              },
            );
          }),
      );
    return this.#withFreshToken(call);
  }

  /** Opens a stream of watches, which has no deadline. */
  watchStream(): Promise<Grpc.ClientDuplexStream<WatchQuestion, WatchAnswer>> {
    const { path, encode, decode } = watchMethod;
    return this.pool.withConnection('Watch', ({ resource, client, metadata }) => {
      const stream = client.makeBidiStreamRequest(path, encode, decode, metadata);
      stream.on('error', (error: Error) => {
        if (stream.writable) this.pool.markFailed(resource, error);
      });
      return stream;
    });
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
