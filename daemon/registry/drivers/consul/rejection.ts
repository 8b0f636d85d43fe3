// Consul refuses most requests with status 500 and a text, whether the request is wrong or the
// server has a problem (consul.md, "Errors"). The text shows which one it is.

import type { RegistryError } from '../../result.ts';
import { conflict, failedAs, failedBy, tooLarge, type Failed } from '../../http/write-failure.ts';

/** Consul's texts are cut to this length, because they repeat what was sent. */
const longestText = 300;

const kinds: readonly (readonly [pattern: RegExp, code: 'invalid' | 'rights' | 'server-error'])[] =
  [
    [/permission denied|ACL not found|lacks permission/i, 'rights'],
    [
      /no cluster leader|no path to|rpc error|rate limit|leadership lost|shutdown|timed? ?out/i,
      'server-error',
    ],
    [/missing node registration/i, 'server-error'],
    [/invalid|must provide|must specify|cannot|couldn't|unknown|is reserved|conflict/i, 'invalid'],
  ];

/** Returns the meaning of a refused operation's text. `overtaken`: somebody else wrote first. */
export function refusalOf(what: string, aim: string): Failed | 'overtaken' {
  return /index is stale/i.test(what) ? 'overtaken' : failedByText(what, aim);
}

/** Converts an error to the failure of a write. For status 409 and 500, the text decides. */
export function consulFailure(trouble: RegistryError, aim: string): Failed {
  if (trouble.kind === 'failed') return failedBy(trouble, aim);
  const { status, message } = trouble;
  if (status === 413) return tooLarge(`${aim}: ${cut(message)}`);
  if (status === 409 && message === '') return conflict(`${aim}: refused without a word`);
  if (status === 409 || status === 500) return failedByText(message, aim);
  return failedBy({ ...trouble, message: cut(message) }, aim);
}

function failedByText(text: string, aim: string): Failed {
  const code = kinds.find(([pattern]) => pattern.test(text))?.[1] ?? 'server-error';
  return failedAs(code, `${aim}: ${cut(text)}`);
}

function cut(text: string): string {
  return text.length <= longestText ? text : `${text.slice(0, longestText)}…`;
}
