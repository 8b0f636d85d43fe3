// Requests for the facts about held removals. The decisions are in sync.ts.

import type { ControlServiceServer } from '../../../../proto/gen/syncer/control/v1/control.ts';
import type {
  ListHeldCopiesRequest,
  ListHeldCopiesResponse,
  ReviewHeldRequest,
  ReviewHeldResponse,
} from '../../../../proto/gen/syncer/control/v1/held.ts';
import { heldCopies, reviewHeld, type HeldSources } from '../../../sync/removal/held-review.ts';
import { missingHere } from '../missing-here.ts';
import { pageOf } from '../page-request.ts';
import type { ControlBackend } from '../ports.ts';
import type { Serve } from '../serve.ts';

export function heldHandlers(
  backend: Pick<ControlBackend, 'identity' | 'heldSources' | 'exportStatuses'>,
  serve: Serve,
) {
  const sources = backend.heldSources;
  return {
    reviewHeld: serve.unary((request) => ({
      ...reviewPage(sources, request),
      missing: missingHere(backend.identity.cluster, sources, backend.exportStatuses()),
    })),
    listHeldCopies: serve.unary((request) => copiesPage(sources, request)),
  } satisfies Partial<ControlServiceServer>;
}

function reviewPage(sources: HeldSources, request: ReviewHeldRequest): ReviewHeldResponse {
  const review = reviewHeld(sources, request);
  return { ...review, services: slice(review.services, request) };
}

function copiesPage(sources: HeldSources, request: ListHeldCopiesRequest): ListHeldCopiesResponse {
  const all = heldCopies(sources, request);
  return { rows: slice(all, request), total: all.length };
}

function slice<Row>(rows: readonly Row[], page: { offset: number; limit: number }): Row[] {
  const { offset, limit } = pageOf({ ...page, sortBy: '', descending: false });
  return rows.slice(offset, offset + limit);
}
