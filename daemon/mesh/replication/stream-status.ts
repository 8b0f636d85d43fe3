// The state of one direction between two sites, for the status and metrics.

import type { StreamState } from '../../model/records.ts';
import type { StreamFigures } from './stream-figures.ts';

export interface StreamStatus extends Readonly<StreamFigures> {
  /** `import` if the peer's records come to us, `export` if ours go to the peer. */
  readonly direction: 'import' | 'export';
  readonly cluster: string;
  /** The peer's member at the other end. Empty until known. */
  readonly node: string;
  /** Kind of the peer's registry, only for imports. Empty until known. */
  readonly registryKind: string;
  /** The nearest site through which the last stream ran. Missing if there was none. */
  readonly relay?: string | undefined;
  /** The site that passes our export on to the peer from its own copy of it. */
  readonly mirror?: string | undefined;
  /** Whether the last stream ran in a tunnel, with or without a relay. */
  readonly isTunnelled?: boolean;
  /** `pull` if the importing side opened the stream, `push` if the exporting side did. */
  readonly via: 'pull' | 'push' | undefined;
  /** Address of the other end. Empty until known. */
  readonly address: string;
  readonly state: StreamState;
  /** The reason for the state. Empty if there is none. */
  readonly reason: string;
  /** When the state began, in milliseconds since 1970. */
  readonly sinceMs: number;
}
