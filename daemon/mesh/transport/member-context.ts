// One TLS context for the connections to many members. One for each would parse and keep our key hundreds of times.

import { createSecureContext, type SecureContext } from 'node:tls';
import type { Trust } from './types.ts';

/** What Node itself calls for each entry of `ca`. */
interface NativeContext {
  addCACert(pem: string | Buffer): void;
}

export class MemberContext {
  #shared: { cert: unknown; secure: SecureContext; roots: Set<unknown> } | undefined;

  /** The result also trusts the sites of earlier calls, even expelled ones, so the caller must `identify` who answers. */
  including(site: string, trust: Trust): SecureContext {
    const { ca = [], ...own } = trust.tls(site);
    if (this.#shared === undefined || this.#shared.cert !== own.cert) {
      const secure = createSecureContext({ ...own, ca: [] });
      this.#shared = { cert: own.cert, secure, roots: new Set() };
    }
    const { secure, roots } = this.#shared;
    // Each connection keeps its context alive, so a new one for each new member would cost more than it saves.
    for (const root of [ca].flat()) {
      if (!roots.has(root)) (secure.context as NativeContext).addCACert(root);
      roots.add(root);
    }
    return secure;
  }
}
