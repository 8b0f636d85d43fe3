// Connections that accept the same certificates and proxies as those of kubectl.

import type { LookupFunction } from 'node:net';
import { DEFAULT_CIPHERS } from 'node:tls';
import type { Dispatcher } from 'undici';
import { internetAgent, type InternetOptions } from '../../../support/proxy/internet-agent.ts';
import { trustedCas, trustSystemCas } from '../../../support/system-ca.ts';
import { trustOptions, type ClientTls } from '../../http/tls-options.ts';

export type Tls = Omit<ClientTls, 'passphrase'>;

/** Go accepts RSA keys of 1,024 bits, which OpenSSL does at level 1. */
const ciphers = `${DEFAULT_CIPHERS}:@SECLEVEL=1`;

export function dispatcherOf(
  tls: Tls,
  proxy: string | false | undefined,
  timeoutMs: number,
  { connections, lookup }: { readonly connections?: number; readonly lookup?: LookupFunction } = {},
): Dispatcher {
  return internetAgent({
    tls: { ...optionsOf(tls), ...defined({ lookup }) },
    // Half of a call's time, to distinguish an unreachable server from a slow one.
    connectTimeoutMs: timeoutMs / 2,
    ...defined({ connections }),
    ...proxyOptions(proxy, tls),
  });
}

function optionsOf(tls: Tls, isProxy = false) {
  const { ca, cert, key } = tls;
  return defined({
    ca,
    cert,
    key,
    ciphers,
    ...trustOptions(tls, isProxy),
  });
}

function proxyOptions(proxy: string | false | undefined, tls: Tls): InternetOptions {
  if (proxy === false) return { route: 'direct' };
  if (proxy === undefined) return { route: 'direct-first' };
  const route = { proxy, setting: 'proxy-url / HTTPS_PROXY' };
  if (!/^https:/i.test(proxy)) return { route };
  // kubectl checks a proxy like the cluster. The usual authorities count too, as for other proxies.
  trustSystemCas();
  const ca = tls.ca && [tls.ca, ...trustedCas()].join('\n');
  return { route, proxyTls: optionsOf({ ...tls, ca, serverName: undefined }, true) };
}

/** Undici treats a key with the value `undefined` as given. */
function defined<Given extends object>(given: Given) {
  return Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined)) as {
    [Key in keyof Given]?: Exclude<Given[Key], undefined>;
  };
}
