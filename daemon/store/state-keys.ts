// The small values that change all the time. All others are on the disk after a moment (sqlite/write-plan.ts).

/** A key that ends with a slash is a prefix. */
export const stateKeys = {
  /** When this syncer was last alive, followed by ` stopped` or ` restarted` after a regular end. */
  alive: 'alive',
  peerHeard: 'peer-heard/',
  objective: 'objective/',
  siteHistory: 'site-history/',
  serviceCheckpoint: 'service-checkpoint',
  /** Followed by the key of a service (sync/local/lost-copies.ts). */
  parked: 'parked/',
  managedSite: 'managed-site/',
  /** Followed by a site that has reported or refused since a takeover. */
  heardSite: 'heard-site/',
  markers: 'registry/witnesses',
  /** The revision of the export when the markers were last stored. They prove nothing about later records. */
  markersRevision: 'export/witnessed',
  /** The stored export log is complete after this revision. */
  exportFloor: 'export/floor',
  /** Set by the store while other sites may have records that the disk lacks. */
  exportBehind: 'export/behind',
  mappingRevision: 'etcd-mapping-revision',
} as const;

/** How long the values wait that only the passing of time changes. A crash loses this much of them. */
export const periodicSaveMs = 300_000;
