// Reads when Dubbo's providers registered. Everything else about them is in the names of their nodes,
// so this is not read at first. A later run of the syncer needs it: it shows that the ZooKeeper has
// kept its data, and so that a provider that is missing has really left (registry/informer/markers.ts).

import { eachLimited } from '../../each-limited.ts';
import { instanceKey } from '../../codec/instance-fields.ts';
import type { ZooKeeperClient } from './client/client.ts';
import type { Node } from './content.ts';
import { isDenied } from './failures.ts';
import type { NodeIndex } from './node-index.ts';

/** Nodes to read after each round. A higher value delays the next round more. */
const perRound = 500;
const parallel = 32;

export interface CreationIds {
  /** Call this with the witnesses of the last run. */
  start(witnesses: readonly string[]): void;
  /** Call this before the first read is reported. Reads the nodes of these witnesses. */
  compare(): Promise<void>;
  /** Reads some of the others. */
  readSome(): Promise<void>;
  /** Returns the present witnesses, or `undefined` while newer registrations may still have to be read. */
  witnesses(): readonly string[] | undefined;
}

export function createCreationIds(
  index: Pick<NodeIndex, 'undated' | 'date'>,
  client: Pick<ZooKeeperClient, 'exists'>,
  present: () => readonly string[],
): CreationIds {
  let known: readonly string[] = [];
  let isCompared = false;

  const read = (nodes: readonly Node[]): Promise<void> =>
    eachLimited(nodes, parallel, async (node) => {
      const stat = await client.exists(node.path).catch((error: unknown) => {
        if (!isDenied(error)) throw error;
        return undefined;
      });
      index.date(node, stat?.created ?? 0n);
    });

  return {
    start: (witnesses) => void (known = witnesses),
    async compare() {
      if (isCompared) return;
      const keys = new Set(known.map((witness) => witness.slice(witness.indexOf(' ') + 1)));
      await read(
        [...index.undated].filter(
          ({ value }) => value.is === 'native' && keys.has(instanceKey(value.native.instance)),
        ),
      );
      isCompared = true;
    },
    readSome: () => read([...index.undated].slice(0, perRound)),
    witnesses: () => (index.undated.size === 0 ? present() : undefined),
  };
}
