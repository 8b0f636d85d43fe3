import type { SiteState } from '../../proto/status/site-state.ts';

/** Whether nothing confirms the copies of a site any more, because it is silent or has stopped. */
export function isCutOff({ kind, peer }: SiteState): boolean {
  if (peer === undefined || peer.unheard === true || peer.link === 'connected') return false;
  return kind !== 'connecting' && kind !== 'unknown';
}
