// How a request of the control API says who sends it: with a token, or by name. Only the daemon's own user can open its
// socket, and that user may do anything. So a name is enough there, and only serves for the activity log.

import { userInfo } from 'node:os';
import { Person } from '../gen/syncer/control/v1/control.ts';
import { Metadata } from './grpc-parts.ts';

export type Caller = { readonly token: string } | { readonly person: Person };

const personKey = 'syncer-person-bin';
const tokenKey = 'authorization';
const bearer = /^Bearer +(\S+)$/i;

/** Returns the account that runs this process; with `sudo`, the one that used it. */
export function thisAccount(
  environment: Readonly<Record<string, string | undefined>> = process.env,
): { readonly person: Person } {
  const name = environment.SUDO_USER ?? accountName();
  return { person: { name, via: 'local', role: 'administrator' } };
}

export function callerMetadata(caller: Caller): Metadata {
  const metadata = new Metadata();
  if ('token' in caller) metadata.set(tokenKey, `Bearer ${caller.token}`);
  else metadata.set(personKey, Buffer.from(Person.encode(caller.person).finish()));
  return metadata;
}

/** Returns who sent a request, or `undefined` if it does not say. */
export function callerOf(metadata: Metadata): Caller | undefined {
  const [authorization] = metadata.get(tokenKey);
  if (authorization !== undefined) return { token: bearerOf(String(authorization)) ?? '' };
  const [person] = metadata.get(personKey);
  return Buffer.isBuffer(person) ? { person: Person.decode(person) } : undefined;
}

/** Returns the token of an `Authorization` header. */
export function bearerOf(header: string): string | undefined {
  return bearer.exec(header)?.[1];
}

/** Returns the name of this process' user, or the number of one without a name. */
export function accountName(): string {
  try {
    return userInfo().username;
  } catch {
    // A container's user may have no name.
    return String(process.getuid?.() ?? '');
  }
}
