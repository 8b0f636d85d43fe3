// Schemas for values other than plain text and numbers. They convert what people write into what
// the daemon uses. For a wrong value, a message key says what was expected.

import { isIP } from 'node:net';
import * as z from 'zod';
import { durationMs } from '../../proto/text/duration.ts';
import type { MessageKey } from '../../proto/text/translate.ts';
import { readPortRange, readServeEntry } from '../model/dial-policy.ts';
import { readNetwork } from '../model/network.ts';
import { parseObjective } from '../model/objective.ts';
import type { AbsencePolicy } from '../model/rules.ts';
import { isWildcard } from '../support/address.ts';

export interface HostPort {
  readonly host: string;
  readonly port: number;
}

/** A domain and project of a registry that has them (servicecenter.md §2). */
export interface Tenant {
  readonly domain: string;
  readonly project: string;
}

/** How to correct a typed text (coerce.ts). */
export type TextForm =
  /** Any characters, unchanged. */
  | { readonly kind: 'name' }
  /** Only ordinary letters and punctuation. */
  | { readonly kind: 'sign' }
  | { readonly kind: 'path' }
  | { readonly kind: 'url' }
  /** `host:port`; `port` is the default. */
  | { readonly kind: 'place'; readonly port?: number; readonly listens?: boolean };

/** For texts that are not names. */
export const textForms = z.registry<TextForm>();

/** A text that `read` accepts, or a problem that says what was expected. */
function readAs<T>(
  expects: MessageKey,
  read: (text: string) => T | undefined,
  form: TextForm = { kind: 'sign' },
) {
  return z
    .string()
    .transform((text, context): T => {
      const value = read(text);
      if (value !== undefined) return value;
      context.addIssue({ code: 'custom', params: { expects }, input: text });
      return z.NEVER;
    })
    .register(textForms, form);
}

/** `host:port` or `[ipv6]:port`; port 0 lets the system choose where we listen. */
export function parseHostPort(text: string): HostPort | undefined {
  const match = /^(?:\[([0-9a-fA-F:.]+(?:%[\w.-]+)?)\]|([^\s:/@[\]]+)):(\d{1,5})$/.exec(text);
  const host = match?.[1] ?? match?.[2];
  const port = Number(match?.[3]);
  return host === undefined || port > 65_535 || !isHost(host) ? undefined : { host, port };
}

/** An address or a name. With only digits and dots, it must be an address; `10.0.0.1-30190` is neither. */
function isHost(host: string): boolean {
  return isIP(host.replace(/%.*$/, '')) !== 0 || /^(?![\d.]+(?:$|-))[\p{L}\p{N}_.-]+$/u.test(host);
}

export const hostName = readAs('config.expects.host-name', (text) =>
  isHost(text) ? text : undefined,
);

/** An address where we listen; `port`: the default. */
export function listenAddress(port?: number) {
  return readAs('config.expects.listen-address', parseHostPort, {
    kind: 'place',
    listens: true,
    ...(port === undefined ? {} : { port }),
  });
}

/** An address where others listen; `port`: the default. */
export function peerAddress(port: number) {
  return readAs(
    'config.expects.peer-address',
    (text) => {
      const parsed = parseHostPort(text);
      // A wildcard address cannot be dialled.
      const isOne = parsed !== undefined && !isWildcard(parsed.host);
      return isOne && parsed.port !== 0 ? parsed : undefined;
    },
    { kind: 'place', port },
  );
}

/** A gossip address to join. The default port may be omitted. */
export const joinAddress = readAs(
  'config.expects.join-address',
  (text) => {
    // The code of an invitation, which is for `syncer join`.
    if (/^(?:\w{5}-){9}/.test(text)) return undefined;
    const address = /:\d+$/.test(text) && !/^[^[]*:.*:/.test(text) ? text : `${text}:30190`;
    const parsed = parseHostPort(address);
    return parsed === undefined || parsed.port === 0 ? undefined : address;
  },
  { kind: 'place' },
);

/** The base address of a registry or of etcd, without an account, which would appear in logs. */
export const baseUrl = readAs(
  'config.expects.base-url',
  (text) => (plainUrl(text) === undefined ? undefined : text.replace(/\/+$/, '')),
  { kind: 'url' },
);

/** The issuer of an OpenID Connect provider. A final slash is part of it. */
export const issuerUrl = readAs('config.expects.plain-url', (text) =>
  plainUrl(text) === undefined ? undefined : text,
);

/** The address of the page, which ends with `/`. */
export const pageUrl = readAs('config.expects.plain-url', (text) =>
  plainUrl(text)?.href.replace(/\/*$/, '/'),
);

function plainUrl(text: string): URL | undefined {
  if (!URL.canParse(text)) return undefined;
  const url = new URL(text);
  const isPlain = [url.username, url.password, url.search, url.hash].every((part) => part === '');
  const isHttp = url.protocol === 'http:' || url.protocol === 'https:';
  // Nobody listens on port 0.
  if (url.port === '0') return undefined;
  // A browser would accept `10.0.0` and `30100` as addresses.
  const host = /^\w+:\/\/([^/:?#]*)/.exec(text)?.[1] ?? '';
  return isPlain && isHttp && (host.startsWith('[') || isHost(host)) ? url : undefined;
}

/** The address of a webhook, which often contains a token. */
export const webhookUrl = readAs('config.expects.webhook-url', (text) => {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  return url?.protocol === 'http:' || url?.protocol === 'https:' ? url.href : undefined;
});

/** Headers that the HTTP client sets itself. */
const ownHeaders = /^(content-length|transfer-encoding|connection|keep-alive|upgrade|expect)$/i;

/** Additional headers of a request, by name. */
export const httpHeaders = z.record(z.string(), z.string()).superRefine((headers, context) => {
  const isValid = ([name, value]: [string, string]): boolean =>
    /^[\w.-]+$/.test(name) && !ownHeaders.test(name) && /^[ -~]+$/.test(value);
  // The name stays out of the message: by mistake, it may be the whole header with its secret.
  if (Object.entries(headers).every(isValid)) return;
  context.addIssue({ code: 'custom', params: { expects: 'config.expects.http-headers' } });
});

/** The part of an e-mail address after the @. */
export const domainName = readAs('config.expects.domain', (text) =>
  /^@?([a-z\d-]+(?:\.[a-z\d-]+)*)$/i.exec(text)?.[1]?.toLowerCase(),
);

export const tenant = readAs('config.expects.tenant', (text): Tenant | undefined => {
  const match = /^([^/\s]+)\/([^/\s]+)$/.exec(text);
  return match?.[1] === undefined || match[2] === undefined
    ? undefined
    : { domain: match[1], project: match[2] };
});

/** A name that fits into the tags of a member, which have 512 bytes in all (serf.md §9). */
export const poolName = readAs(
  'config.expects.pool-name',
  (text) =>
    text.trim() === text && text !== '' && Buffer.byteLength(text) <= 128 && !hasControl(text)
      ? text
      : undefined,
  { kind: 'name' },
);

/** A date, or a date and time as in `2026-03-02T10:00:00Z`. The result is in milliseconds since 1970. */
export const instant = readAs('config.expects.instant', (text) => {
  const ms = /^\d{4}-\d\d-\d\d(?:T|$)/.test(text) ? Date.parse(text) : NaN;
  return Number.isNaN(ms) ? undefined : ms;
});

/** An objective for the link from another site. */
export const objective = readAs('config.expects.objective', parseObjective);

/** The share of a registry's time that reading may take. The error shows the percent sign, because `5` is a likely mistake. */
export const readShare = z.number().superRefine((share, context) => {
  if (share >= 0.001 && share <= 1) return;
  context.addIssue({ code: 'custom', params: { expects: 'config.expects.read-share' } });
});

/** A file or a directory, in which variables have already been replaced. */
export const filePath = z
  .string()
  .min(1)
  .superRefine((text, context) => {
    if (!/^(~|\$\w|\$\{\w|%\w+%)/.test(text)) return;
    context.addIssue({ code: 'custom', params: { expects: 'config.expects.path' }, input: text });
  })
  .register(textForms, { kind: 'path' });

/** A base64 key of 16, 24 or 32 bytes (AES-128, -192, -256). */
export const gossipKey = readAs('config.expects.gossip-key', (text) =>
  /^[A-Za-z0-9+/]+={0,2}$/.test(text) &&
  [16, 24, 32].includes(Buffer.from(text, 'base64').length) &&
  Buffer.from(text, 'base64').toString('base64') === text
    ? text
    : undefined,
);

/** Which endpoints may be tried: `near`, `off`, or a network. */
export const triedNetwork = readAs('config.expects.tried-network', (text) => {
  const word = text.trim().toLowerCase();
  return word === 'near' || word === 'off' || readNetwork(word) !== undefined ? word : undefined;
});

export const network = readAs('config.expects.network', (text) => readNetwork(text) && text);

export const portRange = readAs('config.expects.port-range', readPortRange);

/** A network with the ports that other sites may call there. */
export const serveEntry = readAs(
  'config.expects.serve-entry',
  (text) => readServeEntry(text) && text,
);

/** An address or a name that others can dial, without a port. */
export const advertisedHost = readAs('config.expects.advertised-host', (text) => {
  const host = text.replace(/^\[(.*)\]$/, '$1');
  return isHost(host) && !isWildcard(host) && !host.includes('%') ? host : undefined;
});

const longestAbsenceMs = 365 * 86_400_000;

export const absenceKinds: readonly AbsencePolicy['kind'][] = [
  'keep',
  'drop',
  'grace',
  'quarantine',
];

/** `keep`, `drop`, `grace 10m`, `quarantine 1h`, `quarantine` (without end). */
export const absencePolicy = readAs('config.expects.absence', (text): AbsencePolicy | undefined => {
  const [, kind, duration] = /^([a-z]+)(?:\s+(.+))?$/.exec(text.trim().toLowerCase()) ?? [];
  const ms = duration === undefined ? undefined : durationMs(duration);
  if (duration !== undefined && (ms === undefined || ms > longestAbsenceMs)) return undefined;
  const seconds = ms === undefined ? undefined : Math.round(ms / 1_000);
  switch (kind) {
    case 'keep':
    case 'drop':
      return duration === undefined ? { kind } : undefined;
    case 'grace':
      return seconds === undefined ? undefined : { kind, seconds };
    case 'quarantine':
      return { kind, seconds: seconds ?? 0 };
    default:
      return undefined;
  }
});

/** Whether a text contains control characters. */
function hasControl(text: string): boolean {
  return /\p{Cc}/u.test(text);
}
