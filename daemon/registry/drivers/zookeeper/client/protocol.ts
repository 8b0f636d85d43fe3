// The operations of the protocol, their answers, and errors. The numbers are those of ZooKeeper's
// own ZooDefs.java and KeeperException.java.

import { ByteReader, ByteWriter } from './bytes.ts';

export const operations = {
  create: 1,
  /** Only in answers, for a container that was created. */
  create2: 15,
  delete: 2,
  exists: 3,
  getData: 4,
  setData: 5,
  getAcl: 6,
  sync: 9,
  ping: 11,
  getChildren: 12,
  check: 13,
  multi: 14,
  createContainer: 19,
  auth: 100,
  setWatches: 101,
  sasl: 102,
  setWatches2: 105,
  addWatch: 106,
  close: -11,
} as const;

/** Fixed numbers of messages that do not belong to an ordinary call. */
export const xids = { event: -1, ping: -2, auth: -4, setWatches: -8 } as const;

const errorNames = {
  [-2]: 'runtime inconsistency',
  [-3]: 'data inconsistency',
  [-4]: 'connection loss',
  [-5]: 'marshalling error',
  [-6]: 'unimplemented',
  [-7]: 'operation timeout',
  [-8]: 'bad arguments',
  [-101]: 'no node',
  [-102]: 'no rights',
  [-103]: 'bad version',
  [-108]: 'no children for ephemerals',
  [-110]: 'node exists',
  [-111]: 'not empty',
  [-112]: 'session expired',
  [-114]: 'invalid ACL',
  [-115]: 'authentication failed',
  [-118]: 'session moved',
  [-119]: 'not read-only',
  [-124]: 'a login is required',
  [-125]: 'quota exceeded',
} as const;

export const errors = {
  connectionLoss: -4,
  /** Also the answer to an operation that threw an exception in the server. */
  marshalling: -5,
  unimplemented: -6,
  noNode: -101,
  noAuth: -102,
  badVersion: -103,
  noChildrenForEphemerals: -108,
  nodeExists: -110,
  notEmpty: -111,
  authFailed: -115,
  readOnly: -119,
  /** The server then closes the connection. */
  loginRequired: -124,
  quota: -125,
} as const;

/** The server has rejected an operation. */
export class ZooKeeperError extends Error {
  /** One of `errors`, or another number from the server. */
  readonly code: number;
  /** The position of the rejected operation, if several were sent together. */
  readonly index: number | undefined;

  constructor(code: number, what: string, index?: number) {
    const known: Readonly<Record<number, string>> = errorNames;
    super(`${what}: ${known[code] ?? 'error'} (${code})`);
    this.name = 'ZooKeeperError';
    this.code = code;
    this.index = index;
  }
}

/** Returns whether the answer to a recursive watch says that the server has none. */
export function lacksTreeWatches(code: number): boolean {
  // The first is that of servers before 3.6, the second that of `WatchManagerOptimized`.
  return code === errors.unimplemented || code === errors.marshalling;
}

/** The server's data about a node. */
export interface Stat {
  readonly created: bigint;
  readonly modified: bigint;
  /** Milliseconds since 1970, by the server's clock. */
  readonly createdMs: number;
  readonly version: number;
  /** The session of an ephemeral node. `0n` for a node that stays. */
  readonly owner: bigint;
  readonly children: number;
}

export interface Acl {
  /** Sum of read 1, write 2, create 4, delete 8 and admin 16. */
  readonly permissions: number;
  readonly scheme: string;
  readonly id: string;
}
export const openAcl: readonly Acl[] = [{ permissions: 31, scheme: 'world', id: 'anyone' }];

export interface NodeEvent {
  /** `children`: the list of children has changed. Only one-shot watches report this. */
  readonly type: 'created' | 'deleted' | 'changed' | 'children';
  readonly path: string;
}
const eventTypes: Readonly<Record<number, NodeEvent['type']>> = {
  1: 'created',
  2: 'deleted',
  3: 'changed',
  4: 'children',
};

/** One write. Several can be sent together, and then either all succeed or none. */
export type Write =
  | {
      readonly kind: 'create';
      readonly path: string;
      readonly data: Uint8Array;
      /** `container`: disappears with its last child. */
      readonly mode?: 'persistent' | 'ephemeral' | 'container';
      readonly acl?: readonly Acl[];
    }
  /** With `version`, this only succeeds if the node has that version. */
  | { readonly kind: 'delete' | 'check'; readonly path: string; readonly version?: number }
  | {
      readonly kind: 'set';
      readonly path: string;
      readonly data: Uint8Array;
      readonly version?: number;
    };

/** The result of writes. */
export interface Written {
  /** Their number among all changes. The nodes that they created have it as `created`. */
  readonly change: bigint;
}

export function operationOf(write: Write): number {
  if (write.kind === 'create') {
    return write.mode === 'container' ? operations.createContainer : operations.create;
  }
  return { delete: operations.delete, check: operations.check, set: operations.setData }[
    write.kind
  ];
}

const createFlags = { persistent: 0, ephemeral: 1, container: 4 } as const;

/** Writes the parameters of the operation. `path` includes the chroot. */
export function encodeWrite(to: ByteWriter, write: Write, path: string): void {
  to.text(path);
  if (write.kind === 'create') {
    to.buffer(write.data).list(write.acl ?? openAcl, ({ permissions, scheme, id }) =>
      to.int(permissions).text(scheme).text(id),
    );
    to.int(createFlags[write.mode ?? 'persistent']);
    return;
  }
  if (write.kind === 'set') to.buffer(write.data);
  to.int(write.version ?? -1);
}

/** Returns the body of a call that carries out all of `writes`, or none. */
export function encodeMulti(
  writes: readonly Write[],
  pathOf: (path: string) => string,
): ByteWriter {
  const to = new ByteWriter();
  for (const write of writes) {
    to.int(operationOf(write)).boolean(false).int(-1);
    encodeWrite(to, write, pathOf(write.path));
  }
  return to.int(-1).boolean(true).int(-1);
}

/** Reads the answer to several writes. Throws the error of the rejected one. */
export function readMulti(from: ByteReader, what: (index: number) => string): void {
  for (let index = 0; ; index += 1) {
    const operation = from.int();
    const isLast = from.boolean();
    from.int();
    if (isLast) return;
    switch (operation) {
      case -1: {
        const code = from.int();
        // The other writes have 0 (before it) or -2 (after it).
        if (code !== 0 && code !== -2) throw new ZooKeeperError(code, what(index), index);
        break;
      }
      case operations.create:
        from.text();
        break;
      case operations.create2:
      case operations.createContainer:
        from.text();
        readStat(from);
        break;
      case operations.setData:
        readStat(from);
        break;
      default:
    }
  }
}

export function readStat(from: ByteReader): Stat {
  const created = from.long();
  const modified = from.long();
  const createdMs = Number(from.long());
  from.long();
  const version = from.int();
  from.int();
  from.int();
  const owner = from.long();
  from.int();
  const children = from.int();
  from.long();
  return { created, modified, createdMs, version, owner, children };
}

export function readAcls(from: ByteReader): readonly Acl[] {
  return from.list(() => ({ permissions: from.int(), scheme: from.text(), id: from.text() }));
}

/** Returns `undefined` if the event is not about a node. */
export function readEvent(from: ByteReader): NodeEvent | undefined {
  const type = eventTypes[from.int()];
  from.int();
  const path = from.text();
  return type === undefined ? undefined : { type, path };
}

/** Another process can continue the session with this, until it expires. */
export interface Session {
  readonly id: bigint;
  readonly password: Buffer;
}
export const noSession: Session = { id: 0n, password: Buffer.alloc(16) };

/** Returns the first message of a connection. */
export function encodeConnect(session: Session, timeoutMs: number, lastSeen: bigint): Buffer {
  return new ByteWriter()
    .int(0)
    .long(session.id === 0n ? 0n : lastSeen)
    .int(timeoutMs)
    .long(session.id)
    .buffer(session.password)
    .boolean(false)
    .frame();
}

/** Reads the answer to the first message. Returns `undefined` if the session has ended. */
export function readConnect(
  message: Buffer,
): { readonly session: Session; readonly timeoutMs: number } | undefined {
  const from = new ByteReader(message);
  from.int();
  const timeoutMs = from.int();
  const id = from.long();
  const password = Buffer.from(from.buffer());
  return timeoutMs <= 0 || id === 0n ? undefined : { session: { id, password }, timeoutMs };
}
