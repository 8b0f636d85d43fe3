// Unproven removals in the model: instances that their origin stopped naming without seeing them leave,
// the questions about them, and the answers in the order in which etcd stored them. Also checks what must
// never happen.

import { heldCodec, heldPrefix, readHeldKey } from '../../../daemon/store/etcd/held-value.ts';
import type { EtcdWrite } from '../../../daemon/support/etcd/kv.ts';
import { isSameRemoval } from '../../../daemon/store/held-list.ts';
import type { HeldRemoval } from '../../../daemon/store/ports.ts';

/** What a site knows of its registry and the other site. */
export interface QuestionOptions {
  /** Instances that the origin names. */
  readonly wanted: ReadonlyMap<string, number>;
  readonly hasCopy: (id: string) => boolean;
  /** Reports something that should never happen. */
  readonly fault: (text: string) => void;
}

export class Questions {
  /** Instances that their origin no longer names, without having seen them leave. */
  readonly missing = new Map<string, number>();
  /** As etcd has them, by id. */
  readonly stored = new Map<string, HeldRemoval>();
  /** Number of questions, accepted decisions, and copies removed because of them. */
  readonly counts = { asked: 0, decided: 0, removed: 0 };
  readonly #options: QuestionOptions;
  /** By instance, the questions that were ever approved. */
  readonly #approved = new Map<string, Set<string>>();
  /** By question, all decisions ever made. */
  readonly #decisions = new Map<string, Set<HeldRemoval['decision']>>();
  /** By replica, the questions that it has seen settled, because the instance was named again. */
  readonly #settled = new Map<string, Set<string>>();

  constructor(options: QuestionOptions) {
    this.#options = options;
  }

  /** A replica looks at its list, and notices settled questions. */
  seen(node: string, list: Iterable<HeldRemoval>): void {
    for (const held of list) {
      if (!this.#options.wanted.has(held.id)) continue;
      const settled = this.#settled.get(node) ?? new Set();
      this.#settled.set(node, settled.add(nameOf(held)));
    }
  }

  /** Forgets what a replica has seen, because its process is new. */
  forget(node: string): void {
    this.#settled.delete(node);
  }

  /** A person was told that their decision was accepted. */
  answered(node: string, taken: readonly HeldRemoval[]): void {
    for (const held of taken) {
      this.counts.decided += 1;
      if (this.#decisions.get(nameOf(held))?.has(held.decision) === true) continue;
      this.#options.fault(`${node} said "${held.decision}" of ${held.id}, and etcd never had it`);
    }
  }

  /** etcd has carried out what a replica writes. */
  written(node: string, writes: readonly EtcdWrite[]): void {
    for (const write of writes) {
      const id = write.key.startsWith(heldPrefix) ? readHeldKey(write.key) : undefined;
      if (id === undefined) continue;
      const before = this.stored.get(id);
      if (write.type === 'delete') {
        this.stored.delete(id);
        if (before !== undefined) this.#forgotten(node, before);
        continue;
      }
      const held = heldCodec.decode(write.key, Buffer.from(write.value));
      if (!isSameRemoval(before, held)) {
        this.counts.asked += 1;
        if (before !== undefined) this.#forgotten(node, before);
      } else if (before?.decision !== 'waiting' && held.decision === 'waiting') {
        this.#options.fault(`${node} took back "${before?.decision ?? ''}" of ${id}`);
      }
      this.stored.set(id, held);
      add(this.#decisions, nameOf(held), held.decision);
      if (held.decision === 'approved') add(this.#approved, id, nameOf(held));
    }
  }

  /** A replica begins to remove a copy. */
  removes(node: string, id: string): void {
    if (this.#options.wanted.has(id)) {
      this.#options.fault(`${node} begins to remove ${id}, which its origin names`);
    }
    if (!this.missing.has(id)) return;
    this.counts.removed += 1;
    const settled = this.#settled.get(node);
    const approved = [...(this.#approved.get(id) ?? [])];
    if (approved.some((name) => settled?.has(name) !== true)) return;
    const why = approved.length === 0 ? 'nobody approved' : 'was approved before it came back';
    this.#options.fault(`${node} begins to remove ${id}, which ${why}`);
  }

  /** The decision is gone together with the question, so the question must have been settled. */
  #forgotten(node: string, held: HeldRemoval): void {
    const isOver = !this.missing.has(held.id) || !this.#options.hasCopy(held.id);
    if (held.decision === 'waiting' || isOver) return;
    if (this.#settled.get(node)?.has(nameOf(held)) === true) return;
    this.#options.fault(`${node} forgot "${held.decision}" of ${held.id}, which is missing still`);
  }
}

/** Id and time identify a held removal. */
function nameOf({ id, heldSinceMs }: HeldRemoval): string {
  return `${id} since ${heldSinceMs}`;
}

function add<Key, Value>(sets: Map<Key, Set<Value>>, key: Key, value: Value): void {
  sets.set(key, (sets.get(key) ?? new Set()).add(value));
}
