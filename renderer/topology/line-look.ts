// How the line to a site or to a group of sites is drawn.

import { isInTrouble, worstFirst, type SiteState } from '../../proto/status/site-state.ts';
import type { Tone } from '../components/tone.ts';

export interface LineLook {
  /** Of a line in trouble, which also carries the sign. */
  readonly tone: Tone | undefined;
  /** An arrowhead means that changes arrive at that end. A line without any is dashed. */
  readonly arrivesHere: boolean;
  readonly arrivesThere: boolean;
}

/** The line of a group is in trouble only if all its sites are. */
export function lookOf(sites: readonly SiteState[]): LineLook {
  return {
    tone: sites.every(isInTrouble) ? worstFirst(sites)[0]?.tone : undefined,
    arrivesHere: sites.some(({ inward }) => inward.flows),
    arrivesThere: sites.some(({ outward }) => outward.flows),
  };
}
