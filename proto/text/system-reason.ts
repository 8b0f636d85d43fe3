// Puts errors of the system, of Node and of OpenSSL into the reader's language. They travel in their own words, which
// logs and programs keep. The translator does this with everything that it fills into a text.

import { hasStreamReason, plainStreamReason } from './stream-reason.ts';
import { withoutOpenSslFrame } from './openssl-reason.ts';
import { isLanHost } from '../system/private-address.ts';
import type { MessageKey, MessageParameters, Translate } from './message-types.ts';

/** Errors of files, with texts in `config.unusable`. */
export const fileErrors = 'ENOENT EISDIR ENOTDIR EACCES EPERM ELOOP ENOSPC EROFS'.split(' ');

/** All others, by the names of their texts in `system`. */
const others = {
  refused: /ECONNREFUSED/,
  silent:
    /ETIMEDOUT|(?:Connect|Headers|Body) Timeout Error|Deadline exceeded|The operation was aborted due to timeout/,
  stalled: /the connection was accepted and then stalled at/,
  late: /no answer (?:within|for)/,
  'no-route': /(?:EHOST|ENET)(?:UNREACH|DOWN)/,
  'no-host': /ENOTFOUND/,
  'no-name-server': /EAI_AGAIN/,
  cut: /ECONNRESET|ECONNABORTED|EPIPE|socket hang up|other side closed|the stream ended in the middle of a message|Client network socket disconnected.*established/,
  'in-use': /EADDRINUSE(?:: address already in use)?/,
  'not-ours': /EADDRNOTAVAIL(?:: address not available)?/,
  'self-signed': /self[- ]signed certificate/,
  untrusted:
    /self[- ]signed certificate in certificate chain|unable to (?:verify the first|get (?:local )?issuer) certificate/,
  expired: /certificate has expired/,
  early: /certificate is not yet valid/,
  'other-name': /Hostname\/IP does not match certificate's altnames: .*/,
  'server-name': /the certificate is for another name: set registry\.tls\.serverName to one of/,
  'asked-name': /it does not match(?= ')/,
  'own-expired': /alert certificate expired/,
  'own-missing': /alert certificate required/,
  'own-refused':
    /alert (?:bad certificate|unknown ca|certificate unknown|unsupported certificate|certificate revoked)/,
  'no-tls': /wrong version number|packet length too long/,
  'no-common-tls': /alert (?:handshake failure|protocol version)|unsupported protocol/,
  clocks: /compare the clocks of both sites/,
  'before-2020': /set the clocks to the real date, .* from 2020/,
  'other-program': /what answers there does not speak syncer\.replication\.v1/,
  unreadable: /unreadable answer/,
};

/** An error is a whole part of a text. Within a sentence, as in the answer of a server, it stays. */
const before = String.raw`(?<=^|[:;,] |\()(?:(?:Error:|connect|read|write|listen|bind|getaddrinfo|EPROTO|spawn \S+|\S+(?= alert )) )*`;
const location = String.raw`(?: \(attempted address(?:es)?: ([^\s,]+)[^)]*\)| ('[^']*'|[\d.]+ m?s|[^\s,;()']*[^\s,;()'.:]))?(?: - Local \([^)]*\))?`;
const after = String.raw`(?=$|[;,)]|[.:](?:\s|$))`;
const error = (source: string): RegExp =>
  new RegExp(`${before}(?:${source})${location}${after}`, 'g');

const sources: readonly (readonly [MessageKey, string])[] = [
  ...fileErrors.map((code) => [`config.unusable.${code}`, `${code}(?:: [a-z -]+)?(?:, \\w+)?`]),
  ['config.unusable.ENOSPC', 'database or disk is full(?: \\(SQLITE_FULL\\))?'],
  ...Object.entries(others).map(([name, { source }]) => [`system.${name}`, source]),
] as [MessageKey, string][];
const known = sources.map(([key, source]) => [key, error(source)] as const);
const any = new RegExp(sources.map(([, source]) => source).join('|'));
/** Errors of the system are shorter. Searching a long text of somebody else could take seconds. */
const longest = 1_000;
const hasError = (text: string): boolean =>
  text.length <= longest && (any.test(text) || hasStreamReason(text));

/** Works in Node and in a browser. */
const isMac = (): boolean => navigator.platform.startsWith('Mac');

/** Since macOS 15, a program that may not use the local network gets EHOSTUNREACH (Apple's TN3179). */
function mayLackLocalNetworkAccess(error: string, address: string): boolean {
  const host = address.replace(/:\d+$/, '').replace(/^\[|\]$/g, '');
  return error.includes('EHOSTUNREACH') && (address === '' || isLanHost(host)) && isMac();
}

/** Returns the text with such errors in the translator's language. What `remainder` contains is not repeated. */
export function plainReason(text: string, translate: Translate, remainder = ''): string {
  // What a registry has answered stays in its words.
  if (!hasError(text) || /\bHTTP \d{3}\b/.test(text)) return text;
  const translated = (key: MessageKey, named: string): string => {
    const isSaid = named === '' || remainder.includes(named);
    const reason = translate(key, { place: isSaid ? 'none' : named });
    if (isSaid || key.startsWith('system.')) return reason;
    return translate('system.file', { file: named, reason });
  };
  return known.reduce(
    (reason, [key, pattern]) =>
      reason.replace(
        pattern,
        (found, attempted: string | undefined, address: string | undefined) => {
          const named = (attempted ?? address ?? '').replaceAll("'", '');
          return translated(
            mayLackLocalNetworkAccess(found, named) ? 'system.local-network' : key,
            named,
          );
        },
      ),
    plainStreamReason(withoutOpenSslFrame(text), translate),
  );
}

/** Returns the parameters of a text with their errors in the translator's language. */
export function plainParameters(
  parameters: MessageParameters,
  translate: Translate,
): MessageParameters {
  const entries = Object.entries(parameters);
  const rest = entries.filter(([, value]) => typeof value !== 'string' || !hasError(value));
  if (rest.length === entries.length) return parameters;
  const remainder = rest.join(' ');
  return Object.fromEntries(
    entries.map(([name, value]) => [
      name,
      typeof value === 'string' ? plainReason(value, translate, remainder) : value,
    ]),
  );
}
