// The request for the history of one site.

import type { ControlServiceServer } from '../../../../proto/gen/syncer/control/v1/control.ts';
import type { SiteHistory } from '../../../../proto/gen/syncer/control/v1/site_history.ts';
import type { SiteCourse } from '../../../sync/measure/site-history.ts';
import type { ControlBackend } from '../ports.ts';
import type { Serve } from '../serve.ts';
import { requireText } from './arguments.ts';

export function siteHandlers(
  { history, clock }: Pick<ControlBackend, 'history' | 'clock'>,
  serve: Serve,
) {
  return {
    getSiteHistory: serve.unary(({ site }) => {
      requireText('site', site);
      return viewSiteHistory(history.read(site), clock.nowMs());
    }),
  } satisfies Partial<ControlServiceServer>;
}

function viewSiteHistory({ spans, samples, stepMs }: SiteCourse, nowMs: number): SiteHistory {
  return {
    nowMs,
    stepMs,
    samples: [...samples],
    spans: spans.map(({ state, from, to, seconds, count }) => ({
      state,
      fromMs: from * 1_000,
      toMs: to * 1_000,
      durationMs: seconds * 1_000,
      count,
    })),
  };
}
