// What a syncer holds back because a restore or damage may have undone a denial, until `syncer accept`.
//
//   the exchange with other sites   by the override `unconfirmed`, which a replica also loses to an etcd that is current
//   upgrade keys                    with that override after a restore, and if their revocations are lost
//   tokens and grants               one by one, until another replica has them, too (api/auth/tokens.ts)

import type { Suspended } from '../../proto/gen/syncer/control/v1/control.ts';
import type { Token, Tokens } from '../api/auth/tokens.ts';
import { confirmRestore, isRestoreUnconfirmed } from '../store/data-dir/restore.ts';
import { StoredFile } from '../store/data-dir/stored-file.ts';
import { overrideKeys } from '../store/overrides.ts';
import type { StateStore } from '../store/ports.ts';
import type { ReplicaEngine } from '../sync/engine.ts';

type Engine = Pick<ReplicaEngine, 'unconfirmed' | 'confirmState' | 'onChange'>;

export class Suspension {
  readonly #dataDir: string;
  readonly #tokens: Tokens;
  readonly #pinnedKeys: () => readonly string[];
  readonly #file: StoredFile;
  /** What restored.json says. It is known before the store opens. */
  #isRecorded: boolean;
  #engine: Engine | undefined;

  constructor(dataDir: string, tokens: Tokens, pinnedKeys: () => readonly string[]) {
    this.#dataDir = dataDir;
    this.#tokens = tokens;
    this.#pinnedKeys = pinnedKeys;
    this.#file = new StoredFile(dataDir, 'restored.json');
    this.#isRecorded = isRestoreUnconfirmed(dataDir);
  }

  get isRestored(): boolean {
    return this.#isRecorded || this.#engine?.unconfirmed === 'restored';
  }

  get holdsKeys(): boolean {
    return this.isRestored || this.#tokens.keyCopy.isIncomplete;
  }

  get writeError(): string | undefined {
    return this.#file.writeError;
  }

  retryWrites(): void {
    this.#file.retry();
  }

  /** `hasLostMembership`: the site was in a closed pool, so its data directory is not its first one. */
  checkKeys(hasLostMembership: boolean): void {
    const { keyCopy } = this.#tokens;
    const isLost = keyCopy.isIncomplete || (keyCopy.isNew && hasLostMembership);
    // A key that root pins later is a new decision.
    keyCopy.isIncomplete = isLost && this.#pinnedKeys().length > 0;
  }

  /** Call it with the store on this machine's disk, before anything reads its overrides. */
  mark(store: Pick<StateStore, 'putState'>): void {
    if (this.#isRecorded) store.putState(overrideKeys.unconfirmed, 'restored');
  }

  /** Call it once the engine has read its overrides. */
  follow(engine: Engine): void {
    this.#engine = engine;
    const check = (): void => {
      if (!this.#isRecorded || engine.unconfirmed !== undefined) return;
      this.#isRecorded = false;
      confirmRestore(this.#dataDir, this.#file);
    };
    engine.onChange(check);
    check();
  }

  /** `undefined` if nothing is suspended. */
  view(): Suspended | undefined {
    const { all, grants, revokedKeys } = this.#tokens;
    const named = (list: readonly Token[]): string[] =>
      list
        .filter((one) => one.isSuspended === true && this.#tokens.isInTime(one))
        .map(({ name, role }) => `${name} (${role})`)
        .sort();
    const keys = this.holdsKeys ? this.#pinnedKeys() : [];
    const lists = {
      tokens: named(all),
      managers: named(grants),
      keys: keys.filter((key) => !revokedKeys.includes(key)),
    };
    const exchange = this.#engine?.unconfirmed ?? '';
    const isEmpty = exchange === '' && Object.values(lists).flat().length === 0;
    return isEmpty ? undefined : { exchange, ...lists };
  }

  /** Throws `store.unwritable` or `store.not-durable`. */
  confirm(): void {
    this.#tokens.confirm();
    this.#engine?.confirmState();
    this.#file.confirm();
  }
}
