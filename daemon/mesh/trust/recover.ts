// Takes the place of a lost member with its recovery file: asks a site for the statements, and stores the new membership.
// The others learn of it from the proof that this syncer shows after its restart (proof.ts).

import { status, type ServiceError } from '@grpc/grpc-js';
import { SyncerError } from '../../../proto/errors.ts';
import type {
  TakeoverPlan,
  TakeOverRequest,
} from '../../../proto/gen/syncer/control/v1/recovery.ts';
import type { DescribeResponse } from '../../../proto/gen/syncer/pool/v1/pool.ts';
import type { Clock } from '../../support/clock.ts';
import { callPool } from './call.ts';
import { ClosedPool } from './closed-pool.ts';
import { questionText, stateOf } from './describe.ts';
import type { EnrolmentTarget } from './enrolment.ts';
import { exchangeProofs } from './exchange.ts';
import { findInviter } from './find-inviter.ts';
import { freeName } from './inviter.ts';
import { callError, credentialsOf, withReachedAddress } from './join.ts';
import { beginPool, type PoolContent } from './pool-file.ts';
import { newKey } from './pool-keys.ts';
import { Roster } from './roster.ts';
import { makeSiteKey, type Root } from './site-key.ts';
import { beginTakeover, completeTakeover, readSecret, type RecoverySecret } from './takeover.ts';

const timeoutMs = 15_000;
const retryForMs = 3_000;

interface Asked {
  readonly address: string;
  readonly root: Root;
  /** `undefined` from version 0.5.0. */
  readonly answer: DescribeResponse | undefined;
}

/**
 * Without an address, it uses what this syncer knows of the pool, or else only the file. Then the takeover waits for the
 * other sites (`ClosedPool.finishTakeover`). Rejects with `recovery.…`, `invite.…` or `store.unwritable`.
 */
export async function takeOver(
  { secret: text, address, dryRun, ...choices }: TakeOverRequest,
  place: EnrolmentTarget & {
    readonly isWorkstation: boolean;
    readonly pool?: ClosedPool | undefined;
  },
  clock: Clock,
): Promise<TakeoverPlan> {
  const { dataDir, site, pool, isWorkstation } = place;
  const secret = readSecret(text);
  const asked = address === '' ? undefined : await ask(address, secret, clock.nowMs());
  const isInformed =
    pool?.roster.founder === secret.founder && !pool.roster.isTakingOver(pool.root);
  const known = asked?.answer ?? (isInformed ? stateOf(pool) : undefined);
  const learnt = known?.statements ?? [];
  const others = new Roster(secret.founder, learnt).sites.filter(({ name }) => name !== site);
  const nodes = others.flatMap(({ members }) => members.map((one) => one.node));
  const node = nodes.includes(place.node) ? freeName(`${place.node}-${site}`, nodes) : place.node;
  const key = makeSiteKey();
  const atMs = clock.nowMs();
  const roster = beginTakeover(secret, learnt, key, { site, node, atMs, isWorkstation });

  const complete = (readmit: readonly string[]) =>
    completeTakeover(
      roster,
      key,
      known ? { ...choices, readmit } : { readmit: [], expel: [] },
      atMs,
    );
  let { statements, plan } = complete(choices.readmit);
  const askedSite = roster.admissionOf(asked?.root.id ?? '')?.site ?? '';
  // Whoever names a site trusts it.
  if (plan.expelled.some(({ name, returns }) => name === askedSite && !returns))
    ({ statements, plan } = complete([...choices.readmit, askedSite]));
  if (known !== undefined) roster.merge(statements);
  if (asked?.answer !== undefined && roster.siteOf(asked.root.id) === undefined)
    throw new SyncerError('recovery.no-member', { address: asked.address });

  if (!dryRun) {
    const content: PoolContent = {
      site,
      node,
      asked: place.node,
      founder: secret.founder,
      statements: [],
      keys: [newKey(known === undefined ? 0 : known.keyNumber + 1)],
      invitations: [],
      neighbours: (known?.neighbours ?? []).filter((one) => one.site !== site),
    };
    if (asked !== undefined) {
      await introduce(new ClosedPool({ content, key, roster, file: undefined }, clock), asked);
      const reached = roster.siteOf(asked.root.id) ?? '';
      const { neighbours } = content;
      const guess = { site: reached, rpc: asked.address, gossip: asked.address };
      const announced = neighbours.some((one) => one.site === reached) ? neighbours : [guess];
      content.neighbours = withReachedAddress(announced, reached, asked.address);
    }
    beginPool(dataDir, { ...content, statements: [...roster.texts] }, key);
  }
  const { managers = [], older = [] } = asked?.answer ?? {};
  const isOther = (name: string): boolean => plan.sites.includes(name);
  return {
    ...plan,
    asked: askedSite,
    waits: known === undefined,
    managers: managers.filter(isOther),
    older: asked && !asked.answer ? [asked.address] : older.filter(isOther),
  };
}

async function ask(typed: string, secret: RecoverySecret, nowMs: number): Promise<Asked> {
  // Any root may answer, because the site may be younger than the file. The statements then prove that it is a member.
  const anybody = { addresses: [typed], root: '' };
  const { address, root, proxy } = await findInviter(anybody, nowMs, retryForMs).catch(unreachable);
  const { key, announcement } = secret;
  const request = { root: key.root, signature: key.sign(questionText(root.id)), announcement };
  const preferProxy = proxy !== undefined;
  const to = { address, credentials: credentialsOf(root), timeoutMs, preferProxy };
  const answer = await callPool('describe', request, to).catch((thrown: unknown) => {
    const error = thrown as ServiceError;
    return error.code === status.UNIMPLEMENTED ? undefined : unreachable(callError(error, to));
  });
  return { address, root, answer };
}

/** The texts of an invitation's errors would mislead. */
function unreachable(error: unknown): never {
  if (!(error instanceof SyncerError)) throw error;
  const { code, parameters } = error;
  if (code === 'invite.other-site') throw new SyncerError('recovery.refused', { why: 'unknown' });
  if (code !== 'invite.unreachable') throw error;
  throw new SyncerError('recovery.unreachable', { reasons: String(parameters.reasons) }, error);
}

/** Shows the takeover to a site of version 0.5.0, which then tells its statements, a few at a time. */
async function introduce(pool: ClosedPool, { address, root, answer }: Asked): Promise<void> {
  if (answer !== undefined) return;
  const { roster } = pool;
  await exchangeProofs(pool, address, [root.bytes]);
  for (let before = -1; roster.heard.length > before;) {
    before = roster.heard.length;
    await exchangeProofs(pool, address, [root.bytes]);
  }
  if (roster.siteOf(root.id) === undefined)
    throw new SyncerError('recovery.no-member', { address });
}
