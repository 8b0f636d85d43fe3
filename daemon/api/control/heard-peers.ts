// The status for answers about instances, to which a site that has left without ever being heard adds nothing.

import type { PeerStatus, SyncStatus } from '../../sync/types.ts';

export function withHeardPeers(sync: SyncStatus): SyncStatus {
  const heard = sync.peers.filter(({ unheard, link }) => unheard !== true || link !== 'left');
  return { ...sync, peers: heard.map(withoutSuspendedPause) };
}

/** A suspended pause holds back no instance. */
function withoutSuspendedPause(peer: PeerStatus): PeerStatus {
  if (peer.suspendedPause === undefined) return peer;
  return { ...peer, paused: false, pausedSinceMs: undefined, pausedUntilMs: undefined };
}
