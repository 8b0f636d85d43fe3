// What the source, the sink and the reconciler share.

import type { Tools } from '../../assemble.ts';
import { createContents, type Content, type Roots } from './content.ts';
import { createLevels, type Levels } from './dubbo/levels.ts';
import { NodeIndex } from './node-index.ts';
import { createOwner, type Owner } from './owner.ts';
import { createProjector, type LayoutName, type Projector } from './projection.ts';
import type { Calls } from './session.ts';
import { createStore, type Store } from './store.ts';
import { Tree } from './tree.ts';

export interface ContextOptions {
  readonly client: Calls;
  readonly tools: Pick<Tools, 'of'>;
  readonly roots: Roots;
  /** If empty, copies are written in the layouts that applications here use. */
  readonly layouts: readonly LayoutName[];
  /** The user that is logged in, if any. */
  readonly user: string | undefined;
  /** What to do about missing permissions, for people. */
  readonly permissionsHelp: string;
  readonly nowMs: () => number;
  /** The tree has something to fetch. */
  readonly onDirty: () => void;
}

export interface Context extends Pick<ContextOptions, 'client' | 'roots' | 'permissionsHelp'> {
  readonly contents: ReturnType<typeof createContents>;
  readonly tree: Tree<Content>;
  readonly index: NodeIndex;
  readonly store: Store;
  readonly levels: Levels;
  readonly projector: Projector;
  readonly owner: Owner;
}

export function createContext(options: ContextOptions): Context {
  const { client, roots, layouts, user, permissionsHelp, nowMs, onDirty } = options;
  const contents = createContents(roots);
  const index = new NodeIndex(options.tools);
  const tree = new Tree<Content>({
    ...contents,
    client,
    roots: [...new Set([roots.own, roots.dubbo, roots.services, roots.chassis])],
    onDirty,
    added: (node) => index.added(node),
    removed: (node) => index.removed(node),
  });
  const store = createStore({ client, tree, roots, user });
  const levels = createLevels(tree, index, roots);
  const isReserved = (path: string): boolean => contents.isReserved(path);
  const projector = createProjector({
    tree,
    index,
    levels,
    roots,
    isReserved,
    wanted: layouts,
    nowMs,
  });
  // Other versions of the syncer read this node, so its name stays.
  const owner = createOwner({ path: `${roots.own}/keeper`, tree, client, store });
  return { client, roots, permissionsHelp, contents, tree, index, store, levels, projector, owner };
}
