// The formats of the JSON files in table.ts. Released versions read and write them too, so only add optional fields.
// They are lazy, because a command reads few of them.

import * as z from 'zod';
import { because, writeReason } from '../../model/reason.ts';
import { roles } from '../../../proto/control/roles.ts';
import { rulesFileSchema } from './rules-schema.ts';
import { healthSchema } from './health-schema.ts';
import type { DataFileName } from './table.ts';

const strings = () => z.array(z.string()).readonly();
const person = () => z.object({ name: z.string(), via: z.string(), role: z.string() });

const trialRecord = () =>
  z.object({
    by: z.string(),
    /** Made at the machine, and not by a manager. */
    isLocal: z.boolean().optional(),
    /** Made in the file, and only found when a start failed. */
    isEdit: z.boolean().optional(),
    /** Where the edited file is, after its undo. */
    keptAs: z.string().optional(),
    /** What worked before it. */
    health: healthSchema.optional(),
    keys: strings(),
    /** The new values, as they may be shown. */
    values: z.record(z.string(), z.string()).optional(),
    /** How often the syncer has started with it. */
    starts: z.number(),
    /** The configuration file before and after it. Missing once it has passed, or the former is restored. */
    texts: z.object({ former: z.string(), tried: strings() }).optional(),
    undone: z.object({ atMs: z.number(), cause: z.string(), isRecorded: z.boolean() }).optional(),
    /** The sites that ran before it, and have not come back yet. */
    sites: strings().optional(),
    passedMs: z.number().optional(),
  });

function switchRecord(failure?: {
  atMs: number;
  reason: string;
  detail: string;
}): z.output<ReturnType<typeof trialRecord>> {
  const record = { by: '', keys: ['mode'], starts: 0 };
  if (!failure) return { ...record, texts: { former: 'mode: single', tried: ['mode: cluster'] } };
  const { atMs, ...why } = failure;
  const cause = writeReason(because('trial-no-replica', why));
  return { ...record, undone: { atMs, cause, isRecorded: true } };
}

export const schemas = {
  'site.json': z.lazy(() =>
    z.object({
      clusterName: z.string().min(1),
      /** The identity that peers know the registry by, and the addresses it was made from. */
      registry: z
        .object({ addresses: strings(), identity: z.string() })
        .optional()
        .catch(undefined),
    }),
  ),

  /** Where other sites were last seen. */
  'sites.json': z.lazy(() => {
    const address = z.object({
      node: z.string(),
      /** Missing for a site outside the pool (`peers.static`). */
      gossip: z.string().optional(),
      rpc: z.string(),
      tls: z.boolean(),
      isGoSyncer: z.literal(true).optional(),
      /** Who dials out, if either does. Trying the addresses then says nothing about the site. */
      dialsOut: z.enum(['there', 'here']).optional(),
    });
    const succession = z.object({ predecessors: strings(), isProven: z.boolean() });
    return z.object({
      sites: z.array(z.tuple([z.string(), z.array(address).readonly()])),
      successions: z.array(z.tuple([z.string(), succession])).optional(),
      /** Missing in the file of a version that admitted everybody. */
      areAdmitted: z.literal(true).optional(),
      /** The address of this machine, and the one that it had before. */
      own: z.object({ host: z.string(), formerHost: z.string().exactOptional() }).optional(),
    });
  }),

  'rules-in-force.json': rulesFileSchema,

  /** Written by 0.4.0 and 0.5.0, beside the compatibility level in `rules-in-force.json`. */
  'level.json': z.lazy(() => z.object({ inForce: z.string() })),

  /** See config/migration.ts. */
  'migration.json': z.lazy(() =>
    z.object({
      review: z.enum(['rules', 'dubbo', 'version']).optional(),
      sharesNamespace: z.boolean(),
    }),
  ),

  /** The registry that the settings, given by their hash, have led to. */
  'registry.json': z.lazy(() =>
    z.object({
      settings: z.string(),
      /** Empty if the driver has none. */
      identity: z.string(),
      contents: z
        .object({
          /** The last samples of this site's registry, and by site of the others (model/registry-sample.ts). */
          own: z.string(),
          others: z.record(z.string(), z.string()),
          /** Since when this site has had the registry, as long as no other site could be asked about it. */
          newSinceMs: z.number().optional(),
          /** A person has confirmed the registry that the next start finds. */
          isAccepted: z.boolean().optional(),
        })
        .optional(),
    }),
  ),

  /** A hash of where this syncer last ran. */
  'place.json': z.lazy(() => z.object({ place: z.string() })),

  /** A file of its own, so that the verdict still holds if its content is damaged. */
  'duplicate.json': z.lazy(() => z.object({ cluster: z.string(), suffix: z.string() }).partial()),

  'dismissed.json': z.lazy(() => z.object({ why: z.string(), by: z.string(), atMs: z.number() })),

  'pool.json': z.lazy(() => {
    const poolKey = z.object({ number: z.int().min(0), key: z.string() });
    const joiner = z.object({ site: z.string(), root: z.string() });
    const neighbour = z.object({
      site: z.string(),
      gossip: z.string(),
      rpc: z.string(),
      /** The site has answered at `rpc`, although it announces another address or dials out. */
      isReached: z.boolean().exactOptional(),
    });
    return z.object({
      site: z.string(),
      /** Its name in the pool, which differs from the configured one if another member already had that. */
      node: z.string(),
      asked: z.string(),
      /** Root that all admissions go back to. */
      founder: z.string(),
      statements: z.array(z.object({ text: z.string(), signature: z.string() })),
      /** Pairs of a site and the last mark of its rules. */
      rulesMarks: z.array(z.tuple([z.string(), z.string()])).optional(),
      /** Of gossip; the highest number is in use. */
      keys: z.array(poolKey).min(1),
      invitations: z.array(
        z.object({
          /** Hash of the secret. */
          hash: z.string(),
          madeMs: z.number().optional(),
          endsMs: z.number(),
          /** It was seen to have expired. */
          isOver: z.boolean().optional(),
          /** It is for another syncer of this site, which gets the site's settings. */
          isForReplica: z.boolean().optional(),
          /** A manager has made it, and may use it itself. */
          isByManager: z.boolean().optional(),
          /** It is for another syncer of this site, which has the settings already. */
          isForOwnSite: z.boolean().optional(),
          /** It is for the new site of a move. */
          isForSuccessor: z.boolean().optional(),
          /** It is for the new machine of the site that this order names. */
          replacement: z.string().optional(),
          isLimited: z.boolean().optional(),
          /** With `isOver`, which is all that earlier versions read. */
          isRevoked: z.boolean().optional(),
          /** How many syncers it admits, if not one. */
          uses: z.int().min(1).optional(),
          usedBy: joiner.optional(),
          /** Those after the first. */
          alsoUsedBy: z.array(joiner).optional(),
          /** The server file that is served while it is open. */
          installer: z.object({ path: z.string(), sha256: z.string(), size: z.int() }).optional(),
        }),
      ),
      /** Where the others were last seen, for a syncer that was away. */
      neighbours: z.array(neighbour),
      /** Other sites could not dial this syncer when they last tried. */
      dialsOut: z.boolean().exactOptional(),
    });
  }),

  /** The Go syncer that was replaced. */
  'go-syncer.json': z.lazy(() =>
    z.object({
      directory: z.string().min(1),
      version: z.enum(['1.3', '1.4']),
      node: z.string().min(1),
      tenants: strings(),
      eurekaSites: strings(),
      /** Of the data that `tenants` and `eurekaSites` come from. */
      writtenAtMs: z.number(),
    }),
  ),

  /** See `GoSyncerData`. */
  'go-syncer-data.json': z.lazy(() => {
    const mapping = z.object({
      cluster: z.string(),
      domainProject: z.string(),
      originServiceId: z.string(),
      originInstanceId: z.string(),
      serviceId: z.string(),
      instanceId: z.string(),
    });
    const base64ById = z.array(z.tuple([z.string(), z.string()]));
    return z.object({
      mappings: z.array(mapping).readonly(),
      services: base64ById,
      instances: base64ById,
      clusters: strings(),
      writtenAtMs: z.number(),
      revision: z.number().default(0),
    });
  }),

  /** Names the mapping that was adopted. A Go syncer that has run again since has a newer one. */
  'go-syncer-adopted.json': z.lazy(() => z.object({ writtenAtMs: z.number() })),

  'node.json': z.lazy(() =>
    z.object({
      /** The default name of the node, even if `--node` overrides it. */
      name: z.string().min(1),
      /** The host name at the first start. */
      hostname: z.string(),
      /** `gossip.bind` at the last start. */
      bind: z.object({ host: z.string(), port: z.number() }),
      /** Tells a renamed machine from a clone, or from another one with the same home directory. Empty if unknown. */
      machineId: z.string(),
    }),
  ),

  'tokens.json': z.lazy(() =>
    z.object({
      format: z.number(),
      tokens: z.array(
        z.object({
          hash: z.string(),
          name: z.string(),
          role: z.enum(roles),
          createdMs: z.number(),
          expiresMs: z.number().exactOptional(),
          isOver: z.boolean().exactOptional(),
          isSuspended: z.boolean().exactOptional(),
          usedMs: z.number().exactOptional(),
          by: person(),
        }),
      ),
      /** Apart from the tokens, because older versions would list them as such. `hash` is a random id. */
      managers: z
        .array(
          z.object({
            hash: z.string(),
            name: z.string(),
            key: z.string(),
            role: z.enum(roles),
            createdMs: z.number(),
            isSuspended: z.boolean().exactOptional(),
            by: person(),
          }),
        )
        .exactOptional(),
      /** Kept because another syncer of this site may still have them. */
      withdrawn: z
        .array(z.object({ hash: z.string(), expiresMs: z.number().exactOptional() }))
        .default([]),
    }),
  ),

  /** See `RevokedKeys`. */
  'revoked-keys.json': z.lazy(() => z.object({ keys: strings(), isIncomplete: z.boolean() })),

  /** By the hash of their secret. A damaged session does not end the others. */
  'page-sessions.json': z.lazy(() => {
    const session = z.object({
      person: person(),
      sinceMs: z.number(),
      endMs: z.number(),
      groups: z.array(z.string()).exactOptional(),
      policyId: z.string().exactOptional(),
      /** The provider's ID token, encrypted with the secret of the session. */
      sealedToken: z.string().exactOptional(),
    });
    // Versions without roles stored only the end. These sessions came from `syncer ui`.
    const unnamed = { name: '', via: 'local', role: 'administrator' };
    const endOnly = z
      .number()
      .transform((endMs): z.output<typeof session> => ({ endMs, sinceMs: 0, person: unnamed }));
    return z.record(z.string(), z.union([session, endOnly]).optional().catch(undefined));
  }),

  /** When a start found that the directory comes from a backup. */
  'restored.json': z.lazy(() =>
    z.object({ atMs: z.number(), isUnconfirmed: z.boolean().optional() }),
  ),

  /** See `Notified`. */
  'notified.json': z.lazy(() => {
    const text = z.object({ key: z.string(), arguments: z.array(z.looseObject({})) });
    const alert = z.object({ code: z.string(), subject: z.string(), text, remedy: text });
    const alerts = z.array(z.custom<object>((value) => alert.safeParse(value).success)).readonly();
    const message = z.object({
      begun: alerts,
      over: alerts,
      standing: alerts,
      atMs: z.number().exactOptional(),
    });
    return z.object({
      told: alerts,
      waiting: z.record(z.string(), z.array(message).readonly()).exactOptional(),
    });
  }),

  'move.json': z.lazy(() => {
    const site = z.object({ name: z.string(), kind: z.string() });
    const runningMove = z.object({
      from: site,
      to: site,
      /** Whether this daemon runs the daemon of the new site. */
      hasSecond: z.boolean(),
      /** `saving` and `switching` are the two halves of app/move/switch-site.ts. */
      phase: z.enum(['starting', 'running', 'cancelling', 'finishing', 'saving', 'switching']),
      /** Set from `saving` on. */
      backup: z.string().optional(),
    });
    return z.object({
      current: runningMove.optional(),
      finished: z
        .object({ from: site, to: site, finishedMs: z.number(), backup: z.string() })
        .optional(),
      /** At the second daemon: the rules of the first one, as they were last applied. */
      sharedRules: z.record(z.string(), z.unknown()).optional(),
      /** The same for the other settings that it inherits. */
      sharedSettings: z.record(z.string(), z.unknown()).optional(),
      /** Hashes of the flags and variables that describe a retired site (app/move/retired-flags.ts). */
      ignored: z.array(z.string()).default([]),
    });
  }),

  /** The trial of a switch to cluster mode. Until 0.4.0, it was empty while under way, and then had the `failure`. */
  'switch.json': z.lazy(() => {
    const failure = z.object({ atMs: z.number(), reason: z.string(), detail: z.string() });
    const former = z.object({ failure: failure.optional() });
    return z.union([trialRecord(), former.transform((old) => switchRecord(old.failure))]);
  }),

  /** A change of the settings that is on trial, was undone, or has left sites missing. */
  'trial.json': z.lazy(trialRecord),

  /** The listen addresses of the last start, as its configuration file had them. */
  'listening.json': z.lazy(() =>
    z.object({
      file: z.string(),
      addresses: z.array(z.object({ key: z.string(), value: z.unknown().optional() })),
    }),
  ),
} satisfies Partial<Record<DataFileName, z.ZodType>>;
