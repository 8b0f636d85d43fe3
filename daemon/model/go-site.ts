// What the status shows of a site with a running Go syncer, beyond what it shows of every peer.

/** A Go syncer refuses a larger answer. It is the default of grpc-go. */
export const maxAnswerBytes = 4 * 1024 * 1024;

/** The reason of the stream to a Go syncer that nothing is exchanged with. */
export const unsupportedReason = 'version 2.0 of the Go syncer is not supported';

/** Why a Go syncer gets no answer from here. */
export type GoRefusal = 'incomplete' | 'ambiguous' | 'too-large';

export interface GoSite {
  readonly cluster: string;
  /** `undefined` while its answers are empty. */
  readonly version: '1.3' | '1.4' | '2.0' | undefined;
  /** Why it gets nothing from here. `not-pulling`: it does not follow our announcements. */
  readonly problem: GoRefusal | 'not-pulling' | undefined;
  /** Where the last pull came from. Empty if there was none. */
  readonly callerHost: string;
  /** The size of our answer, in bytes. `undefined` before the first one. */
  readonly answerBytes: number | undefined;
}
