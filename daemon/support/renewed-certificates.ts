// Certificates may be renewed on disk while we run. Drivers and etcd's client get texts, not files; for each new
// connection they ask here for the present content of the files.

import { X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';
import { errorMessage } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import { readPem } from './pem-file.ts';

export interface TlsTexts {
  readonly ca?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  readonly passphrase?: string | undefined;
}

/** Where each text was read. */
const files = new Map<string, string>();

/** Returns the PEM text of a file that may be renewed. Throws an error that explains why there is none. */
export function readRenewable(file: string): string {
  const text = readPem(file);
  files.set(text, file);
  return text;
}

/** Like `readRenewable`, for the file that `key` of the configuration names. Throws `tls.file-unreadable`. */
export function readConfigured(key: string, file: string): string {
  try {
    return readRenewable(file);
  } catch (thrown) {
    const reason = errorMessage(thrown);
    throw new SyncerError('tls.file-unreadable', { key, file, reason }, thrown);
  }
}

/**
 * Returns the present content of the files that these texts came from, or the given texts if it is unusable, perhaps
 * half written.
 */
export function renewed<Given extends TlsTexts>(given: Given): Given {
  const now = (text: string | undefined): string | undefined => {
    const file = text === undefined ? undefined : files.get(text);
    return file === undefined ? text : readPem(file);
  };
  try {
    const taken = { ...given, ca: now(given.ca), cert: now(given.cert), key: now(given.key) };
    // The check takes milliseconds, and each new connection asks.
    const isRenewed = taken.ca !== given.ca || taken.cert !== given.cert || taken.key !== given.key;
    if (isRenewed) createSecureContext(taken);
    return taken;
  } catch {
    return given;
  }
}

/** Returns why our certificate is not valid now; `undefined` if it is, or if there is none. */
export function certificateProblem(given: TlsTexts, nowMs: number): string | undefined {
  const { cert } = renewed(given);
  if (given.cert === undefined || cert === undefined) return undefined;
  const { validFromDate, validToDate, subject } = new X509Certificate(cert);
  const source = files.get(given.cert) ?? subject;
  if (nowMs > validToDate.getTime()) {
    return `our certificate ${source} ended on ${minuteOf(validToDate)}; renew that file, and it is used at once`;
  }
  if (nowMs < validFromDate.getTime()) {
    return `our certificate ${source} begins on ${minuteOf(validFromDate)}; look at the clock of this machine`;
  }
  return undefined;
}

function minuteOf(date: Date): string {
  return `${date.toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}
