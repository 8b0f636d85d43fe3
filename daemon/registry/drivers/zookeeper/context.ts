// The objects that the parts of the driver share.

import type { KeyedLock } from '../../../support/keyed-lock.ts';
import type { Failed } from '../../http/write-failure.ts';
import type { Content, Roots } from './content.ts';
import type { Owner } from './owner.ts';
import type { Projector } from './projection.ts';
import type { Store } from './store.ts';
import type { Tree } from './tree.ts';
import type { NodeIndex } from './node-index.ts';

export interface Context {
  readonly tree: Tree<Content>;
  readonly index: NodeIndex;
  readonly roots: Roots;
  readonly store: Store;
  readonly projector: Projector;
  readonly owner: Owner;
  /** Locks the path of a record for all writes that belong to it. */
  readonly lock: KeyedLock;
  /** Returns the failure of a call that was refused or not answered. */
  readonly failed: (error: unknown) => Failed;
}
