// Parses the address of a registry as applications have it in their settings: Dubbo's URL with its parameters, Eureka's
// `defaultZone` with a login, ZooKeeper's connect string. What is no address stays in the list, for the caller to refuse.

import { redact, redacted } from './redact.ts';
import {
  withDefaultPort,
  withoutQuotes,
  withPlainScheme,
  withScheme,
  wordsOf,
} from './typed-text.ts';

export const addressesKey = 'registry.addresses';
export const accountKey = 'registry.credentials.account';
export const passwordKey = 'registry.credentials.password';

/** Of the kinds that usually have no TLS. */
export const usualPorts: ReadonlyMap<string, number> = new Map([
  ['servicecenter', 30_100],
  ['eureka', 8_761],
  ['nacos', 8_848],
  ['consul', 8_500],
  ['zookeeper', 2_181],
]);

const loginKeys = { username: accountKey, password: passwordKey };

/** The keys for the parameters of Dubbo's URLs, by kind. */
const parameterKeys = new Map<string, Readonly<Record<string, string>>>([
  ['zookeeper', { ...loginKeys, group: 'registry.options.dubboRoot' }],
  [
    'nacos',
    { ...loginKeys, namespace: 'registry.options.namespace', group: 'registry.options.group' },
  ],
  ['consul', { token: 'registry.credentials.token' }],
]);

export interface RegistryAddress {
  /** Without logins and parameters. */
  readonly addresses: readonly string[];
  /** The kind that the scheme names. */
  readonly kind: string | undefined;
  /** That kind, or else the one that the path suggests. */
  readonly likelyKind: string | undefined;
  /** What the login and the parameters say, by key of the configuration. */
  readonly settings: Readonly<Record<string, string>>;
  /** The parameters that do not name servers, as `name=value&…`. */
  readonly query: string;
  /** The names of the parameters that no key stands for. */
  readonly unused: readonly string[];
  /** Whether the text has nothing but the servers. */
  readonly isPlain: boolean;
  /** The text for messages, without its secrets. */
  readonly shown: string;
  /** The parameters of the error `config.registry-address`. */
  readonly problem: Problem | undefined;
}

interface Problem {
  readonly cause: 'several' | 'kind' | 'query' | 'conflict' | 'placeholder';
  readonly name: string;
}

type Pair = readonly [name: string, value: string];

/** A password may contain separators, so a URL ends only before a scheme or another login. */
const nextUrl =
  /[\s,;|，；、](?=["']?[a-z]+:\/\/)|[,;](?<=:\d+(?:\/[\w/]*)?.)(?= *[\w.-]+:[^\s@,;?&=/]*@)/i;
/** Digits that a path or another server follows are a port, and not the start of a password. */
const login = /^([a-z]+:\/+)?(?!\w+:\/)([^\s/:,;[]+):(?!\d+(?:\/|[\s,;][^@]*[:/]))(.*)@/is;
/** A question mark in a password does not begin the query. */
const withQuery = /^((?:(?:[a-z]+:\/\/)?[\w.-]+:[^\d/@][^@]*@)?.*?)(?:\?([\w.-]+=.*))?$/is;
const dubboScheme = /^(zookeeper|nacos|consul):\/\//i;

/** `givenKind` is the kind that is set or was detected, if any. */
export function parseRegistryAddress(typed: string, givenKind = ''): RegistryAddress {
  const list = withoutQuotes(typed).replace(/^\[(?![\da-f:.]+\])(.*)\]$/is, '$1');
  const urls = list.split(nextUrl).map(partsOf);
  const schemes = [...new Set(urls.flatMap(({ scheme }) => scheme ?? []))];
  const [kind] = schemes;
  const addresses = [...new Set(urls.flatMap((url) => addressesOf(url)))];
  const likelyKind = kind ?? /[^/]\/(eureka|nacos)(?:\/v2)?\/*$/.exec(addresses[0] ?? '')?.[1];
  const usedKind = givenKind || (likelyKind ?? '');
  const keys = new Map(Object.entries(parameterKeys.get(usedKind) ?? {}));
  const parameters = urls.flatMap((url) => url.parameters).filter(hasEffect);
  const pairs = [
    ...urls.flatMap((url) => url.login),
    ...parameters.flatMap(([name, value]): Pair[] => {
      const key = keys.get(name);
      if (key === undefined) return [];
      return [[key, key.endsWith('Root') ? value.replace(/^\/?/, '/') : value]];
    }),
  ];
  const settings = Object.fromEntries(pairs);
  // While the kind is not known, a parameter of any kind may still be used.
  const known =
    usedKind === ''
      ? [...parameterKeys.values()].flatMap((each) => Object.keys(each))
      : [...keys.keys()];
  const unused = [...new Set(parameters.map(([name]) => name))].filter(
    (name) => !known.includes(name),
  );
  const isOtherKind = usualPorts.has(givenKind) && givenKind !== kind;
  // Dubbo separates the addresses of different registries with a bar.
  const areSeveral = schemes.length > 1 || /\|\s*[a-z]+:\/\//i.test(list);
  const problems: readonly (readonly [Problem['cause'], string | undefined])[] = [
    ['several', areSeveral ? '' : undefined],
    ['kind', isOtherKind ? kind : undefined],
    ['query', usedKind !== '' && keys.size === 0 ? unused[0] : undefined],
    ['conflict', pairs.find(([key, value]) => settings[key] !== value)?.[0]],
    ['placeholder', pairs.find(([, value]) => /^\/?\$\{.*\}$/.test(value))?.[0]],
  ];
  const [problem] = problems.flatMap(([cause, name]) =>
    name === undefined ? [] : [{ cause, name }],
  );
  const isPlain =
    kind === undefined && urls.every((url) => url.login.length + url.parameters.length === 0);
  const shown = redact(
    urls
      .flatMap((url) => url.secrets)
      .reduce((text, secret) => text.replace(secret, redacted), typed),
  );
  const query = parameters.map((pair) => pair.join('=')).join('&');
  return { addresses, kind, likelyKind, settings, query, unused, isPlain, shown, problem };
}

/** Returns the parameters of the message `notices.config.unused-parameters`, if there are any such. */
export function unusedParameters({ unused }: RegistryAddress) {
  if (unused.length === 0) return undefined;
  return { names: unused.join(', ') };
}

/** For an address that may be copied from a registry's web page, returns its path and the usual address of the API. */
export function pagePathOf(address: string): { path: string; instead: string } | undefined {
  const url = URL.parse(withScheme(address));
  const path = url === null ? '' : (url.pathname + url.hash).replace(/\/+$/, '');
  const api = /^\/(?:nacos|eureka(?:\/v2)?)(?=\/|$)/.exec(path)?.[0] ?? '';
  if (url === null || path === api) return undefined;
  // The web page of a ServiceCenter has a port of its own.
  return { path, instead: url.origin.replace(/:30103$/, ':30100') + api };
}

/** Returns the logins in a text, as they are written there. */
export function loginsIn(text: string): readonly string[] {
  return text.split(nextUrl).flatMap((url) => partsOf(url).secrets);
}

function partsOf(typed: string) {
  const text = withoutQuotes(typed.trim().replace(/[,;，；]$/, ''));
  const [, head = text, query = ''] = withQuery.exec(text) ?? [];
  const [, , account, password = ''] = login.exec(head) ?? [];
  const servers = wordsOf(head.replace(login, '$1'));
  const scheme = dubboScheme.exec(servers[0] ?? '')?.[1]?.toLowerCase();
  // Dubbo takes its URLs literally.
  const decode = scheme === undefined ? decoded : String;
  const pairs: readonly Pair[] =
    account === undefined
      ? []
      : [
          [accountKey, decode(account)],
          [passwordKey, decode(password)],
        ];
  // An XML file has `&amp;`. An `&` without a name after it is part of a value.
  const parameters = query
    .replace(/&$/, '')
    .split(/&(?:amp;)?(?=[\w.-]+=)/)
    .flatMap((pair): Pair[] => {
      const [name = '', value] = pair.split(/=(.*)/s);
      return value === undefined ? [] : [[name, value]];
    });
  const secrets = [
    ...(account === undefined ? [] : [`${account}:${password}`]),
    ...parameters
      .filter(([name]) => /password|secret|token/i.test(name))
      .map((pair) => pair.join('=')),
  ];
  return { scheme, servers, login: pairs, parameters, secrets };
}

function addressesOf({
  scheme,
  servers,
  parameters,
}: ReturnType<typeof partsOf>): readonly string[] {
  const { backup = '', contextPath = '' } = Object.fromEntries(parameters);
  const ownScheme = /^https?:\/\//i.exec(servers[0] ?? '')?.[0] ?? '';
  // The ZooKeeper driver adds its port itself, and existing sites are known by the address without it.
  const port = scheme === 'zookeeper' ? undefined : usualPorts.get(scheme ?? '');
  const path = contextPath.replace(/^\/?(?=.)/, '/');
  return [...servers, ...wordsOf(backup).map((server) => ownScheme + server)].map((server) => {
    if (scheme === undefined) return withPlainScheme(server) + path;
    // Dubbo's logs have the name of an interface as the path.
    const url = `http://${server.replace(dubboScheme, '').replace(/\/[\w.]+\.RegistryService$/, '')}`;
    return (port === undefined ? url : withDefaultPort(url, port)) + path;
  });
}

/** Whether a parameter says more than the list of addresses does. */
function hasEffect([name, value]: Pair): boolean {
  return value !== '' && name !== 'backup' && name !== 'contextPath';
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    // A percent sign that was not escaped.
    return text;
  }
}
