// Changes to the configuration that are not applied yet, checked by the daemon as they are typed.

import type {
  ConfigEntry,
  ConfigProblem,
  RuleLoss,
} from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { unsaved } from '../lib/unsaved.svelte.ts';
import { fromText, kindOf, toText, type Meaning } from './keys.ts';

export interface Change {
  readonly key: string;
  readonly valueJson?: string;
}

interface Draft {
  readonly text: string;
  readonly meaning: Meaning;
}

const kept = new WeakMap<DaemonClient, Drafts>();

/** Returns the drafts for a daemon. They are kept while another page is open. */
export function draftsOf(daemon: DaemonClient): Drafts {
  const drafts = kept.get(daemon) ?? new Drafts(daemon);
  kept.set(daemon, drafts);
  return drafts;
}

/** Pause in typing before the daemon is asked. */
const checkAfterMs = 250;
/** Pause after a failed check. */
const recheckIntervalMs = 2_000;

class Drafts {
  /** By key, for the fields that differ from the current value. */
  all = $state.raw<ReadonlyMap<string, Draft>>(new Map());
  problems = $state.raw<readonly ConfigProblem[]>([]);
  restartKeys = $state.raw<readonly string[]>([]);
  /** Copies that the changes would remove at once. */
  losses = $state.raw<readonly RuleLoss[]>([]);
  /** Set if a managed site would put the changes on trial. */
  trialSeconds = $state<number | undefined>();
  /** The daemon has not answered about the last change yet, so nobody knows which copies it would remove. */
  checking = $state(false);
  error = $state.raw<unknown>();
  readonly #daemon: DaemonClient;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #asked = 0;

  constructor(daemon: DaemonClient) {
    this.#daemon = daemon;
  }

  get changes(): readonly Change[] {
    return [...this.all].flatMap(([key, { meaning }]): Change[] => {
      if ('unreadable' in meaning) return [];
      return [meaning.valueJson === undefined ? { key } : { key, valueJson: meaning.valueJson }];
    });
  }

  /** The keys of the fields whose text cannot be parsed. */
  get unreadable(): readonly string[] {
    return [...this.all].flatMap(([key, { meaning }]) => ('unreadable' in meaning ? key : []));
  }

  write(entry: ConfigEntry, text: string): void {
    const kind = kindOf(entry);
    if (text === toText(kind, entry.valueJson)) this.undo(entry.key);
    else this.#set(entry.key, { text, meaning: fromText(kind, text, entry.key) });
  }

  /** Goes back to the default. That is also how a secret is removed. */
  reset(entry: ConfigEntry): void {
    const kind = kindOf(entry);
    const text = toText(kind, kind.defaultJson);
    this.#set(entry.key, { text, meaning: { valueJson: undefined } });
  }

  undo(key: string): void {
    this.#set(key, undefined);
  }

  #set(key: string, draft: Draft | undefined): void {
    const all = new Map(this.all);
    if (draft === undefined) all.delete(key);
    else all.set(key, draft);
    this.all = all;
    this.#check();
  }

  discard(): void {
    this.all = new Map();
    this.#check();
  }

  #check(): void {
    unsaved.settings = this.all.size > 0;
    clearTimeout(this.#timer);
    const asked = ++this.#asked;
    if (this.changes.length === 0) {
      this.problems = [];
      this.restartKeys = [];
      this.losses = [];
      this.checking = false;
      this.error = undefined;
      return;
    }
    this.checking = true;
    this.#timer = setTimeout(() => void this.#ask(asked), checkAfterMs);
  }

  async #ask(asked: number): Promise<void> {
    try {
      const verdict = await this.#daemon.validateConfig({ changes: [...this.changes] });
      if (asked !== this.#asked) return;
      this.problems = verdict.problems;
      this.restartKeys = verdict.restartKeys;
      this.losses = verdict.losses;
      this.trialSeconds = verdict.trial?.seconds;
      this.error = undefined;
      this.checking = false;
    } catch (error) {
      if (asked !== this.#asked) return;
      this.error = error;
      this.#timer = setTimeout(() => void this.#ask(asked), recheckIntervalMs);
    }
  }
}
