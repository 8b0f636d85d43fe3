// Decides what an etcd member that still listens in plain text does next on its way to TLS. A pure function of what
// etcd and gossip report, so a TLS migration that was interrupted continues wherever it stopped.

/** What keeps a replica from using TLS: an older `version`, no `certificate` of the pool, or a `key` that is not pinned. */
export type Lack = 'version' | 'certificate' | 'key';

export interface ReplicaFacts {
  readonly node: string;
  readonly lacks: Lack | undefined;
  /** Whether it is a member and answers at the address that etcd lists for it. */
  readonly answers: boolean;
  /** Whether its running etcd trusts all roots of the site. */
  readonly trustsAll: boolean;
  /** Whether that address is `https`. */
  readonly isEncrypted: boolean;
}

export interface Wait {
  readonly type: 'wait';
  /** `away`: their members do not answer. `turn`: they restart theirs, one at a time. */
  readonly reason: Lack | 'away' | 'turn';
  readonly nodes: readonly string[];
}

/** `reload`: restart with the present roots. `encrypt`: restart with those, and listen with TLS. */
export type Step = Wait | { readonly type: 'reload' | 'encrypt' };

/** Returns the replicas that need a person before they can use TLS, or `undefined`. */
export function waitForUnready(
  replicas: readonly Pick<ReplicaFacts, 'node' | 'lacks'>[],
): Wait | undefined {
  return (
    waitFor('certificate', replicas, ({ lacks }) => lacks === 'certificate') ??
    waitFor('key', replicas, ({ lacks }) => lacks === 'key') ??
    waitFor('version', replicas, ({ lacks }) => lacks === 'version')
  );
}

/** Returns the next step of the replica `own`, whose member listens in plain text. */
export function nextStep(own: ReplicaFacts, others: readonly ReplicaFacts[], leads: boolean): Step {
  // A restart must not cost the quorum.
  const blocked =
    waitForUnready(others) ?? waitFor('away', [own, ...others], ({ answers }) => !answers);
  if (blocked !== undefined) return blocked;
  // The leader has to hand over before a restart, so it goes last and as seldom as possible.
  const distrusting = waitFor('turn', others, ({ trustsAll }) => !trustsAll);
  if (distrusting !== undefined) return own.trustsAll || leads ? distrusting : { type: 'reload' };
  const plain = waitFor('turn', others, ({ isEncrypted }) => !isEncrypted);
  return leads && own.trustsAll && plain !== undefined ? plain : { type: 'encrypt' };
}

function waitFor<Replica extends { readonly node: string }>(
  reason: Wait['reason'],
  replicas: readonly Replica[],
  applies: (replica: Replica) => boolean,
): Wait | undefined {
  const nodes = replicas.filter(applies).map(({ node }) => node);
  return nodes.length === 0 ? undefined : { type: 'wait', reason, nodes: nodes.sort() };
}
