// What a member tells the holder of a recovery key, who plans its takeover with that.

import { SyncerError } from '../../../proto/errors.ts';
import type { DescribeRequest, DescribeResponse } from '../../../proto/gen/syncer/pool/v1/pool.ts';
import type { ClosedPool } from './closed-pool.ts';
import { takeProof } from './proof.ts';
import { hasSigned, readRoot, type RootId } from './site-key.ts';

/** What only the running syncer knows. */
export type SiteFacts = Pick<DescribeResponse, 'managers' | 'older'>;

/** It names the root that answers, so that a wrong address cannot pass the signature on. */
export const questionText = (asked: RootId): string => `asks ${asked} for the statements`;

/** Throws `recovery.refused`. */
export function describePool(
  pool: ClosedPool,
  request: DescribeRequest,
  facts: () => SiteFacts,
): DescribeResponse {
  const { roster } = pool;
  const root = readRoot(request.root);
  if (root === undefined || !hasSigned(root, questionText(pool.root), request.signature))
    throw new SyncerError('recovery.refused', { why: 'unknown' });
  // This site may have been away since the file was saved.
  if (request.announcement !== undefined) takeProof(pool, [request.announcement]);
  if (roster.recoveryKeys.some(({ id }) => id === root.id)) return { ...stateOf(pool), ...facts() };
  const wasAnnounced = roster.heard.some(
    ({ signed }) => signed.text === request.announcement?.text,
  );
  throw new SyncerError('recovery.refused', { why: wasAnnounced ? 'ended' : 'unknown' });
}

export function stateOf(pool: ClosedPool): Omit<DescribeResponse, keyof SiteFacts> {
  const { roster, keys, allNeighbours: neighbours } = pool;
  return { statements: [...roster.texts], keyNumber: keys[0]?.number ?? 0, neighbours };
}
