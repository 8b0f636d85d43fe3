// Identifies who is asking, and for how long they may. Used by both the control socket and the page.

import type { Caller } from '../../../proto/control/caller.ts';
import { SyncerError } from '../../../proto/errors.ts';
import type { Person } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import { StreamRevoker } from './stream-revoker.ts';
import { Tokens } from './tokens.ts';

/** A known person, for as long as the permission lasts. */
export interface Access {
  readonly person: Person;
  readonly isLive: () => boolean;
  /** Ends a stream that is no longer live. By default `access.token`. */
  readonly refusal?: () => SyncerError;
}

export interface Auth {
  readonly tokens: Tokens;
  readonly revoker: StreamRevoker;
  /** Returns who is asking. Throws `access.token` for an invalid token. */
  accessOf(caller: Caller): Access;
  /** Whether the identity from that time is still valid. */
  mayStill(person: Person, sinceMs: number): boolean;
}

/** Reads the known people from the data directory. Throws like `Tokens`. */
export function createAuth(dataDir: string, clock: Clock, logger: Logger): Auth {
  const revoker = new StreamRevoker(clock);
  const tokens = new Tokens(dataDir, clock, logger);
  tokens.onChange(revoker.check);
  const byToken = (id: string): Person | undefined => {
    const token = tokens.get(id);
    return token === undefined ? undefined : { name: token.name, via: 'token', role: token.role };
  };
  return {
    tokens,
    revoker,
    mayStill: ({ name, via }, sinceMs) =>
      via !== 'token' ||
      tokens.all.some(
        (token) => token.name === name && token.createdMs <= sinceMs && tokens.counts(token),
      ),
    accessOf(caller) {
      if ('person' in caller) return { person: caller.person, isLive: () => true };
      const id = tokens.idOf(caller.token);
      const person = id === undefined ? undefined : byToken(id);
      if (id === undefined || person === undefined) throw new SyncerError('access.token');
      return { person, isLive: () => byToken(id) !== undefined };
    },
  };
}
