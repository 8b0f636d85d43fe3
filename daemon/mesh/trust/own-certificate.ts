// The certificate that a member shows in its connections.

import type { SecureContextOptions } from 'node:tls';
import type { Clock } from '../../support/clock.ts';
import type { IssuedCertificate, SiteKey } from './site-key.ts';

/** A certificate is renewed at this age, or if it is from the future, because the clock was corrected since. */
const renewAfterMs = 86_400_000;

export class OwnCertificate {
  readonly #key: SiteKey;
  readonly #clock: Clock;
  #issued: IssuedCertificate;

  constructor(key: SiteKey, clock: Clock) {
    this.#key = key;
    this.#clock = clock;
    this.#issued = key.issue(clock.nowMs());
  }

  get current(): IssuedCertificate {
    const nowMs = this.#clock.nowMs();
    if (Math.abs(nowMs - this.#issued.madeMs) > renewAfterMs) this.#issued = this.#key.issue(nowMs);
    return this.#issued;
  }

  /**
   * TLS settings that trust nobody. A server names the roots that it trusts in each handshake, which takes 100 KB at each
   * caller among 200 sites. OpenSSL's option against that sends an empty list, which BoringSSL rightly refuses.
   */
  get tls(): SecureContextOptions {
    const { chain, key } = this.current;
    return { minVersion: 'TLSv1.3', cert: chain, key, ca: [] };
  }
}
