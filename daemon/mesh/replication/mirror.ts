// Passes on the exports of other sites to those that follow them through us.

import type { ExportSource } from '../../model/records.ts';
import type { Clock } from '../../support/clock.ts';
import { ExporterSession } from './exporter-session.ts';
import type { ExporterPort } from './exporter-session.ts';
import type { Follower, ImporterFrame, PredecessorDirectory, StreamEnd } from './frames.ts';
import { HeartbeatPolicy } from './heartbeat-policy.ts';
import type { ReplicationLimits } from './limits.ts';
import { newFigures } from './stream-figures.ts';
import type { StreamFigures } from './stream-figures.ts';
import type { VersionRange } from './versions.ts';

/** An export that we follow, and what we know of its site. */
export interface Followed {
  readonly source: ExportSource;
  readonly registry: string;
  readonly registryKind: string;
  readonly origin: Pick<StreamFigures, 'roundTripMs' | 'clockOffsetMs'>;
}

interface Passed {
  readonly session: ExporterSession;
  readonly figures: StreamFigures;
}

export interface MirrorOptions {
  readonly node: string;
  readonly clock: Clock;
  readonly limits: ReplicationLimits;
  readonly versions?: VersionRange;
  readonly successors?: PredecessorDirectory | undefined;
  readonly isTooOld?: ((site: string) => boolean) | undefined;
  /** Returns the export of a site, or why we do not pass it on. */
  followed(site: string): Followed | StreamEnd;
}

export class Mirror {
  readonly #options: MirrorOptions;
  /** The open streams, by the site whose export they transfer. */
  readonly #streams = new Map<string, Set<Passed>>();
  #count = 0;

  constructor(options: MirrorOptions) {
    this.#options = options;
  }

  /** Opens a session for a stream of `importer` that has begun with this frame, or returns why not. */
  open(hello: ImporterFrame, importer: string, port: ExporterPort): Passed | StreamEnd {
    if (hello.type !== 'hello') {
      return { code: 'protocol', reason: `'${hello.type}' before Hello` };
    }
    if (hello.cluster !== importer) {
      return { code: 'wrong-cluster', reason: `'${importer}' asks in the name of another site` };
    }
    const followed = this.#options.followed(hello.wantedCluster);
    if ('code' in followed) return followed;
    const { source } = followed;
    const streams = this.#streams.get(source.cluster) ?? new Set();
    this.#streams.set(source.cluster, streams);
    const figures = newFigures();
    const session = new ExporterSession({
      ...this.#options,
      ...followed,
      figures,
      via: 'pull',
      policy: new HeartbeatPolicy('mirror', this.#options.limits, () => this.#count),
      admit: () => undefined,
      port: {
        send: (frame) => port.send(frame),
        end: (end) => {
          unsubscribe();
          if (streams.delete(opened)) this.#count--;
          port.end(end);
        },
      },
    });
    // Before the session hears of a change: it must not pass on a record that is for us alone.
    const unsubscribe = source.onChange(() => {
      if (source.health.limited === true) session.abort(limitedEnd(source.cluster));
    });
    const opened = { session, figures };
    streams.add(opened);
    this.#count++;
    return opened;
  }

  /** Returns who follows a site through us. */
  followersOf(site: string): readonly Follower[] {
    return [...(this.#streams.get(site) ?? [])].flatMap(({ session: { peer }, figures }) => {
      const { report, provenEqualMs } = figures;
      return peer === undefined
        ? []
        : [{ cluster: peer.cluster, node: peer.node, report, provenEqualMs }];
    });
  }

  /** Ends all streams with the export of a site, because ours has ended. */
  lost(site: string, { code, reason, awayForMs }: StreamEnd): void {
    for (const { session } of [...(this.#streams.get(site) ?? [])]) {
      if (code === 'left') session.stop(true, reason, awayForMs);
      else session.abort({ code: 'lost', reason: `'${site}' is not heard: ${reason}` });
    }
  }
}

/** Why nobody may pass on the export of a site that offers parts of it to some sites only. */
export function limitedEnd(site: string): StreamEnd {
  const reason = `'${site}' offers some services to some sites only, so nobody may relay it`;
  return { code: 'unknown-cluster', reason };
}
