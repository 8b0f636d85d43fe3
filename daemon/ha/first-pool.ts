// The three syncers of the chart agree on their pool through their etcd, which outlives the volume of any one of them.
// Each notes there where it stands. A new one is let in by a member, or founds the pool if no other has one.

import { errorMessage } from '../../proto/error-message.ts';
import type { Roster } from '../mesh/trust/roster.ts';
import { ownPrefix } from '../store/etcd/mapping.ts';
import { sleep, type Clock } from '../support/clock.ts';
import type { EtcdKv } from '../support/etcd/kv.ts';
import type { Logger } from '../support/logger.ts';
import { replicaPrefix } from './keys.ts';

/** By node: `new`, `open` or `closed`. A member replaces `new` by its answer. */
const prefix = `${ownPrefix}first-pool/`;
const startOpen = 'start open';
const joinWith = 'join ';

const replicaCount = 3;
const pollIntervalMs = 1_000;
const codeValidMs = 60_000;

type Etcd = Pick<EtcdKv, 'read' | 'commit'>;

/** Returns whether there is nothing left to do. */
type Step = () => Promise<boolean>;

async function readNotes(etcd: Etcd) {
  return (await etcd.read(prefix)).entries.map(({ key, value, changedRevision }) => ({
    key,
    changedRevision,
    node: key.slice(prefix.length),
    text: Buffer.from(value).toString(),
  }));
}

type Note = Awaited<ReturnType<typeof readNotes>>[number];

const put = (etcd: Etcd, node: string, value: string) =>
  etcd.commit([], [{ type: 'put', key: prefix + node, value }]);

/** Pod 0 need not wait for a third: only it can have the volume of a former single syncer. */
function founderOf(notes: readonly Note[]): string | undefined {
  const [first] = notes.map(({ node }) => node).sort();
  const needed = first?.endsWith('-0') === true ? replicaCount - 1 : replicaCount;
  return notes.length >= needed && notes.every(({ text }) => text === 'new') ? first : undefined;
}

export interface Newcomer {
  readonly node: string;
  /** Whether the site starts a closed pool if it has none. */
  readonly closes: boolean;
  /** Each of these restarts the daemon. */
  found(): Promise<unknown>;
  join(code: string): Promise<unknown>;
  open(): void;
}

export function askReplicas(etcd: Etcd, self: Newcomer, clock: Clock): Step {
  let hasAsked = false;
  let answeredMs: number | undefined;
  return async () => {
    const notes = await readNotes(etcd);
    const text = notes.find(({ node }) => node === self.node)?.text ?? '';
    const isSiteClosed = notes.some((one) => one.node !== self.node && one.text === 'closed');
    if (text.startsWith(joinWith)) {
      // The same code is tried until it expires, because the inviter may have admitted this key with it.
      answeredMs ??= clock.monotonicMs();
      if (clock.monotonicMs() - answeredMs < codeValidMs)
        return self.join(text.slice(joinWith.length)).then(() => true);
    } else if (!isSiteClosed && (!self.closes || (hasAsked && text === startOpen))) {
      self.open();
      return true;
    }
    if (text === 'new') {
      if (founderOf(notes) !== self.node) return false;
      await self.found();
      return true;
    }
    await put(etcd, self.node, 'new');
    [hasAsked, answeredMs] = [true, undefined];
    return false;
  };
}

export interface Member {
  readonly site: string;
  readonly node: string;
  /** Missing in an open pool. */
  readonly roster: Pick<Roster, 'rootIds' | 'expelled' | 'admissionOf'> | undefined;
  /** Returns the code of an invitation for this site only. */
  invite(forMs: number): Promise<string>;
}

export function answerReplicas(etcd: Etcd, self: Member): Step {
  const { roster } = self;
  const standing = roster === undefined ? 'open' : 'closed';
  return async () => {
    const notes = await readNotes(etcd);
    if (!notes.some(({ node, text }) => node === self.node && text === standing)) {
      await put(etcd, self.node, standing);
      return false;
    }
    // The etcd has no login, so it admits only the first three keys. One that has lost its volume needs an operator.
    const admitted = [...new Set([...(roster?.rootIds ?? []), ...(roster?.expelled.keys() ?? [])])]
      .flatMap((root) => roster?.admissionOf(root) ?? [])
      .filter(({ site }) => site === self.site);
    if (admitted.length >= replicaCount) return true;
    if (roster === undefined && notes.some(({ text }) => text === 'closed')) return false;
    const unknown = notes.filter(({ node }) => !admitted.some((one) => one.node === node));
    const invited = unknown.filter(({ text }) => text.startsWith(joinWith));
    const next = unknown.find(({ text }) => text === 'new');
    if (next === undefined || admitted.length + invited.length >= replicaCount) return false;
    const { key, changedRevision } = next;
    const value = roster === undefined ? startOpen : joinWith + (await self.invite(codeValidMs));
    await etcd.commit([{ key, changedRevision }], [{ type: 'put', key, value }]);
    return false;
  };
}

/** Returns the other replicas that run in a pool or are about to found one. A pool of this one would be a second. */
export async function replicasAhead(etcd: Etcd, own: string): Promise<readonly string[]> {
  const [notes, running] = await Promise.all([readNotes(etcd), etcd.read(replicaPrefix, 'keys')]);
  const nodes = running.entries.map(({ key }) => key.slice(replicaPrefix.length));
  return [...nodes, founderOf(notes) ?? own].filter((node) => node !== own);
}

/** Repeats a step until it is done. It never gives up, because etcd and the others may come later. */
export async function keepStepping(
  step: Step,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
  signal: AbortSignal,
): Promise<void> {
  let lastFailure = '';
  while (!signal.aborted) {
    const isDone = await step().catch((error: unknown) => {
      const failure = errorMessage(error);
      if (failure !== lastFailure && !signal.aborted)
        logger.warn({ failure }, 'the replicas cannot agree on their pool yet');
      lastFailure = failure;
      return false;
    });
    if (isDone) return;
    await sleep(clock, pollIntervalMs, signal).catch(() => undefined);
  }
}
