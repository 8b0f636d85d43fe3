// The certificates that we show to others: when they expire, and what is wrong with usable ones.

import { X509Certificate } from 'node:crypto';
import type { Message } from '../config/problems.ts';
import type { Config } from '../config/schema.ts';
import type { CertificateValidity } from '../monitor/health/certificate-conditions.ts';
import type { Clock } from '../support/clock.ts';
import { certificatesIn, readPem } from '../support/pem-file.ts';

/** Their keys in the configuration, and their files. */
function certificateFiles({
  tls,
  registry,
  cluster,
  ui,
}: Config): readonly (readonly [string, string])[] {
  const files = {
    'tls.cert': tls.cert,
    'ui.tls.cert': ui.tls.cert,
    'registry.tls.cert': registry.tls.cert,
    'cluster.etcdTls.cert': cluster.etcdTls.cert,
  };
  return Object.entries(files).flatMap(([key, file]) => (file === undefined ? [] : [[key, file]]));
}

/** How often the files are read again: a renewed certificate replaces the old file. */
const readEveryMs = 60_000;

/** Returns a function that gives the certificates of the configuration as of the last minute. */
export function certificateValidities(
  config: Config,
  clock: Clock,
): () => readonly CertificateValidity[] {
  let validities: readonly CertificateValidity[] = [];
  let readMs = Number.NEGATIVE_INFINITY;
  return () => {
    const nowMs = clock.monotonicMs();
    if (nowMs - readMs < readEveryMs) return validities;
    readMs = nowMs;
    validities = certificateFiles(config).flatMap(([key, file]) => validityOf(key, file));
    return validities;
  };
}

function validityOf(key: string, file: string): readonly CertificateValidity[] {
  try {
    const { validFrom, validTo } = new X509Certificate(readPem(file));
    return [{ key, file, beginMs: Date.parse(validFrom), endMs: Date.parse(validTo) }];
  } catch {
    // The part that needs the file reports what is wrong with it.
    return [];
  }
}

/** Returns the notices about these certificates. The files have been read before. */
export function certificateNotices(config: Config, nowMs: number): readonly Message[] {
  const { ca, cert } = config.tls;
  return [
    ...certificateFiles(config).flatMap(([key, file]) => datesOf(key, file, nowMs)),
    ...(cert === undefined || ca === undefined ? [] : chainNotices(cert, ca)),
  ];
}

function datesOf(key: string, file: string, nowMs: number): readonly Message[] {
  const [own] = certificatesIn(file);
  if (own === undefined) return [];
  const day = (date: Date): string => date.toISOString().slice(0, 10);
  const { validFromDate: from, validToDate: to } = own;
  if (nowMs > to.getTime()) {
    return [{ key: 'notices.config.certificate-ended', parameters: { key, file, day: day(to) } }];
  }
  if (nowMs < from.getTime()) {
    return [{ key: 'notices.config.certificate-early', parameters: { key, file, day: day(from) } }];
  }
  return [];
}

/** The sites of a pool usually share an authority. Without its signature, all of them refuse us. */
function chainNotices(file: string, ca: string): readonly Message[] {
  const authorities = certificatesIn(ca);
  const chain = certificatesIn(file);
  const issuedBy = (one: X509Certificate, other: X509Certificate): boolean =>
    one.checkIssued(other) && one.verify(other.publicKey);
  const seen = new Set<X509Certificate>();
  let at = chain[0];
  while (at !== undefined && !seen.has(at)) {
    const one = at;
    seen.add(one);
    const isKnown = authorities.some(
      (other) => other.fingerprint256 === one.fingerprint256 || issuedBy(one, other),
    );
    if (isKnown) return [];
    at = chain.find((other) => issuedBy(one, other));
  }
  return [
    { key: 'notices.config.certificate-stranger', parameters: { key: 'tls.cert', file, ca } },
  ];
}
