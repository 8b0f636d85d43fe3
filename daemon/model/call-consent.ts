// How two sites agree on calls through the pool: the importer requests services, and the exporter says which it allows.

import { hash52 } from '../support/hash.ts';
import type { DialRefusal } from './dial-policy.ts';
import type { ServiceKey } from './service.ts';

export interface RequestedCalls {
  /** `serviceDigest`. */
  readonly services: number[];
  /** `instanceDigest` of the instances whose copies it keeps without a current record, as during a hold or a pause. */
  readonly kept: number[];
}

/** What one site may call. It names exceptions, so that a new instance needs no new answer. */
export interface CallAnswer {
  /** `serviceDigest`. */
  readonly services: number[];
  /** `instanceDigest`. */
  readonly notListed: number[];
  readonly forbidden: number[];
  /** Answers `RequestedCalls.kept`. */
  readonly kept?: { readonly served: number[]; readonly refused: number[] } | undefined;
  /** The lists are empty, and the last answer still holds. */
  readonly isRepeated: boolean;
  /** The exporter allows nothing until a person has confirmed its restored state. */
  readonly isUnconfirmed: boolean;
}

export const repeatedAnswer: CallAnswer = {
  services: [],
  notListed: [],
  forbidden: [],
  isRepeated: true,
  isUnconfirmed: false,
};

/** The most services in a request, and the most instances in it or entries in an answer. */
export const maxRequested = 2_000;
export const maxAnswered = 20_000;

export function instanceDigest(serviceId: string, instanceId: string): number {
  return hash52(`i/${serviceId}/${instanceId}`);
}

/**
 * What the exporter says about calls of one instance.
 * - `unknown`: it has not said anything to this process yet.
 * - `unsupported`: its version has no calls.
 * - `mirrored`: its export arrives through a mirror (`peers.through`), which passes on no consent.
 * - `unconfirmed`: see `CallAnswer.isUnconfirmed`.
 * - The others are as in `CallFailureCode`.
 */
export type CallConsent =
  | 'allowed'
  | 'unknown'
  | 'unsupported'
  | 'mirrored'
  | 'unconfirmed'
  | 'not-allowed'
  | DialRefusal;

/** A service that is exported to a site, and that this site requests or may call. */
export interface CalledService {
  /** As it is registered here, which is what export rules match. */
  readonly service: ServiceKey & { readonly serviceId: string };
  /** The position of the export rule that decides on it; `undefined` if none matches. */
  readonly rule: number | undefined;
  readonly isRequested: boolean;
  /** By its rule. Its addresses may still be refused. */
  readonly isAllowed: boolean;
  /** `host:port` as registered. */
  readonly addresses: readonly {
    readonly address: string;
    readonly refusal: DialRefusal | 'unresolved' | undefined;
  }[];
}

export interface CallRequest {
  readonly site: string;
  readonly services: readonly CalledService[];
  /** Those of their addresses that no setting can allow. */
  readonly forbidden: readonly string[];
}
