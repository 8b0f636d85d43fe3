// The watches of a client. A server forgets them with the connection, so they are set again after
// each new one, in requests that every server accepts (`jute.maxbuffer`, 1 MB).

import { ByteWriter } from './bytes.ts';

/**
 * `tree` reports all changes of a node and everything below it. The others report only one change.
 */
export type WatchKind = 'data' | 'exists' | 'children' | 'tree';

/** Size of the paths in one request, in bytes, as in ZooKeeper's own client. */
const maxPartBytes = 128 * 1_024;

export class Watches {
  readonly #paths: Readonly<Record<WatchKind, Set<string>>> = {
    data: new Set(),
    exists: new Set(),
    children: new Set(),
    tree: new Set(),
  };

  add(kind: WatchKind, path: string): void {
    this.#paths[kind].add(path);
  }
  /** Forgets the one-shot watches that this event has consumed. */
  fired(type: 'created' | 'deleted' | 'changed' | 'children', path: string): void {
    if (type !== 'children') {
      this.#paths.data.delete(path);
      this.#paths.exists.delete(path);
    }
    if (type === 'children' || type === 'deleted') this.#paths.children.delete(path);
  }
  forgetTrees(): void {
    this.#paths.tree.clear();
  }
  clear(): void {
    for (const paths of Object.values(this.#paths)) paths.clear();
  }

  /**
   * Returns the bodies of the requests that set all watches again. The server then reports all
   * changes after `lastSeen`. `withTrees` means that the request has the format with watches of
   * whole trees, which only newer servers know.
   */
  *requests(
    lastSeen: bigint,
  ): Generator<{ readonly body: ByteWriter; readonly withTrees: boolean }> {
    const all = (['data', 'exists', 'children', 'tree'] as const).flatMap((kind) =>
      [...this.#paths[kind]].map((path) => ({ kind, path })),
    );
    const withTrees = this.#paths.tree.size > 0;
    for (let at = 0; at < all.length;) {
      const part: Record<WatchKind, string[]> = { data: [], exists: [], children: [], tree: [] };
      let bytes = 0;
      do {
        const next = all[at];
        if (next === undefined) break;
        part[next.kind].push(next.path);
        bytes += 4 + Buffer.byteLength(next.path);
        at += 1;
      } while (bytes < maxPartBytes);
      const body = new ByteWriter().long(lastSeen);
      const lists = [part.data, part.exists, part.children, ...(withTrees ? [[], part.tree] : [])];
      for (const list of lists) body.list(list, (path) => body.text(path));
      yield { body, withTrees };
    }
  }
}
