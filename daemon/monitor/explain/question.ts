// Reads what people ask for: a service, an application, an id, an address, or a service at an address, as they
// type it or copy it from somewhere.

import { isIP } from 'node:net';
import { withoutQuotes, withPlainSigns } from '../../../proto/text/typed-text.ts';
import type { Instance, ServiceKey } from '../../model/service.ts';
import { bracketed, hostPort, readAddress } from '../../support/address.ts';
import { namesOf } from '../../sync/rules/dubbo-names.ts';

export interface Address {
  /** In lower case, an IPv6 address without brackets. */
  readonly host: string;
  /** `undefined` for any port. */
  readonly port: number | undefined;
  /** As it is written in an endpoint. */
  readonly text: string;
}

export interface Question {
  /** The whole question, as shown to people. */
  readonly text: string;
  /** A service, `application/service`, an application, an id; empty if only an address was given. */
  readonly name: string;
  /** Empty for any. */
  readonly version: string;
  /** Empty for any. */
  readonly environment: string;
  readonly address: Address | undefined;
  /** It has more words than one service has, and none of them stands out. */
  readonly isUnclear?: boolean;
}

/** In a sentence, the subject follows such a verb, and the caller follows "from". */
const upToVerb =
  /^.*(?:(?:^|\s)(?:reach|call|find|see|access|connect to)\s|(?:访问|调用|连接|找)(?:不[到了上通]|到)?)(?=\s*\S)/i;
const caller = /\sfrom\s.*$/i;
const fillers = new Set(['why', 'is', 'the', 'at', 'in', 'on', 'version', 'down', 'unreachable']);

/**
 * Reads `shop/orders 1.0.0 (production)`, `10.0.0.7:8080`, `rest://10.0.0.7:8080?x=y`, `orders 10.0.0.7`, and
 * `orders cannot reach payments`.
 */
export function readQuestion(typed: string): Question {
  const text = withoutQuotes(withPlainSigns(typed)).replace(/\s*\?+$/, '');
  let address: Address | undefined;
  const words: string[] = [];
  const all = withoutQuotes(text.replace(upToVerb, '').replace(caller, '').trim())
    .split(/[\s,;]+/)
    .filter((each) => each !== '');
  for (const word of all.filter((each) => all.length === 1 || !fillers.has(each.toLowerCase()))) {
    // After `application/service` comes its version, which may have four parts, like an address.
    const isVersion = words.length === 1 && words[0]?.includes('/') === true && isDotted(word);
    const read = isVersion ? undefined : addressOf(word);
    if (read !== undefined && address === undefined) address = read;
    else words.push(word);
  }
  const [name = '', ...rest] = words;
  const version = rest.find(isDotted) ?? '';
  const [environment = '', more] = rest.filter((word) => word !== version);
  if (more !== undefined || (name === '' && address === undefined)) {
    return { text, name: '', version: '', environment: '', address: undefined, isUnclear: true };
  }
  return { text, name, version, environment: environment.replaceAll(/[()]/g, ''), address };
}

function isDotted(word: string): boolean {
  return /^\d[\w.-]*$/.test(word);
}

/** Returns the address that an endpoint or a word names; `undefined` for any other word. */
export function addressOf(word: string): Address | undefined {
  const parts = readAddress(word);
  const host = parts.host.toLowerCase();
  const port = parts.port === '' ? undefined : Number(parts.port);
  const isHost = isIP(host) === 6 || /^[^:@]+$/.test(host);
  const isAddress = parts.scheme !== '' || port !== undefined || isIP(host) !== 0;
  if (!isHost || !(isAddress || host === 'localhost')) return undefined;
  return { host, port, text: port === undefined ? bracketed(host) : hostPort(host, port) };
}

/** Whether an instance has an endpoint or a host name at this address; with `any-port`, the port does not matter. */
export function isAt(
  { instance }: { readonly instance: Pick<Instance, 'hostName' | 'endpoints'> },
  { host, port }: Address,
  match: 'exact' | 'any-port' = 'exact',
): boolean {
  const isHost = instance.hostName.toLowerCase() === host;
  return instance.endpoints.some((endpoint) => {
    const there = addressOf(endpoint);
    if (there === undefined || (there.host !== host && !isHost)) return false;
    return match === 'any-port' || port === undefined || there.port === port;
  });
}

/**
 * Whether this is the service asked for, by its name or its Dubbo interface, in any version and environment. `fold` is
 * true if the registry ignores case.
 */
export function isNamed(name: string, key: ServiceKey, fold: boolean): boolean {
  const same = (text: string): boolean =>
    text === name || (fold && text.toLowerCase() === name.toLowerCase());
  return namesOf(key).some((each) => same(each) || same(`${key.app}/${each}`));
}

/** Whether version and environment are those of the question, if it has any. */
export function isOfVersion(
  { version, environment }: Pick<Question, 'version' | 'environment'>,
  key: ServiceKey,
): boolean {
  return (
    (version === '' || version === key.version) &&
    (environment === '' || environment.toLowerCase() === key.environment.toLowerCase())
  );
}
