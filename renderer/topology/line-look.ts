// How the line to a site or to a group of sites is drawn.

import { hasProblem, worstFirst, type SiteState } from '../../proto/status/site-state.ts';
import type { Tone } from '../components/tone.ts';

export interface LineLook {
  /** Of a line with a problem, which also carries the sign. */
  readonly tone: Tone | undefined;
  /** An arrowhead means that changes arrive at that end. A line without any is dashed. */
  readonly arrivesHere: boolean;
  readonly arrivesThere: boolean;
}

/** The line of a group shows a problem only if all its sites are. */
export function lookOf(sites: readonly SiteState[]): LineLook {
  return {
    tone: sites.every(hasProblem) ? worstFirst(sites)[0]?.tone : undefined,
    arrivesHere: sites.some(({ inward }) => inward.flows),
    arrivesThere: sites.some(({ outward }) => outward.flows),
  };
}
