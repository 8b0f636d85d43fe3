// Warns about our own certificates: not valid yet, ending soon, or expired.

import { condition, type Condition } from './condition.ts';

/** A certificate that the configuration names. */
export interface CertificateValidity {
  /** The key that names its file (`tls.cert`). */
  readonly key: string;
  readonly file: string;
  readonly beginMs: number;
  readonly endMs: number;
}

const dayMs = 86_400_000;
/**
 * Short-lived certificates are renewed when a third of their validity is left. If less than this is
 * left, the renewal has probably failed.
 */
const lastPart = 1 / 5;

/** Returns the conditions of the certificates. */
export function certificateConditions(
  certificates: readonly CertificateValidity[],
  nowMs: number,
): readonly Condition[] {
  return certificates.flatMap(({ key, file, beginMs, endMs }) => {
    if (nowMs < beginMs) {
      const values = { file, left: { remainingUntilMs: beginMs } };
      return [condition('certificate-early', { subject: key, values })];
    }
    const warnMs = Math.min(14 * dayMs, (endMs - beginMs) * lastPart);
    if (nowMs < endMs - warnMs) return [];
    if (nowMs >= endMs) {
      return [condition('certificate-ended', { subject: key, sinceMs: endMs, values: { file } })];
    }
    const values = { file, left: { remainingUntilMs: endMs } };
    return [condition('certificate-ending', { subject: key, sinceMs: endMs - warnMs, values })];
  });
}
