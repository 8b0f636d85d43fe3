// The view of 0.2.0, which scripts, metrics and webhooks keep without `notify.strict`. The daemon computes the strict
// view, and this file has every difference from it.

import type { Figures, Summary } from '../../../proto/gen/syncer/control/v1/control.ts';
import { having } from '../../../proto/status/conditions.ts';
import { worstFirst } from '../../monitor/health/assess.ts';
import type { Condition } from '../../monitor/health/condition.ts';
import { departure } from '../../monitor/health/peer-conditions.ts';
import type { PeerStatus, SyncEngine, SyncStatus } from '../../sync/types.ts';

/** Each method takes what the strict view has, and returns what the reader gets. */
export interface View {
  status(sync: SyncStatus): SyncStatus;
  conditions(conditions: readonly Condition[], sync: SyncStatus): readonly Condition[];
  figures(figures: Figures, sync: SyncStatus, engine: Pick<SyncEngine, 'servicesDown'>): Figures;
  summaryAtFollower(
    ofSite: Summary | undefined,
    ofReplica: Summary | undefined,
  ): Summary | undefined;
  whyCode(code: string): string;
  /** Whether copies that no application here can see count as impaired, and as differences. */
  readonly countsInvisible: boolean;
  /** Whether the matrix and `impact` list services that are lost already. */
  readonly listsLost: boolean;
  /** Whether `impact` begins with the services that have callers. */
  readonly listsCalledFirst: boolean;
}

const unchanged = <Value>(value: Value): Value => value;

const strictView: View = {
  status: unchanged,
  conditions: unchanged,
  figures: unchanged,
  summaryAtFollower: unchanged,
  whyCode: unchanged,
  countsInvisible: true,
  listsLost: true,
  listsCalledFirst: true,
};

export const formerView: View = {
  status: (sync) => ({
    ...sync,
    peers: sync.peers
      .filter(({ unheard, link }) => unheard !== true || link !== 'left')
      .map(withoutSuspendedPause),
  }),
  conditions: (conditions, { peers }) =>
    conditions
      .map((found) => withoutCallOffer(withStopAsNote(found, peers)))
      .filter(having('view', 'all'))
      .sort(worstFirst),
  figures: (figures, sync, engine) => ({
    ...figures,
    services: sync.serviceNames,
    servicesDown: engine.servicesDown(),
  }),
  // The summary decides the exit code of `status --check`, which was about this replica alone.
  summaryAtFollower: (_ofSite, ofReplica) => ofReplica,
  whyCode: (code) => (code === 'invisible' ? 'here' : code),
  countsInvisible: false,
  listsLost: false,
  listsCalledFirst: false,
};

export interface ViewSetting {
  /** `notify.strict`: what requests get that do not say. */
  readonly isStrict?: boolean;
}

/** Returns the view that a request has asked for with `strict`, or else that of the setting. */
export function viewFor({ isStrict = false }: ViewSetting, strict = isStrict): View {
  return strict ? strictView : formerView;
}

function withoutSuspendedPause(peer: PeerStatus): PeerStatus {
  if (peer.suspendedPause === undefined) return peer;
  return { ...peer, paused: false, pausedSinceMs: undefined, pausedUntilMs: undefined };
}

/** However long a site has been stopped, that is only a note. A remedy that the routes have chosen stays. */
function withStopAsNote(found: Condition, peers: readonly PeerStatus[]): Condition {
  if (found.code !== 'peer-stopped') return found;
  const peer = peers.find(({ cluster }) => cluster === found.subject);
  if (peer === undefined) return found;
  const note = departure(peer);
  return found.remedy.key === 'health.remedy.peer-stopped'
    ? note
    : { ...note, remedy: found.remedy };
}

function withoutCallOffer(found: Condition): Condition {
  if (!found.remedy.key.startsWith('health.calls-offer')) return found;
  const plain = found.remedy.arguments.find(({ name }) => name === 'remedy')?.value;
  return plain?.$case === 'inner' ? withoutCallOffer({ ...found, remedy: plain.inner }) : found;
}
