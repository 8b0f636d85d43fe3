// Reads certificates and keys as people save them: PEM in any text encoding, or the binary form (DER) that
// Windows exports.

import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { decodeText } from '../../proto/text/decode-text.ts';

/** PEM in one line, as web forms and variables leave it. */
const oneLine = /(-----BEGIN [A-Z ]+-----) *([A-Za-z0-9+/= ]+)(-----END [A-Z ]+-----)/g;

/** Returns the PEM text of a file. Throws an error that explains why there is none. */
export function readPem(file: string): string {
  const bytes = readFileSync(file);
  // A sequence of ASN.1.
  if (bytes[0] === 0x30 && !bytes.includes('-----BEGIN')) return pemOf(bytes);
  const text = decodeText(bytes, file).replaceAll(/^[^\S\n]+/gm, '');
  // In JSON and in variables, line ends may be escaped.
  const lines = text.trimEnd().includes('\n') ? text : text.replaceAll('\\n', '\n');
  return ownFirst(
    lines.replaceAll(oneLine, (_, begin: string, body: string, end: string) => {
      return [begin, ...(body.replaceAll(' ', '').match(/.{1,64}/g) ?? []), end, ''].join('\n');
    }),
  );
}

/** Returns the certificates of a file, our own first. Throws if the file is missing or contains none. */
export function certificatesIn(file: string): readonly X509Certificate[] {
  return (readPem(file).match(certificate) ?? []).map((pem) => new X509Certificate(pem));
}

/** A chain has few certificates, a file of CAs may have hundreds. */
const longestChain = 10;
const certificate = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----\n?/g;

/** Puts our own certificate first, as some CAs deliver the chain in reverse order. */
function ownFirst(text: string): string {
  const blocks = text.match(certificate) ?? [];
  if (blocks.length < 2 || blocks.length > longestChain) return text;
  try {
    const given = blocks.map((pem) => new X509Certificate(pem));
    const chain = inOrder(given);
    return chain[0] === given[0]
      ? text
      : chain.map(String).join('') + text.replaceAll(certificate, '');
  } catch {
    // The part that uses it reports what is wrong.
    return text;
  }
}

/** Returns the certificates, each followed by its issuer if that is included. */
function inOrder(given: readonly X509Certificate[]): readonly X509Certificate[] {
  const left = new Set(given);
  const chain: X509Certificate[] = [];
  const issuedNone = (one: X509Certificate): boolean =>
    ![...left].some((other) => other !== one && other.checkIssued(one));
  while (left.size > 0) {
    const last = chain.at(-1);
    const next =
      [...left].find((one) => last?.checkIssued(one)) ?? [...left].find(issuedNone) ?? [...left][0];
    if (next === undefined) break;
    chain.push(next);
    left.delete(next);
  }
  return chain;
}

function pemOf(der: Buffer): string {
  const forms = [
    () => new X509Certificate(der).toString(),
    ...(['pkcs8', 'pkcs1', 'sec1'] as const).map(
      (type) => () =>
        createPrivateKey({ key: der, format: 'der', type })
          .export({ format: 'pem', type: 'pkcs8' })
          .toString(),
    ),
  ];
  for (const form of forms) {
    try {
      return form();
    } catch {
      // Another form.
    }
  }
  throw new Error(
    'it is binary, perhaps a .pfx or .p7b; write it as PEM, as with "openssl pkcs12 -nodes -in FILE"',
  );
}
