// Messages from the syncer to a driver's thread.

import type { RegistryAccess } from '../access.ts';
import type { RegistryMemory } from '../driver.ts';
import type { CallName } from './validation.ts';

/** The input of a driver's thread. */
export interface WorkerSettings {
  readonly url: string;
  readonly options: Readonly<Record<string, unknown>>;
  readonly registry: RegistryAccess;
  /** For `loadClock`. */
  readonly clockModule?: string | undefined;
}

export type Command =
  | { readonly type: 'start'; readonly memory: RegistryMemory | undefined }
  | { readonly type: 'wake' }
  | { readonly type: 'stop-waiting' }
  | { readonly type: 'stop' }
  /** Checks that the thread still responds. */
  | { readonly type: 'ping'; readonly id: number }
  | {
      readonly type: 'call';
      readonly id: number;
      readonly method: CallName;
      readonly args: readonly unknown[];
    }
  | { readonly type: 'cancel'; readonly id: number };
