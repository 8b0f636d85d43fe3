// One site in the list of all sites, as fleet.ts judges it.

import type { Condition, ManagedSite, Text } from '../gen/syncer/control/v1/control.ts';
import type { Failure } from './failures.ts';
import type { SiteTone } from './site-kinds.ts';

/** In the order of lists. */
export const standings = [
  /** It does not report, and is offline or stopped. */
  'missed',
  /** It reports a problem of its own. */
  'troubled',
  'unknown',
  'paused',
  /** It has no problem but the effects of a failure elsewhere. */
  'affected',
  'busy',
  'well',
  'unmanaged',
] as const;
type Standing = (typeof standings)[number];

export interface FleetSite {
  readonly name: string;
  /** The manager itself, unless it is a workstation. */
  readonly isOwn: boolean;
  /** `undefined` for a site that has granted nothing. */
  readonly managed: ManagedSite | undefined;
  readonly standing: Standing;
  readonly needsYou: boolean;
  /** Of its own worst problem. */
  readonly tone: SiteTone;
  readonly text: Text;
  /** Those that are mended here. A manager that is cut off has no site, so each one has that failure. */
  readonly failures: readonly Failure[];
  /** When any site or the manager last heard it. `now` while one of them has a connection to it. */
  readonly seen: 'now' | number | undefined;
  /** Its present conditions, without those that have to be mended at another site. */
  readonly problems: readonly Condition[];
  /** Empty if it is not known. */
  readonly version: string;
  /** Whether another site or the manager runs a newer version. */
  readonly isBehind: boolean;
  /** Whether it goes back to its former version, unless a manager confirms this one. */
  readonly isOnTrial: boolean;
}
