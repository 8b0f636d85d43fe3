// An invitation into a pool: a text that one site copies and another pastes. It names gossip
// addresses only; where the pool is encrypted, its key is handed over by another way.

import { codeIn, codeLetters, plainCode, sizeOfCode } from '../../proto/text/invite-code.ts';
import { wordsOf } from '../../proto/text/typed-text.ts';

const prefix = 'syncer-join:';
/** More would be no invitation but an error. */
const maxAddresses = 16;
/** Shortest code of `syncer invite`, in characters. Shorter texts are host names. */
const shortestCode = 44;

/** Returns the invitation to a pool with members at these addresses (`host:port`). */
export function writeInvitation(addresses: readonly string[]): string {
  return prefix + addresses.join(',');
}

/** How every code begins, also one that was cut off: groups of five, and its version in the first letter. */
const beginning = /^\W*[45]\w{4}\W\w{5}\W\w{5}\b/;

/** Returns the code of `syncer invite` in what a person has typed or pasted; empty: it is something else. */
export function readInviteCode(text: string): string {
  const code = codeIn(text.normalize('NFKC')).replace(/^\W*syncer\s+join\s/i, '');
  if (/[:.,]/.test(code)) return '';
  return code.replaceAll(/\W/g, '').length >= shortestCode || beginning.test(code) ? code : '';
}

/** Returns how many letters and digits a code has, and how many it says itself, in its second byte. */
export function lengthsOf(code: string): { readonly found: number; readonly wanted: number } {
  const text = plainCode(code);
  const bits = Array.from(text.slice(0, 4)).reduce(
    (sum, letter) => sum * 32 + codeLetters.indexOf(letter),
    0,
  );
  return { found: text.length, wanted: sizeOfCode((bits >> 4) & 255).letters };
}

/** Returns the addresses in what a person has typed or pasted: an invitation, or addresses alone. */
export function readAddresses(text: string): readonly string[] {
  const words = wordsOf(text.trim().replace(/^syncer-join[:：]/i, ''));
  return [...new Set(words)].slice(0, maxAddresses);
}

/** True for an address that only this machine reaches. */
export function isLoopback(address: string): boolean {
  return /^(localhost|127\.\d+\.\d+\.\d+|\[?::1\]?)(:\d+)?$/i.test(address.trim());
}

/** Whether a text is the whole invitation to an open pool. */
export function isAddressInvitation(text: string): boolean {
  return text.trim().startsWith(prefix) && /:\d{4,5}\s*$/.test(text);
}
