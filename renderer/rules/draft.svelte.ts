// The rules as they are being edited. Both tabs change the same text, which is kept while another page is open.

import type { RulesState } from '../../proto/gen/syncer/control/v1/rules.ts';
import { editedRules, readRules, type RuleEdit } from '../../proto/rules/rules-text.ts';
import { unsaved } from '../lib/unsaved.svelte.ts';

class RulesDraft {
  /** The rules in force, as they were last read. */
  present = $state.raw<RulesState | undefined>();
  /** The edited text, and the rules that it started from. */
  #edited = $state.raw<{ readonly text: string; readonly base: RulesState } | undefined>();

  readonly base = $derived(this.#edited?.base ?? this.present);
  readonly text = $derived(this.#edited?.text ?? this.present?.rules ?? '');
  readonly baseRules = $derived(readRules(this.base?.rules ?? ''));
  /** `undefined` while the text cannot be read as rules. */
  readonly rules = $derived(this.isEdited ? readRules(this.text) : this.baseRules);

  get isEdited(): boolean {
    return this.#edited !== undefined;
  }

  /** Whether the rules were changed elsewhere since the draft was begun. */
  get isOutdated(): boolean {
    return this.base?.version !== this.present?.version;
  }

  /** Takes the rules in force. A draft that equals them has been applied, even if the answer to that was lost. */
  receive(present: RulesState): void {
    if (present.version !== this.present?.version || present.lockedBy !== this.present.lockedBy)
      this.present = present;
    if (this.#edited?.text === present.rules) this.discard();
  }

  write(text: string): void {
    const { base } = this;
    this.#edited = base === undefined || text === base.rules ? undefined : { text, base };
    unsaved.rules = this.#edited !== undefined;
  }

  edit(...edits: readonly RuleEdit[]): void {
    this.write(editedRules(this.text, edits));
  }

  discard(): void {
    this.#edited = undefined;
    unsaved.rules = false;
  }

  /** Keeps the text, and compares it with the rules that are in force now. */
  rebase(): void {
    const { text } = this;
    this.discard();
    this.write(text);
  }
}

export const rulesDraft = new RulesDraft();
