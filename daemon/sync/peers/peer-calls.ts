// Which services of a peer this site requests through the pool, and what the peer has answered.

import { isDeepStrictEqual } from 'node:util';
import {
  instanceDigest,
  maxRequested,
  type CallAnswer,
  type CallConsent,
} from '../../model/call-consent.ts';
import { serviceDigest } from '../../model/import-report.ts';
import type { PeerHeartbeat } from '../../model/records.ts';
import type { CompiledRules } from '../rules/rules.ts';
import type { PeerRecords } from './peer-records.ts';

type AnswerSets = Readonly<Record<'services' | 'notListed' | 'forbidden', ReadonlySet<number>>>;

export class PeerCalls {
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
    const { services, notListed, forbidden } = (this.#sets ??= {
      services: new Set(heard.services),
      notListed: new Set(heard.notListed),
      forbidden: new Set(heard.forbidden),
    });
    if (!services.has(serviceDigest(serviceId))) return 'not-allowed';
    const digest = instanceDigest(serviceId, instanceId);
    if (forbidden.has(digest)) return 'forbidden';
    return notListed.has(digest) ? 'not-listed' : 'allowed';
  }

  recordsChanged(): void {
    this.#request = undefined;
  }

  /** Returns the part of the import report. */
  request(rules: CompiledRules): { readonly calls: { readonly services: number[] } } | undefined {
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
    return services.length === 0 ? undefined : { calls: { services } };
  }
}
