// Writes our own nodes, all or none, and creates missing folders.

import type { ZooKeeperClient } from './client/client.ts';
import { errors, openAcl, ZooKeeperError, type Acl, type Write } from './client/protocol.ts';
import type { Content, Roots } from './content.ts';
import { combineCalls } from './transactions.ts';
import { parentOf, type Tree } from './tree.ts';

export interface Store {
  /**
   * Carries out all of `writes`, or none. Rejects like the client, but creates a folder again if it
   * has disappeared.
   */
  write(writes: readonly Write[]): Promise<void>;
  /**
   * Makes sure that an empty folder of Dubbo stays if the syncer created it. Those of earlier
   * versions were containers. A client cannot see that, so each is replaced once.
   */
  keepFolder(path: string): Promise<void>;
}

export interface StoreOptions {
  readonly client: Pick<ZooKeeperClient, 'write' | 'acl' | 'get' | 'exists'>;
  readonly tree: Pick<Tree<Content>, 'get' | 'wrote' | 'isLegacy'>;
  readonly roots: Pick<Roots, 'own' | 'dubbo'>;
  /**
   * The user that is logged in, if any. New nodes then get the permissions of their folder, so that the
   * same readers can read them.
   */
  readonly user: string | undefined;
}

/** What others need to read a node, and to use a folder. */
const read = 1;
const use = 15;
const nothing = Buffer.alloc(0);
/** The content of a folder that stays. */
const staying = Buffer.from('syncer');

export function createStore({ client, tree, roots: { own, dubbo }, user }: StoreOptions): Store {
  /** Folders that are being created. */
  const making = new Map<string, Promise<void>>();
  const write = combineCalls(async (writes) => {
    const [first, ...rest] = writes;
    if (first === undefined) return;
    tree.wrote(writes, await client.write(first, ...rest));
  });

  const isRecord = (path: string): boolean => `${path}/`.startsWith(`${own}/`);
  /** Returns the permissions for a new node in a folder, where others need at least those in `needed`. */
  const aclFor = async (folder: string, needed: number): Promise<readonly Acl[]> => {
    if (user === undefined) return openAcl;
    const acls = await client.acl(folder).catch((error: unknown) => {
      if (hasCode(error, errors.noNode)) return openAcl;
      throw error;
    });
    // Without these permissions, applications could not register in a new folder, and consumers that find
    // one unreadable node ignore the whole service.
    const ofAll = acls.reduce(
      (sum, { scheme, permissions }) => sum | (scheme === 'world' ? permissions : 0),
      0,
    );
    const isLost = (acl: Acl): boolean =>
      isHidden(acl) && acl.id !== `${user}:x` && (acl.permissions & needed & ~ofAll) !== 0;
    if (acls.some(isLost)) {
      const aim = `create what other users of ${folder} can read, without the right 'admin' there`;
      throw new ZooKeeperError(errors.noAuth, aim);
    }
    // `auth` means our own user.
    const others = acls.filter((acl) => acl.scheme !== 'auth' && !isHidden(acl));
    return [...others, { permissions: 31, scheme: 'auth', id: '' }];
  };

  const withPermissions = async (
    writes: readonly Write[],
    folders: Iterable<string>,
  ): Promise<readonly Write[]> => {
    const permissions = new Map<string, readonly Acl[]>();
    for (const folder of folders) {
      // The name is all that consumers read of a node without data.
      const isRead = writes.some(
        (each) => each.kind === 'create' && parentOf(each.path) === folder && each.data.length > 0,
      );
      permissions.set(folder, await aclFor(folder, isRead && !isRecord(folder) ? read : 0));
    }
    return writes.map((each) =>
      each.kind === 'create'
        ? { acl: permissions.get(parentOf(each.path)) ?? openAcl, ...each }
        : each,
    );
  };

  const folderAt = async (path: string): Promise<Write> => {
    // Containers disappear when they are empty. Dubbo's folders must stay, because its consumers
    // never notice providers in a folder that was created anew. Old servers have no containers.
    const stays =
      tree.isLegacy || `${path}/`.startsWith(`${dubbo}/`) || dubbo.startsWith(`${path}/`);
    const data = stays && !tree.isLegacy ? staying : nothing;
    const mode = stays ? 'persistent' : 'container';
    const acl = await aclFor(parentOf(path), isRecord(path) ? 0 : use);
    return { kind: 'create', path, data, mode, acl };
  };
  /** Creates a folder, and those above it. */
  const makeFolder = async (path: string): Promise<void> => {
    try {
      await write([await folderAt(path)]);
    } catch (error) {
      if (hasCode(error, errors.nodeExists)) return;
      if (!hasCode(error, errors.noNode)) throw error;
      await makeFolder(parentOf(path));
      await makeFolder(path);
    }
  };
  /**
   * Creates all folders in one call, each after the one above it. Creates them one by one if that
   * fails because others do the same, or if a user is logged in.
   */
  const makeFolders = async (paths: readonly string[]): Promise<void> => {
    try {
      if (user === undefined) {
        await write(await Promise.all(paths.map(folderAt)));
        return;
      }
    } catch (error) {
      if (!(error instanceof ZooKeeperError)) throw error;
    }
    for (const path of paths) await makeFolder(path);
  };
  /** Callers that need the same folders wait for the first call. */
  const ensureFolders = async (paths: readonly string[]): Promise<void> => {
    if (paths.length === 0) return;
    const key = paths.join(' ');
    const made = making.get(key) ?? makeFolders(paths).finally(() => making.delete(key));
    making.set(key, made);
    await made;
  };
  const isMissing = (path: string): boolean => path !== '/' && tree.get(path) === undefined;
  /** Returns the missing folders among these and above them, each after its parent. */
  const missingOf = (folders: readonly string[]): readonly string[] => {
    const missing = new Set<string>();
    for (const folder of folders) {
      for (let at = folder; isMissing(at); at = parentOf(at)) missing.add(at);
    }
    return [...missing].sort();
  };
  const prepareAndWrite = async (
    writes: readonly Write[],
    folders: readonly string[],
    missing: readonly string[],
  ): Promise<void> => {
    await ensureFolders(missing);
    await write(user === undefined ? writes : await withPermissions(writes, new Set(folders)));
  };

  return {
    async write(writes) {
      const folders = writes
        .filter(({ kind }) => kind === 'create')
        .map(({ path }) => parentOf(path));
      try {
        const isPrepared = user === undefined && !folders.some(isMissing);
        await (isPrepared ? write(writes) : prepareAndWrite(writes, folders, missingOf(folders)));
      } catch (error) {
        if (!hasCode(error, errors.noNode) || folders.length === 0) throw error;
        await prepareAndWrite(writes, folders, [...new Set(folders)]);
      }
    },

    async keepFolder(path) {
      if (tree.isLegacy) return;
      const { data, stat } = await client.get(path);
      const above = await client.exists(parentOf(path));
      // Applications create one folder after the other, and only the syncer several in one call.
      if (data.length > 0 || above?.created !== stat.created) return;
      const acl = await client.acl(path);
      if (acl.some(isHidden)) return;
      // Consumers read the folder again when it is deleted, and then find the new one.
      await write([
        { kind: 'delete', path },
        { kind: 'create', path, data: staying, mode: 'persistent', acl },
      ]);
    },
  };
}

/** ZooKeeper hides passwords from users without admin permissions, so such entries cannot be copied. */
function isHidden({ scheme, id }: Acl): boolean {
  return scheme === 'digest' && id.endsWith(':x');
}

function hasCode(error: unknown, code: number): boolean {
  return error instanceof ZooKeeperError && error.code === code;
}
