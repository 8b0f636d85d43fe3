// Records changes of leader. Only the new leader does, so that the history of the site has each of them once.

import { because } from '../model/reason.ts';
import type { ReplicaEngine } from '../sync/engine.ts';

interface Term {
  readonly node: string;
  readonly epoch: number;
}

/** Returns a function that takes each result of the election. */
export function leaderRecorder(
  node: string,
  record: ReplicaEngine['record'],
): (leader: Term | undefined) => void {
  let last: Term | undefined;
  return (leader) => {
    if (leader === undefined) return;
    if (leader.node === node && (last?.node !== node || last.epoch !== leader.epoch)) {
      const former = last === undefined || last.node === node ? 'none' : last.node;
      const reason = because('lead-taken', { node, former });
      record({ action: 'lead-taken', cluster: '', service: '', instance: '', reason });
    }
    last = leader;
  };
}
