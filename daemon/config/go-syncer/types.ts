// What loading a configuration needs to know about a Go syncer on this machine.

import type { ConfigProblem } from '../problems.ts';

export type GoVersion = '1.3' | '1.4';

export interface GoSyncerSearch {
  /** Our own. */
  readonly dataDir: string;
  /** `goSyncer.dataDir`, and where it is set. */
  readonly named: { readonly directory: string; readonly source: string } | undefined;
  /** The directory that the file of a 1.4 names. */
  readonly fromFile: string | undefined;
  /** Missing unless it is set, or flags or keys show it. */
  readonly version: GoVersion | undefined;
  /** Missing unless it is set. */
  readonly node: string | undefined;
  readonly hostname: string;
}

/** The Go syncer that this syncer replaces. */
export interface ReplacedSyncer {
  /** That of its etcd. */
  readonly directory: string;
  readonly version: GoVersion;
  readonly node: string;
  /** `domain/project` of everything that it exported or copied. */
  readonly tenants: readonly string[];
  /** The sites with a Eureka whose services it registered at a ServiceCenter. */
  readonly eurekaSites: readonly string[];
}

export type GoSyncerFinding =
  | { readonly kind: 'none' }
  /** Data that may be of another site. */
  | { readonly kind: 'other'; readonly directory: string }
  | { readonly kind: 'problem'; readonly problem: ConfigProblem }
  | ({
      readonly kind: 'replaced';
      /** Whether our data directory does not know of it yet. */
      readonly isNew: boolean;
      readonly isRunning: boolean;
      /** Whether it has left copies that are still to be adopted. */
      readonly hasCopies: boolean;
    } & ReplacedSyncer);

export interface GoSyncerMachine {
  readonly workingDirectory: string;
  readonly exists: (file: string) => boolean;
  readonly find: (search: GoSyncerSearch) => GoSyncerFinding;
}
