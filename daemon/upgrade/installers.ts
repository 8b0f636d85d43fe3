// Serves a server file over HTTPS while its invitation is open. This syncer never opens or runs that file.

import { createReadStream } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import type { TLSSocket } from 'node:tls';
import { SyncerError, wrongArgument } from '../../proto/errors.ts';
import type {
  FilePiece,
  InstallerDownload,
  MissingFiles,
  OfferInstallerRequest,
} from '../../proto/gen/syncer/control/v1/upgrade.ts';
import { largestFileBytes, sha256 as sha256Schema } from '../../proto/program/manifest.ts';
import { bytesOf } from '../../proto/program/send.ts';
import { dataPath } from '../store/data-dir/table.ts';
import { Budget } from '../support/budget.ts';
import { sleep, type Clock } from '../support/clock.ts';
import { Inbox, requireSpace, sizeOf } from './inbox.ts';

/** The inviter of a closed pool. */
export interface InstallerOffers {
  /** Of its open invitations. `uses` is how many machines each admits. */
  readonly installers: readonly (OfferInstallerRequest & { readonly uses: number })[];
  offerInstaller(request: OfferInstallerRequest): void;
}

const limits = {
  files: 4,
  downloads: 4,
  /** Of all downloads together. */
  bytesPerMs: 10_000,
  /** Whoever reads the line in a shell's history can download too. */
  downloadsPerUse: 10,
  stallMs: 60_000,
};

export class Installers {
  readonly #dataDir: string;
  readonly #offers: InstallerOffers | undefined;
  readonly #clock: Clock;
  readonly #inbox: Inbox;
  readonly #rate = new Budget(1, 100);
  /** By invitation. */
  readonly #sent = new Map<string, { furthest: number; total: number }>();
  #downloads = 0;

  constructor(dataDir: string, offers: InstallerOffers | undefined, clock: Clock) {
    this.#dataDir = dataDir;
    this.#offers = offers;
    this.#clock = clock;
    this.#inbox = new Inbox(dataPath(dataDir, 'installers'));
  }

  /** A file stays until another one is offered, so it is sent only once for many machines. */
  async offer(request: OfferInstallerRequest): Promise<MissingFiles> {
    const { path, sha256, size } = request;
    if (!/^[0-9a-f]{32}$/.test(path)) throw wrongArgument('path', path, '32 × 0-9 a-f');
    if (!sha256Schema.safeParse(sha256).success)
      throw wrongArgument('sha256', sha256, '64 × 0-9 a-f');
    if (size < 1 || size > largestFileBytes)
      throw wrongArgument('size', size, `1 … ${largestFileBytes}`);
    if (this.#offers === undefined) throw new SyncerError('pool.not-closed');
    const files = [...this.#offered, request];
    if (new Set(files.map((file) => file.sha256)).size > limits.files)
      throw new SyncerError('upgrade.too-many-installers', { limit: limits.files });
    const missing = { ranges: await this.#inbox.missing([request]) };
    if (missing.ranges.length > 0) {
      await this.#inbox.keepOnly(files);
      await requireSpace(this.#dataDir, bytesOf(missing));
    }
    this.#offers.offerInstaller(request);
    return missing;
  }

  /** Returns false for a piece of another file. */
  async receive(piece: FilePiece): Promise<boolean> {
    const file = this.#offered.find(({ sha256 }) => sha256 === piece.sha256);
    if (file !== undefined) await this.#inbox.receive(piece, file);
    return file !== undefined;
  }

  downloadOf(invitation: string): InstallerDownload | undefined {
    const size = this.#offered.find((one) => one.invitation === invitation)?.size;
    return size === undefined
      ? undefined
      : { size, sentBytes: this.#sent.get(invitation)?.furthest ?? 0 };
  }

  isOffered(): boolean {
    return this.#offered.length > 0;
  }

  /** Answers one request. `onDownload` is called if it has the path of an open invitation. */
  take(socket: TLSSocket, onDownload: () => void): void {
    const server = createServer((request, response) => {
      response.setHeader('connection', 'close');
      this.#answer(request, response, onDownload).catch(() => socket.destroy());
    });
    server.maxRequestsPerSocket = 1;
    server.setTimeout(limits.stallMs).emit('connection', socket);
  }

  get #offered(): InstallerOffers['installers'] {
    return this.#offers?.installers ?? [];
  }

  async #answer(
    { method, url, headers }: IncomingMessage,
    response: ServerResponse,
    onDownload: () => void,
  ): Promise<void> {
    const refuse = async (status: number): Promise<void> => void response.writeHead(status).end();
    const find = () => this.#offered.find(({ path }) => url === `/${path}`);
    const offer = method === 'GET' ? find() : undefined;
    if (offer === undefined) return refuse(404);
    const { invitation, sha256, size, uses } = offer;
    const file = this.#inbox.pathOf(sha256);
    const sent = this.#sent.get(invitation) ?? { furthest: 0, total: 0 };
    this.#sent.set(invitation, sent);
    const start = Number(/^bytes=(\d+)-$/.exec(headers.range ?? '')?.[1] ?? 0);
    if (start >= size) return refuse(416);
    if (sent.total >= limits.downloadsPerUse * uses * size) return refuse(429);
    if ((await sizeOf(file)) !== size || this.#downloads >= limits.downloads) return refuse(503);

    onDownload();
    if (start > 0) response.setHeader('content-range', `bytes ${start}-${size - 1}/${size}`);
    response.writeHead(start > 0 ? 206 : 200, { 'content-length': size - start });
    const [rate, clock] = [this.#rate, this.#clock];
    async function* paced(chunks: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
      let at = start;
      for await (const chunk of chunks) {
        if (find() === undefined) throw new Error('the invitation has ended');
        yield chunk;
        sent.total += chunk.length;
        sent.furthest = Math.max(sent.furthest, (at += chunk.length));
        rate.spend(chunk.length / limits.bytesPerMs, clock.monotonicMs());
        await sleep(clock, rate.waitMs(clock.monotonicMs()));
      }
    }
    this.#downloads += 1;
    await pipeline(createReadStream(file, { start }), paced, response).finally(
      () => (this.#downloads -= 1),
    );
  }
}
