// Answers the pulls of Go syncers. A caller does not say its name, so its address has to tell which export it gets.

import { status } from '@grpc/grpc-js';
import { checksumOf } from '../../model/digest.ts';
import { maxAnswerBytes, type GoRefusal } from '../../model/go-site.ts';
import type { ExportRecord, ExportSource } from '../../model/records.ts';
import { readAddress } from '../../support/address.ts';
import type { Clock } from '../../support/clock.ts';
import { isOwnAddress } from '../../support/host-addresses.ts';
import { CompleteExport } from './complete-export.ts';
import { dialectOfAgent, type Format } from './dialect.ts';
import { buildAnswer, type Answer, type Origin } from './encode.ts';
import type { GoImporter } from './importer.ts';
import type { Caller, Reply } from './rpc.ts';

export type KnownSite = Pick<GoImporter, 'site' | 'format' | 'isVersion2'>;

/** The last pull that may have come from a site. */
export interface LastPull {
  /** Monotonic. */
  readonly atMs: number;
  readonly host: string;
  readonly refusal: GoRefusal | undefined;
  /** Of the last answer that was made, in bytes. */
  readonly size: number | undefined;
}

export interface ResponderOptions extends Origin {
  readonly source: ExportSource;
  sites(): readonly KnownSite[];
  /** Resolves with whether this syncer may speak for its site, and has its newest export. */
  isCurrent(): Promise<boolean>;
  readonly clock: Clock;
}

const refusals = {
  incomplete: { code: status.UNAVAILABLE, details: 'the export is not complete now' },
  ambiguous: {
    code: status.FAILED_PRECONDITION,
    details: 'the export rules differ between the sites that this address may belong to',
  },
  'too-large': {
    code: status.RESOURCE_EXHAUSTED,
    details: `the export is larger than the ${maxAnswerBytes} bytes that a Go syncer accepts`,
  },
} as const;

/** The name of a caller that is at no address of a Go site. No rule names it, so it gets what everybody gets. */
const anybody = '';

export class Responder {
  readonly #options: ResponderOptions;
  readonly #exports = new Map<string, CompleteExport>();
  readonly #pulls = new Map<string, LastPull>();
  /** By format: the last answer, and the checksum of its records. */
  readonly #answers = new Map<string, Answer & { readonly checksum: number }>();

  constructor(options: ResponderOptions) {
    this.#options = options;
  }

  lastPull(site: string): LastPull | undefined {
    return this.#pulls.get(site);
  }

  /** Forgets a site that no longer has a Go syncer. */
  forget(site: string): void {
    this.#exports.delete(site);
    this.#pulls.delete(site);
    this.#answers.clear();
  }

  async reply(caller: Caller): Promise<Reply> {
    // It would crash on a service with paths, the next time that it reads its registry.
    if (caller.isVersion2) return { code: status.UNIMPLEMENTED, details: 'version 2.0' };
    const isCurrent = await this.#options.isCurrent();
    const dialect = dialectOfAgent(caller.userAgent);
    const possible = this.#options
      .sites()
      .filter(({ site, isVersion2 }) => site.presence !== 'left' && isVersion2 !== true);
    if (possible.length === 0) return { code: status.UNAVAILABLE, details: 'unknown caller' };
    const there = possible.filter(({ site }) => site.addresses.some((at) => isAt(caller.host, at)));
    const sites = there.length > 0 ? there : possible;
    const names = sites.map(({ site }) => site.cluster);

    const note = (refusal: LastPull['refusal'], size?: number): void => {
      const atMs = this.#options.clock.monotonicMs();
      for (const name of names) {
        const known = size ?? this.#pulls.get(name)?.size;
        this.#pulls.set(name, { atMs, host: caller.host, refusal, size: known });
      }
    };
    const refuse = (refusal: GoRefusal, size?: number): Reply => {
      note(refusal, size);
      return refusals[refusal];
    };
    const offers = [...names, ...(there.length > 0 ? [] : [anybody])].map((name) =>
      this.#exportFor(name),
    );
    const [records] = isCurrent ? offers.map((offer) => offer.records()) : [];
    if (records === undefined) return refuse('incomplete');
    // The common part would make a site remove what it should have, and the whole would show it too much.
    const [checksum = 0, ...others] = offers.map(({ source }) => checksumOf(source.digests()));
    if (others.some((other) => other !== checksum)) return refuse('ambiguous');
    const { bytes, size } = this.#answer(records, checksum, formatFor(sites, dialect));
    if (bytes === undefined) return refuse('too-large', size);
    note(undefined, size);
    return bytes;
  }

  #exportFor(site: string): CompleteExport {
    const { source } = this.#options;
    const offer =
      this.#exports.get(site) ?? new CompleteExport(source.offerFor?.(site, false) ?? source);
    this.#exports.set(site, offer);
    return offer;
  }

  #answer(records: readonly ExportRecord[], checksum: number, format: Format): Answer {
    const key = `${format.dialect} ${format.plugin}`;
    let answer = this.#answers.get(key);
    if (answer?.checksum !== checksum) {
      answer = { ...buildAnswer(records, format, this.#options), checksum };
      this.#answers.set(key, answer);
    }
    return answer;
  }
}

/** Both plugins understand the form for `servicecenter`, but a Eureka then gets only the addresses. */
function formatFor(sites: readonly KnownSite[], dialect: Format['dialect'] | undefined): Format {
  const all = (test: (format: Format | undefined) => boolean): boolean =>
    sites.every(({ format }) => test(format));
  return {
    dialect: dialect ?? (all((format) => format?.dialect === '1.3') ? '1.3' : '1.4'),
    plugin: all((format) => format?.plugin === 'eureka') ? 'eureka' : 'servicecenter',
  };
}

/** A caller on this machine may come from any of its addresses. */
function isAt(caller: string, address: string): boolean {
  const { host } = readAddress(address);
  return host === caller || (isOwnAddress(caller) && isOwnAddress(host));
}
