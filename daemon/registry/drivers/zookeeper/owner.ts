// Determines which process manages the copies: the one that wrote or renewed last. Only this
// process removes copies that nobody renews, and moves copies when applications change.

import { randomUUID } from 'node:crypto';
import type { ZooKeeperClient } from './client/client.ts';
import { errors, ZooKeeperError } from './client/protocol.ts';
import type { Content } from './content.ts';
import type { Store } from './store.ts';
import type { Tree } from './tree.ts';

export interface Owner {
  /** True if no other process has written or renewed since this one. */
  readonly isOwner: boolean;
  /** Makes this process the owner. Costs no request if it already is. */
  claim(): Promise<void>;
}

export interface OwnerOptions {
  /** The path of the owner's mark. */
  readonly path: string;
  readonly tree: Tree<Content>;
  readonly client: Pick<ZooKeeperClient, 'write'>;
  readonly store: Store;
}

export function createOwner({ path, tree, client, store }: OwnerOptions): Owner {
  const mark = randomUUID();
  let claiming: Promise<void> | undefined;
  const isOwner = (): boolean => {
    const found = tree.get(path)?.value;
    return found?.is === 'text' && found.text === mark;
  };
  const claim = async (): Promise<void> => {
    const data = Buffer.from(mark);
    try {
      await client.write({ kind: 'set', path, data });
    } catch (error) {
      if (!(error instanceof ZooKeeperError) || error.code !== errors.noNode) throw error;
      await store.write([{ kind: 'create', path, data }]);
    }
    await tree.refresh();
  };
  return {
    get isOwner() {
      return isOwner();
    },
    async claim() {
      if (isOwner()) return;
      claiming ??= claim().finally(() => {
        claiming = undefined;
      });
      await claiming;
    },
  };
}
