// Finds the folders outside the driver's roots that applications use, also outside its chroot.

import type { Tools } from '../../assemble.ts';
import type { OtherContent } from '../../driver.ts';
import { contentAt } from '../../other-content.ts';
import { parseConnectString, serverText } from './client/connect-string.ts';
import { errors, ZooKeeperError } from './client/protocol.ts';
import type { Roots } from './content.ts';
import { readCurator } from './layouts/curator.ts';
import { copyIn, parseUrl } from './layouts/dubbo-url.ts';
import type { ZooKeeperSettings } from './options.ts';
import { copyNamed } from './records.ts';
import { Session, type Calls } from './session.ts';

/** Other systems may share the server. A folder that shows no use in this many nodes counts as unreadable. */
const maxNodes = 20_000;
const nodesAtOnce = 32;
/** Dubbo writes these again at any registry. */
const generated =
  /\/dubbo\/(?:config\/)?(?:mapping|metadata)(?:\/|$)|\/(?:providers|consumers|routers|configurators)(?:$|\/\w+%3A)/;

type Reader = Pick<Calls, 'children' | 'get'>;
type Node = Awaited<ReturnType<Calls['get']>> & { readonly path: string };

/** Uses a session of its own: the driver's has the chroot, and a listing that is too large would end its connection. */
export async function otherContent(
  settings: ZooKeeperSettings,
  tools: Pick<Tools, 'of'>,
  signal: AbortSignal,
): Promise<readonly OtherContent[]> {
  const { servers, chroot } = parseConnectString(settings.servers);
  const ignore = (): void => undefined;
  const session = new Session(
    { ...settings, servers: servers.map(serverText).join(',') },
    { onEvent: ignore, onConnected: ignore, onDisconnected: ignore },
  );
  const close = (): void => void session.close().catch(ignore);
  signal.addEventListener('abort', close);
  try {
    return await otherFolders(session, settings.roots, chroot, tools);
  } finally {
    signal.removeEventListener('abort', close);
    await session.close();
  }
}

export async function otherFolders(
  client: Reader,
  { own, dubbo, services, chassis }: Roots,
  chroot: string,
  tools: Pick<Tools, 'of'>,
): Promise<readonly OtherContent[]> {
  const known = ['/zookeeper', ...[own, dubbo, services, chassis].map((root) => chroot + root)];
  const found: OtherContent[] = [];
  const folders = ['/'];
  for (const path of folders) {
    if (known.includes(path)) continue;
    if (path === '/' || known.some((root) => root.startsWith(`${path}/`))) {
      const inside = await readChildren(client, path);
      if (inside === undefined) found.push({ kind: 'unreadable', name: path });
      else folders.push(...inside);
    } else {
      const isUsed = await hasAny(client, path, (node) => isRegistration(node, tools));
      found.push(
        ...(isUsed === false
          ? await configurationIn(client, path)
          : contentAt('instances', path, isUsed)),
      );
    }
  }
  // Dubbo's configuration centre is inside the folder that the driver reads.
  return [...found, ...(await configurationIn(client, `${chroot}${dubbo}/config`))];
}

/** Applications may keep their configuration in any folder. */
async function configurationIn(client: Reader, path: string): Promise<readonly OtherContent[]> {
  return contentAt('configuration', path, await hasAny(client, path, isValue));
}

function isValue({ path, data, stat }: Node): boolean {
  const isCopy = copyNamed(path.slice(path.lastIndexOf('/') + 1)) !== undefined;
  return stat.children === 0 && data.length > 0 && !isCopy && !generated.test(path);
}

/** Any ephemeral node has a client that is connected now. */
function isRegistration({ path, data, stat }: Node, tools: Pick<Tools, 'of'>): boolean {
  const [folder, name = ''] = path.split('/').slice(-2);
  const url = folder === 'providers' ? parseUrl(name) : undefined;
  if (url !== undefined)
    return (copyIn(url) ?? tools.of(url.parameters, () => false)) === undefined;
  return copyNamed(name) === undefined && (stat.owner !== 0n || readCurator(data) !== undefined);
}

/** Returns `undefined` if no node matches, but some were not read. */
async function hasAny(
  client: Reader,
  folder: string,
  matches: (node: Node) => boolean,
): Promise<boolean | undefined> {
  const pending = [folder];
  let room = maxNodes;
  const visit = async (path: string): Promise<boolean | undefined> => {
    const [node] = (await listed(client.get(path).then((one) => [one]))) ?? ['denied' as const];
    if (node === 'denied') return undefined;
    if (node === undefined) return false;
    if (matches({ ...node, path })) return true;
    if (node.stat.children === 0) return false;
    if (node.stat.children > room) return undefined;
    room -= node.stat.children;
    const inside = await readChildren(client, path);
    if (inside === undefined) return undefined;
    pending.push(...inside);
    return false;
  };
  let isComplete = true;
  while (pending.length > 0) {
    // Depth first, because registrations are leaves.
    const results = await Promise.all(pending.splice(-nodesAtOnce).map(visit));
    if (results.includes(true)) return true;
    isComplete &&= !results.includes(undefined);
  }
  return isComplete ? false : undefined;
}

async function readChildren(client: Reader, path: string): Promise<readonly string[] | undefined> {
  const names = await listed(client.children(path));
  return names?.map((name) => `${path === '/' ? '' : path}/${name}`);
}

/** Returns an empty list for a node that is gone, and `undefined` for one that our user may not read. */
async function listed<T>(call: Promise<readonly T[]>): Promise<readonly T[] | undefined> {
  try {
    return await call;
  } catch (error) {
    if (error instanceof ZooKeeperError && error.code === errors.noNode) return [];
    if (error instanceof ZooKeeperError && error.code === errors.noAuth) return undefined;
    throw error;
  }
}
