// The receivers of the configuration, each with its own format, secret and headers.

import { hash } from 'node:crypto';
import { unescape } from 'node:querystring';
import type { Locale } from '../../../proto/text/translate.ts';
import { formatOf } from './formats.ts';
import { type WebhookFormat } from '../../model/webhook-format.ts';

interface ReceiverSettings {
  readonly url: string;
  readonly form?: WebhookFormat | 'auto';
  readonly secret?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** `notify` of the configuration. `form` and `secret` are the defaults of all receivers. */
export interface NotifySettings {
  readonly urls: readonly string[];
  readonly receivers?: readonly ReceiverSettings[];
  readonly form: WebhookFormat | 'auto';
  readonly secret?: string;
  readonly language: Locale;
  readonly afterSeconds: number;
}

export interface Receiver {
  /** The same after a restart, at other replicas, and with another login or secret. */
  readonly id: string;
  readonly host: string;
  /** The host, with a number if several receivers share it. The rest of the address is secret. */
  readonly name: string;
  /** Its path in the configuration, such as `notify.urls[0]`. */
  readonly key: string;
  /** Without the login, which is among the headers. */
  readonly url: string;
  readonly form: WebhookFormat;
  readonly secret: string | undefined;
  readonly headers: Readonly<Record<string, string>>;
  /** Texts that must never be shown, the longest first. */
  readonly secrets: readonly string[];
}

/** Shorter parts of an address are ordinary words, such as `hook`. */
const shortestToken = 8;

export function receiversOf(settings: NotifySettings): readonly Receiver[] {
  const { urls, receivers = [] } = settings;
  const all = [
    ...urls.map((url, index) => parseReceiver({ url }, `notify.urls[${index}]`, settings)),
    ...receivers.map((own, index) => parseReceiver(own, `notify.receivers[${index}]`, settings)),
  ];
  return all.map((receiver) => {
    const { host, url } = receiver;
    const atHost = all.filter((other) => other.host === host);
    const repetition = atHost.filter((other) => other.url === url).indexOf(receiver);
    return {
      ...receiver,
      id: hash('sha256', `${repetition} ${url}`).slice(0, 8),
      name: atHost.length === 1 ? host : `${host} #${atHost.indexOf(receiver) + 1}`,
    };
  });
}

function parseReceiver(
  own: ReceiverSettings,
  key: string,
  defaults: NotifySettings,
): Omit<Receiver, 'id' | 'name'> {
  const { form = defaults.form, secret = defaults.secret } = own;
  const url = new URL(own.url);
  const { username, password } = url;
  const login = Buffer.from(unescape(`${username}:${password}`)).toString('base64');
  const headers = Object.fromEntries<string>([
    ...(username + password === '' ? [] : [['authorization', `Basic ${login}`] as const]),
    ...Object.entries(own.headers ?? {}).map(([name, text]) => [name.toLowerCase(), text] as const),
  ]);
  url.username = '';
  url.password = '';
  const parts = [
    ...[url.pathname + url.search, url.pathname],
    ...url.pathname.split('/'),
    ...url.searchParams.values(),
    ...Object.values(headers).flatMap((value) => [value, value.replace(/^\S+ /, '')]),
  ];
  // Without a password, the user name is the token.
  const secrets = [secret ?? '', password || username, ...parts.filter(mayBeToken)]
    .flatMap((text) => [text, unescape(text)])
    .filter((text) => text !== '')
    .sort((a, b) => b.length - a.length);
  return {
    key,
    host: url.host,
    url: url.href,
    secret,
    headers,
    form: form === 'auto' ? formatOf(url.href) : form,
    secrets: [...new Set(secrets)],
  };
}

function mayBeToken(part: string): boolean {
  return part.length >= shortestToken;
}
