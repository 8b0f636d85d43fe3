// The status of a Go site, and of the link on which it pulls from us.

import type { GoSite } from '../../model/go-site.ts';
import type { StreamState } from '../../model/records.ts';
import type { Clock } from '../../support/clock.ts';
import type { StreamStatus } from '../replication/stream-status.ts';
import { newFigures } from '../replication/stream-figures.ts';
import type { GoImporter } from './importer.ts';
import { announceEveryMs } from './limits.ts';
import type { LastPull } from './responder.ts';

/**
 * Returns after how long a missing pull is a problem. A Go syncer asks one of our `syncers` by chance, so with several
 * it takes many announcements until each was asked.
 */
export function pullExpectedMs(syncers: number): number {
  return announceEveryMs * (syncers > 1 ? 12 * syncers : 3);
}

export function goSiteOf(
  importer: GoImporter,
  pull: LastPull | undefined,
  expectedMs: number,
  clock: Clock,
): GoSite {
  const lastMs = Math.max(importer.liveSinceMs, pull?.atMs ?? 0);
  const isLate = clock.monotonicMs() - lastMs > expectedMs;
  return {
    cluster: importer.site.cluster,
    version: importer.isVersion2 === true ? '2.0' : importer.format?.dialect,
    problem: isLate ? 'not-pulling' : pull?.refusal,
    callerHost: pull?.host ?? '',
    answerBytes: pull?.size,
  };
}

const reasons: Readonly<Record<NonNullable<GoSite['problem']>, string>> = {
  'not-pulling': 'its Go syncer does not pull from here',
  ambiguous: 'its address does not tell which export rules apply',
  'too-large': 'the export is too large for a Go syncer',
  incomplete: 'the export is not complete now',
};

/** A Go syncer reports nothing about its copies, so the link has no figures. */
export function exportStreamOf(importer: GoImporter, site: GoSite): StreamStatus {
  const { presence } = importer.site;
  const { problem, answerBytes } = site;
  const isWaiting =
    problem === 'incomplete' || (problem === undefined && answerBytes === undefined);
  const whileLive: StreamState = isWaiting ? 'connecting' : problem ? 'silent' : 'connected';
  return {
    ...importer.status,
    ...newFigures(),
    direction: 'export',
    registryKind: '',
    address: site.callerHost,
    state: presence === 'live' ? whileLive : presence,
    reason: problem === undefined || presence !== 'live' ? '' : reasons[problem],
  };
}
