// Notices that Dubbo's applications use another folder than `dubboRoot`, because they have a registry group.

import { ZooKeeperError } from '../client/protocol.ts';
import type { Context } from '../context.ts';
import { join } from '../tree.ts';

/** Other systems may share the server, so only this much is looked at. */
const limits = { folders: 20, children: 5_000, interfaces: 3 };

type Reader = Pick<Context, 'client' | 'tree' | 'index' | 'roots'>;

/**
 * Whether a provider or a consumer has used `dubboRoot`, or may have, in a folder that the syncer may not read. Consumers
 * in Java create `routers`, and those in other languages only `consumers`.
 */
export function isRootUsed({ tree, index, roots }: Reader): boolean {
  if (index.counts.native.has('dubbo') || tree.denied.has(roots.dubbo)) return true;
  return [...tree.children(roots.dubbo)].some(
    ({ path, name, children = new Map() }) =>
      children.has('routers') ||
      children.has('consumers') ||
      (name === 'mapping' && children.size > 0) ||
      tree.denied.has(path),
  );
}

/** Returns the top-level folders, other than `dubboRoot`, that Dubbo has used. Rejects if the connection breaks. */
export async function findOtherGroups({ client, roots }: Reader): Promise<readonly string[]> {
  const childrenOf = async (path: string): Promise<readonly string[]> => {
    try {
      const { children = 0 } = (await client.exists(path)) ?? {};
      return children === 0 || children > limits.children ? [] : await client.children(path);
    } catch (error) {
      if (error instanceof ZooKeeperError) return [];
      throw error;
    }
  };
  const isOfDubbo = async (folder: string): Promise<boolean> => {
    const names = await childrenOf(folder);
    if (names.includes('mapping') && names.includes('config')) return true;
    for (const name of names.filter((each) => each.includes('.')).slice(0, limits.interfaces)) {
      const inside = await childrenOf(join(folder, name));
      // A syncer for that group creates only `providers`.
      if (inside.includes('configurators')) return true;
    }
    return false;
  };
  const known = ['/zookeeper', '/services', roots.dubbo, roots.own];
  const folders = (await childrenOf('/'))
    .map((name) => `/${name}`)
    .filter((folder) => !known.includes(folder))
    .sort();
  const found: string[] = [];
  for (const folder of folders.slice(0, limits.folders))
    if (await isOfDubbo(folder)) found.push(folder);
  return found;
}
