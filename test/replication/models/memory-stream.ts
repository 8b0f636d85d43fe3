// A stream between an export and an import in memory: frames take their time, go through the codec,
// and the whole may be cut at any moment. It is opened again by itself, as a dialer would.

import { carrierOf } from '../../../daemon/mesh/replication/heartbeat-policy.ts';
import type { ImporterPort } from '../../../daemon/mesh/replication/importer-session.ts';
import type { ExportSource, ImportSink } from '../../../daemon/model/records.ts';
import { silentLogger, type Logger } from '../../../daemon/support/logger.ts';
import {
  decodeExporterFrame,
  decodeImporterFrame,
  encodeExporterFrame,
  encodeImporterFrame,
} from '../../../daemon/mesh/replication/frame-codec.ts';
import { ExportStreams } from '../../../daemon/mesh/replication/export-streams.ts';
import type { StreamEnd } from '../../../daemon/mesh/replication/frames.ts';
import { ImportStream } from '../../../daemon/mesh/replication/import-stream.ts';
import { defaultLimits } from '../../../daemon/mesh/replication/limits.ts';
import type { ReplicationLimits } from '../../../daemon/mesh/replication/limits.ts';
import type { VersionRange } from '../../../daemon/mesh/replication/versions.ts';
import type { Clock } from '../../../daemon/support/clock.ts';

export interface MemoryStreamOptions {
  readonly clock: Clock;
  readonly source: ExportSource;
  readonly sink: ImportSink;
  readonly delayMs: number;
  /** The name of the importing site. Default: `importer`. */
  readonly importer?: string;
  /** Default: `clock`. */
  readonly importerClock?: Clock;
  readonly limits?: Partial<ReplicationLimits>;
  readonly inTunnel?: boolean;
  /** How many streams both ends seem to have. */
  readonly streams?: number;
  /** Whether gossip lists the exporter as alive. Default: false. */
  readonly isWatched?: () => boolean;
  /** Answers for both ends: the importer asks with the name of the exporter, and the reverse. */
  readonly isTooOld?: (site: string) => boolean;
  readonly importerLogger?: Logger;
  readonly importerVersions?: VersionRange;
  readonly exporterVersions?: VersionRange;
  /** Changes or drops (`undefined`) what the exporter sends. */
  tamper?(bytes: Buffer): Buffer | undefined;
}

const reopenMs = 100;

export class MemoryStream {
  readonly importStream: ImportStream;
  readonly exportStreams: ExportStreams;
  /** How streams ended, in order. */
  readonly ends: StreamEnd[] = [];
  /** Bytes on the way from the exporter, and the most there ever were. */
  bytesOnTheWay = 0;
  mostBytesOnTheWay = 0;
  echoes = 0;
  /** What both ends have sent. */
  readonly sent = { frames: 0, bytes: 0 };
  #options: MemoryStreamOptions;
  #cut: (() => void) | undefined;
  #isStalled = false;
  #waiting: (() => void)[] = [];

  constructor(options: MemoryStreamOptions) {
    this.#options = options;
    const { clock, sink, source } = options;
    const limits = { ...defaultLimits, ...options.limits };
    const streams = (): number => options.streams ?? 1;
    const { isTooOld } = options;
    const common = { clock, limits, streams, isTooOld, registry: '', onChange: () => undefined };
    this.importStream = new ImportStream({
      logger: options.importerLogger ?? silentLogger,
      ...common,
      sink,
      clock: options.importerClock ?? clock,
      cluster: options.importer ?? 'importer',
      node: 'importer-1',
      isWatched: () => options.isWatched?.() === true,
      ...(options.importerVersions === undefined ? {} : { versions: options.importerVersions }),
    });
    this.exportStreams = new ExportStreams({
      ...common,
      source,
      node: 'exporter-1',
      ...(options.exporterVersions === undefined ? {} : { versions: options.exporterVersions }),
    });
    this.#open();
  }

  /** Loses the stream and everything on it. */
  cut(): void {
    this.#cut?.();
  }

  /** From now on frames of the exporter wait, as in front of a peer that does not read. */
  stall(isStalled: boolean): void {
    this.#isStalled = isStalled;
    if (isStalled) return;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const deliver of waiting) deliver();
  }

  #count(frame: Buffer): Buffer {
    this.sent.frames++;
    this.sent.bytes += frame.length;
    return frame;
  }

  #open(): void {
    const { clock, delayMs } = this.#options;
    const address = 'memory';
    const tunnel = this.#options.inTunnel === true ? { address, relays: [] } : undefined;
    let isOpen = true;
    const over = (end: StreamEnd): void => {
      if (!isOpen) return;
      isOpen = false;
      this.ends.push(end);
      this.bytesOnTheWay = 0;
      this.#waiting = [];
      exporter.session.lost('the link was cut');
      if ('receive' in importer) importer.lost(`${end.code}: ${end.reason}`);
      clock.after(reopenMs, () => this.#open());
    };
    const later = (run: () => void): void => {
      clock.after(delayMs, () => {
        if (isOpen) run();
      });
    };
    const exporter = this.exportStreams.open(
      'pull',
      { address, tunnel },
      {
        send: (frame) => {
          const encoded = this.#count(encodeExporterFrame(frame));
          const tampered =
            this.#options.tamper === undefined ? encoded : this.#options.tamper(encoded);
          if (tampered === undefined) return true;
          this.bytesOnTheWay += tampered.length;
          this.mostBytesOnTheWay = Math.max(this.mostBytesOnTheWay, this.bytesOnTheWay);
          const deliver = (): void => {
            if (!isOpen || !('receive' in importer)) return;
            this.bytesOnTheWay -= tampered.length;
            try {
              importer.receive(decodeExporterFrame(tampered));
            } catch (error) {
              importer.abort({ code: 'protocol', reason: String(error) });
            }
          };
          later(() => {
            if (this.#isStalled) this.#waiting.push(deliver);
            else deliver();
          });
          return true;
        },
        // The end arrives behind what was sent before it.
        end: (end) => later(() => over(end)),
      },
    );
    const port: ImporterPort = {
      send: (frame) => {
        const encoded = this.#count(encodeImporterFrame(frame));
        if (frame.type === 'echo') this.echoes++;
        later(() => exporter.session.receive(decodeImporterFrame(encoded)));
      },
      end: over,
    };
    const importer = this.importStream.open('pull', address, port, carrierOf(tunnel));
    this.#cut = () => over({ code: 'lost', reason: 'cut' });
    if (!('receive' in importer)) {
      over(importer);
      return;
    }
    exporter.session.start();
    importer.start();
  }
}
