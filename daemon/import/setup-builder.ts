// Collects the sites and transfers of a tool that has a list of tasks. Leaves out, with a note, what a syncer cannot do.

import { unescape } from 'node:querystring';
import { isDeepStrictEqual } from 'node:util';
import { withDefaultPort, withPlainScheme, wordsOf } from '../../proto/text/typed-text.ts';
import { baseUrl } from '../config/values.ts';
import { kinds } from '../registry/catalog/kinds.ts';
import { defaultKey } from '../registry/codec/service-ids.ts';
import { differs, todo } from './setup.ts';
import type { Credentials, Note, Setup, Site, Tool, Transfer } from './setup.ts';

export class SetupBuilder {
  readonly notes: Note[] = [];
  readonly #notUsed = new Set<string>();
  readonly #sites: Site[] = [];
  readonly #transfers = new Map<string, Transfer>();

  /**
   * Returns the site of a registry, whose addresses may be written as the old tool accepts them. A registry that is
   * listed twice gets one site, because two syncers would each copy its services.
   */
  site(given: Site): Site | undefined {
    const typed = given.addresses.flatMap(splitList);
    const addresses = typed.flatMap((text) => addressFrom(text, given) ?? []);
    const { namespace = '' } = given.options;
    if (addresses.length === 0 || !/^[\w-]{0,128}$/.test(String(namespace))) {
      this.notes.push(differs(addresses.length === 0 ? 'no-address' : 'namespace', given.name));
      return undefined;
    }
    if (addresses.length < typed.length) this.notes.push(differs('bad-address', given.name));
    if (given.kind !== 'eureka' && typed.some((text) => userInfo.test(text))) {
      this.notes.push(differs('login-not-used', given.name));
    }
    const credentials = given.kind === 'eureka' ? loginIn(typed) : given.credentials;
    const same = this.#sites.find(
      (site) =>
        site.kind === given.kind &&
        (site.options.namespace ?? '') === namespace &&
        site.addresses.some((one) => addresses.some((other) => placeOf(one) === placeOf(other))),
    );
    if (same !== undefined) {
      // Transfers already refer to this object.
      if (Object.keys(same.credentials).length === 0) {
        Object.assign(same.credentials, credentials);
      } else if (!isDeepStrictEqual({ ...same.credentials, ...credentials }, same.credentials)) {
        this.notes.push(differs('login-not-used', given.name));
      }
      const places = same.addresses.map(placeOf);
      this.notUsed(
        addresses.filter((address) => !places.includes(placeOf(address))),
        given.name,
      );
      return same;
    }
    const site = {
      ...given,
      name: this.#freeName(given.name, given.kind, String(namespace)),
      addresses: [...new Set(addresses)],
      credentials: { ...credentials },
    };
    this.#sites.push(site);
    return site;
  }

  transfer(transfer: Transfer): void {
    const { from, to, label, match, only, rename } = transfer;
    const subject = subjectOf(label, from.name, to.name);
    if (from === to) {
      this.notes.push(differs('same-registry', subject));
      return;
    }
    const key = JSON.stringify([from.name, to.name, match, only]);
    const earlier = this.#transfers.get(key);
    if (earlier === undefined) this.#transfers.set(key, transfer);
    else if (JSON.stringify(earlier.rename) !== JSON.stringify(rename)) {
      this.notes.push(differs('second-name', subject, { first: earlier.label }));
    }
  }

  /** Whether rules can express these names. They have no way to escape their wildcards and placeholders. */
  accepts(subject: string, names: readonly string[]): boolean {
    const isPlain = names.every((name) => !/[*?{}]/.test(name));
    if (!isPlain) this.notes.push(differs('pattern', subject));
    return isPlain;
  }

  /** Records keys of a task, a registry or the file that have no effect on the result. */
  notUsed(keys: readonly string[], owner?: string): void {
    for (const key of keys) this.#notUsed.add(owner === undefined ? key : `${key} (${owner})`);
  }

  finish(tool: Tool): Setup {
    const transfers = [...this.#transfers.values()];
    // No file is written then, so only the reasons matter.
    if (transfers.length === 0) {
      const notes = this.notes.filter(({ kind }) => kind !== 'todo');
      return { tool, sites: this.#sites, transfers, notes };
    }
    const used = new Set(transfers.flatMap(({ from, to }) => [from, to]));
    const ofSites = this.#sites.flatMap((site) => {
      if (!used.has(site)) return [differs('unused', site.name)];
      const { account, password } = site.credentials;
      return account !== undefined && password === undefined
        ? [todo('password', site.name, { account })]
        : [];
    });
    const ofKeys = Array.from(this.#notUsed, (key) => differs('not-used', key));
    return { tool, sites: this.#sites, transfers, notes: [...this.notes, ...ofSites, ...ofKeys] };
  }

  /** The name is also part of a file name, of commands and of the patterns in rules. */
  #freeName(wanted: string, kind: string, namespace: string): string {
    const words = wanted.normalize('NFKC').match(/[\p{L}\p{M}\p{N}_]+(?:\.\w+)*/gu) ?? [kind];
    const base = Array.from(words.join('-')).slice(0, 24).join('');
    const isFree = (name: string): boolean =>
      this.#sites.every((site) => site.name.toLowerCase() !== name.toLowerCase());
    let name = isFree(base) || namespace === '' ? base : `${base}-${namespace.slice(0, 24)}`;
    for (let number = 2; !isFree(name); number += 1) name = `${base}-${number}`;
    return name;
  }
}

export function subjectOf(label: string, from: string, to: string): string {
  return `${label} (${from} → ${to})`;
}

/** Returns the app that stands for a group of Nacos. */
export function appOf(group: string): string {
  return group === '' || group === 'DEFAULT_GROUP' ? defaultKey.app : group;
}

/** Returns the options of a Nacos site. */
export function inNamespace(namespace: string): Site['options'] {
  return namespace === '' || namespace === 'public' ? {} : { namespace };
}

/** Leaves out what is empty, and a password without an account. */
export function loginOf(account: string, password: string): Credentials {
  if (account === '') return {};
  return password === '' ? { account } : { account, password };
}

/**
 * Returns the names that a service may have here, if Eureka or Consul found it by `name`. Both ignore case, but rules
 * do not. The Eureka driver never gives a name in upper case.
 */
export function spellingsOf(name: string, { kind }: Site): readonly string[] {
  const lower = name.toLowerCase();
  return name === lower || (kind === 'eureka' && name === name.toUpperCase())
    ? [lower]
    : [name, lower];
}

/** A password may contain the characters that separate addresses. */
function splitList(text: string): readonly string[] {
  return text.includes('@') ? text.trim().split(/\s*,\s*(?=https?:\/\/)/) : wordsOf(text);
}

const userInfo = /^(\w+:\/\/)?(.*)@/s;

function addressFrom(text: string, { kind }: Site): string | undefined {
  const bare = withPlainScheme(
    text.replace(userInfo, '$1').replace(/^(?:zookeeper|nacos):\/\//i, ''),
  );
  const usual = new URL(kinds[kind].address.usual);
  const hasScheme = bare.includes('://');
  const url = hasScheme ? bare : `${usual.protocol}//${bare}`;
  // The client of Eureka takes a URL, which means port 80 if it names none.
  const hasUsualPort = kind !== 'eureka' && usual.port !== '';
  const address = baseUrl.safeParse(hasUsualPort ? withDefaultPort(url, Number(usual.port)) : url);
  if (!address.success) return undefined;
  return kind === 'consul' ? new URL(address.data).origin : address.data;
}

/** A Nacos answers with and without its usual path. */
function placeOf(address: string): string {
  return address.toLowerCase().replace(/\/nacos$/, '');
}

/** Returns the login that Eureka's clients have in the address. */
function loginIn(addresses: readonly string[]): Credentials {
  const info = addresses.map((text) => userInfo.exec(text)?.[2]).find(Boolean) ?? '';
  const [account = '', password = ''] = info.split(/:(.*)/s).map((part) => unescape(part));
  return loginOf(account, password);
}
