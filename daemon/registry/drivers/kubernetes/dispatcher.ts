// Connections that accept the same certificates and proxies as those of kubectl.

import { isIP } from 'node:net';
import { DEFAULT_CIPHERS } from 'node:tls';
import { Agent, ProxyAgent, type Dispatcher } from 'undici';
import { trustedCas, trustSystemCas } from '../../../support/system-ca.ts';
import { trustOptions, type ClientTls } from '../../http/tls-options.ts';

export type Tls = Omit<ClientTls, 'passphrase'>;

/**
 * Go accepts RSA keys of 1,024 bits, which OpenSSL does at level 1. Electron has BoringSSL, which
 * accepts them anyway and has no levels.
 */
const ciphers = 'electron' in process.versions ? undefined : `${DEFAULT_CIPHERS}:@SECLEVEL=1`;

export function dispatcherOf(
  tls: Tls,
  proxy: string | undefined,
  timeoutMs: number,
  connections?: number,
): Dispatcher {
  // Half of a call's time, to distinguish an unreachable server from a slow one.
  const connect = { ...optionsOf(tls), timeout: timeoutMs / 2 };
  const limits = defined({ connections });
  if (proxy === undefined) return new Agent({ connect, ...limits });
  return new ProxyAgent({
    uri: proxy,
    requestTls: connect,
    ...limits,
    ...proxyOptions(proxy, tls),
  });
}

function optionsOf(tls: Tls) {
  const { ca, cert, key, serverName } = tls;
  return defined({
    ca,
    cert,
    key,
    ciphers,
    // TLS has no server names that are addresses.
    servername: isIP(serverName ?? '') === 0 ? serverName : undefined,
    ...trustOptions(tls),
  });
}

function proxyOptions(proxy: string, tls: Tls) {
  const url = new URL(proxy);
  const username = decodeURIComponent(url.username);
  const password = decodeURIComponent(url.password);
  // undici would not decode the login for SOCKS, and would leave out one without a password.
  const token = `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`;
  const login = username === '' ? {} : { username, password, token };
  if (url.protocol !== 'https:') return login;
  // kubectl checks a proxy like the cluster. The usual authorities count too, as for other proxies.
  trustSystemCas();
  const ca = tls.ca && [tls.ca, ...trustedCas()].join('\n');
  return { ...login, proxyTls: optionsOf({ ...tls, ca, serverName: undefined }) };
}

/** Undici treats a key with the value `undefined` as given. */
function defined<Given extends object>(given: Given) {
  return Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined)) as {
    [Key in keyof Given]?: Exclude<Given[Key], undefined>;
  };
}
