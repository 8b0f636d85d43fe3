// Which services of a peer this site requests through the pool, and what the peer has answered.

import { isDeepStrictEqual } from 'node:util';
import {
  instanceDigest,
  maxAnswered,
  maxRequested,
  type CallAnswer,
  type CallConsent,
  type RequestedCalls,
} from '../../model/call-consent.ts';
import { serviceDigest } from '../../model/import-report.ts';
import type { PeerHeartbeat } from '../../model/records.ts';
import type { CompiledRules } from '../rules/rules.ts';
import type { PeerRecords } from './peer-records.ts';

type AnswerSets = Readonly<
  Record<'services' | 'notListed' | 'forbidden' | 'served' | 'refused', ReadonlySet<number>>
>;

export class PeerCalls {
  /** `RequestedCalls.kept`, which `PortKeeper` sets. */
  kept: readonly number[] = [];
  readonly #cluster: string;
  readonly #records: PeerRecords;
  #heard: CallConsent | CallAnswer = 'unknown';
  #sets: AnswerSets | undefined;
  #request: { readonly rules: CompiledRules; readonly services: number[] } | undefined;

  constructor(site: string, records: PeerRecords) {
    this.#cluster = site;
    this.#records = records;
  }

  /** Returns whether the answer has changed. */
  hear({ health, noCalls }: Pick<PeerHeartbeat, 'health' | 'noCalls'>): boolean {
    // An exporter that is starting says nothing, which withdraws nothing.
    const unsaid = health.state === 'healthy' ? 'not-allowed' : this.#heard;
    const heard = noCalls ?? health.calls ?? unsaid;
    if (health.calls?.isRepeated === true || isDeepStrictEqual(heard, this.#heard)) return false;
    this.#heard = heard;
    this.#sets = undefined;
    return true;
  }

  consentTo(serviceId: string, instanceId: string): CallConsent {
    const heard = this.#heard;
    if (typeof heard === 'string') return heard;
    if (heard.isUnconfirmed) return 'unconfirmed';
    const { services, notListed, forbidden } = this.#setsOf(heard);
    if (!services.has(serviceDigest(serviceId))) return 'not-allowed';
    const digest = instanceDigest(serviceId, instanceId);
    if (forbidden.has(digest)) return 'forbidden';
    return notListed.has(digest) ? 'not-listed' : 'allowed';
  }

  /** Whether the peer serves an instance that it does not export; `undefined` until it has answered. */
  servesKept(serviceId: string, instanceId: string): boolean | undefined {
    const heard = this.#heard;
    if (typeof heard === 'string' || heard.kept === undefined) return false;
    const { served, refused } = this.#setsOf(heard);
    const digest = instanceDigest(serviceId, instanceId);
    return served.has(digest) || (refused.has(digest) ? false : undefined);
  }

  /** Whether the peer has said that calls of an instance fail, whatever its record here says. */
  refuses(serviceId: string, instanceId: string): boolean {
    const heard = this.#heard;
    if (typeof heard === 'string' || (heard.kept?.refused.length ?? 0) === 0) return false;
    return this.servesKept(serviceId, instanceId) === false;
  }

  recordsChanged(): void {
    this.#request = undefined;
  }

  /** Returns the part of the import report. */
  request(rules: CompiledRules): { readonly calls: RequestedCalls } | undefined {
    if (!rules.hasVia) return undefined;
    if (this.#request?.rules !== rules) {
      const wanted = [...this.#records.services()].filter(({ record }) => {
        const verdict = record && rules.importVerdict(record.service, this.#cluster);
        return verdict?.included === true && verdict.via !== undefined;
      });
      const services = wanted
        .slice(0, maxRequested)
        .map(({ serviceId }) => serviceDigest(serviceId));
      this.#request = { rules, services };
    }
    const { services } = this.#request;
    const kept = this.kept.slice(0, maxAnswered);
    return services.length + kept.length === 0 ? undefined : { calls: { services, kept } };
  }

  #setsOf({ services, notListed, forbidden, kept }: CallAnswer): AnswerSets {
    return (this.#sets ??= {
      services: new Set(services),
      notListed: new Set(notListed),
      forbidden: new Set(forbidden),
      served: new Set(kept?.served),
      refused: new Set(kept?.refused),
    });
  }
}
