// Reads the ids of the transactions that created the nodes of Dubbo's providers. Everything else about a provider is in
// its node's name, so a read does not fetch the node. But these ids are the continuity markers: they show a later run
// that ZooKeeper has kept its data, and so that a missing provider has really left.

import { instanceKey } from '../../codec/instance-fields.ts';
import { eachLimited } from '../../each-limited.ts';
import type { Node } from './content.ts';
import type { Context } from './context.ts';
import { isDenied } from './failures.ts';

/** Limits how long the next read has to wait. */
const batchSize = 500;
const concurrency = 32;

type Reader = Pick<Context, 'index' | 'client'>;

/** Reads the nodes that the markers of the last run name. */
export function readMarkedCreationIds(reader: Reader, markers: readonly string[]): Promise<void> {
  const keys = new Set(markers.map((marker) => marker.slice(marker.indexOf(' ') + 1)));
  const isMarked = ({ value }: Node): boolean =>
    value.is === 'native' && keys.has(instanceKey(value.native.instance));
  return read(reader, [...reader.index.undated].filter(isMarked));
}

/** Reads one batch. Returns whether it was the last. */
export async function readSomeCreationIds(reader: Reader): Promise<boolean> {
  const { undated } = reader.index;
  await read(reader, [...undated].slice(0, batchSize));
  return undated.size === 0;
}

function read({ index, client }: Reader, nodes: readonly Node[]): Promise<void> {
  return eachLimited(nodes, concurrency, async (node) => {
    const stat = await client.exists(node.path).catch((error: unknown) => {
      if (!isDenied(error)) throw error;
      return undefined;
    });
    index.date(node, stat?.created ?? 0n);
  });
}
