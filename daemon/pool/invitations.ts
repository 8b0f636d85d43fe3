// Open invitations. Only a hash of each secret is kept, each works once, and wrong tries are counted.

import { hash, randomBytes } from 'node:crypto';
import { SyncerError } from '../../proto/errors.ts';
import { putNewest } from '../support/newest.ts';
import { secretBytes } from './code.ts';
import type { KeptInvitation } from './pool-file.ts';
import type { RootId } from './site-key.ts';

/** For this long after its end we can still say why an invitation does not work. */
const rememberedMs = 7 * 86_400_000;
const mostKept = 1_000;
/** Wrong tries per address and minute; after that its invitations are no longer checked. */
const wrongTries = 10;
const triesWindowMs = 60_000;

export class Invitations {
  readonly #tries = new Map<string, { count: number; readonly untilMs: number }>();
  #kept: readonly KeptInvitation[];

  constructor(kept: readonly KeptInvitation[]) {
    this.#kept = kept;
  }

  get kept(): KeptInvitation[] {
    return [...this.#kept];
  }

  /** Makes an invitation. Returns its secret, which is not stored. */
  make(endsMs: number, nowMs: number): Uint8Array {
    const secret = randomBytes(secretBytes);
    const known = this.#kept.filter((one) => one.endsMs + rememberedMs > nowMs);
    this.#kept = [...known.slice(1 - mostKept), { hash: hashOf(secret), endsMs }];
    return secret;
  }

  /**
   * Returns the invitation of a secret that `root` brings from `address`. The same root may come again: the answer
   * may have been lost. Throws `invite.…`.
   */
  find(secret: Uint8Array, root: RootId, address: string, nowMs: number): KeptInvitation {
    const tries = this.#tries.get(address);
    const isRecent = tries !== undefined && tries.untilMs > nowMs;
    if (isRecent && tries.count >= wrongTries) throw new SyncerError('invite.too-many-tries');
    const found = this.#kept.find((one) => one.hash === hashOf(secret));
    if (found === undefined) {
      if (isRecent) tries.count += 1;
      else this.#remember(address, nowMs);
      throw new SyncerError('invite.unknown');
    }
    if (found.usedBy !== undefined && found.usedBy.root !== root) {
      throw new SyncerError('invite.used', { site: found.usedBy.site });
    }
    if (found.endsMs <= nowMs) {
      throw new SyncerError('invite.ended', { at: new Date(found.endsMs).toISOString() });
    }
    return found;
  }

  use(invitation: KeptInvitation, site: string, root: RootId): void {
    this.#kept = this.#kept.map((one) =>
      one.hash === invitation.hash ? { ...one, usedBy: { site, root } } : one,
    );
  }

  #remember(address: string, nowMs: number): void {
    putNewest(this.#tries, address, { count: 1, untilMs: nowMs + triesWindowMs }, mostKept);
  }
}

function hashOf(secret: Uint8Array): string {
  return hash('sha256', secret, 'hex');
}
