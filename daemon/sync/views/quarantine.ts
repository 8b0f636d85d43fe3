// What consumers here lose while the copies of a site are out of service.

import type { QuarantineResponse } from '../../../proto/gen/syncer/control/v1/control.ts';
import { serviceTitle } from '../../model/service.ts';
import { isAlias } from '../../model/stamp.ts';
import type { SyncState } from '../plan/state.ts';
import { servicesWithCopiesOf } from './peer-copies.ts';

export function quarantineEffect(
  state: SyncState,
  site: string,
  hasEnded = false,
): QuarantineResponse {
  const { peers } = state;
  const peer = peers.all.get(site);
  const effect: QuarantineResponse = { copies: 0, losing: [], unlisted: 0 };
  for (const local of servicesWithCopiesOf(state, site)) {
    let hasOther = [...local.natives.values()].some(({ status }) => status === 'UP');
    for (const { instance, stamp } of local.copies.values()) {
      if (peers.presentNameOf(stamp.originCluster) !== site) hasOther ||= instance.status === 'UP';
      else if (!isAlias(instance)) {
        effect.copies += 1;
        const source = peer?.service(stamp.originService);
        const isOut = !hasEnded || instance.status !== 'UP';
        if (isOut && source?.instances.has(stamp.originInstance) !== true) effect.unlisted += 1;
      }
    }
    if (!hasOther) effect.losing.push(serviceTitle(local.service));
  }
  effect.losing.sort();
  return effect;
}
