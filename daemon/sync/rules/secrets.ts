// Takes passwords, tokens and keys out of what a site exports. Pure.

import type { Pattern } from '../../model/rules.ts';
import type { Instance, Service, StringMap } from '../../model/service.ts';
import { dubboRoleOf } from '../../registry/codec/dubbo/metadata.ts';
import { consulTagsKey, consulTagsOf } from '../../registry/codec/other-tools.ts';
import { withSecretNames } from '../../registry/codec/uncopied-fields.ts';
import { compilePattern } from './patterns.ts';

/** Returns the same object if it has no secret. `allowed` is `secrets` of the export rule. */
export function instanceWithoutSecrets(instance: Instance, allowed?: readonly Pattern[]): Instance {
  const filter = new SecretFilter(allowed);
  const { healthCheck: check } = instance;
  const properties = filter.map(instance.properties);
  const endpoints = instance.endpoints.map((each) => filter.address('endpoints', each));
  const healthCheck = check && { ...check, url: filter.address('healthCheck', check.url) };
  if (filter.names.size === 0) return instance;
  const named = withSecretNames(properties, filter.names);
  return { ...instance, endpoints, healthCheck, properties: named };
}

/** Likewise for a service. */
export function serviceWithoutSecrets(service: Service, allowed?: readonly Pattern[]): Service {
  const filter = new SecretFilter(allowed);
  const [properties, tags] = [filter.map(service.properties), filter.map(service.tags)];
  const paths = service.paths.map((each) => ({ ...each, property: filter.map(each.property) }));
  const description = filter.address('description', service.description);
  if (filter.names.size === 0) return service;
  const named = withSecretNames(properties, filter.names);
  return { ...service, description, tags, paths, properties: named };
}

class SecretFilter {
  /** Of what was taken out, as `secrets` of a rule would name it. */
  readonly names = new Set<string>();
  readonly #allowed: readonly Pattern[];

  constructor(allowed: readonly Pattern[] = []) {
    this.#allowed = allowed;
  }

  map(all: StringMap): StringMap {
    let kept = all;
    for (const [key, value] of Object.entries(all)) {
      const rest = key === consulTagsKey ? this.#tags(all, value) : this.#value(key, value, all);
      if (rest === value) continue;
      const { [key]: _secret, ...others } = kept;
      kept = rest === undefined ? others : { ...kept, [key]: rest };
    }
    return kept;
  }

  address(name: string, text: string): string {
    const rest = withoutCredentials(text);
    return rest !== text && this.#withholds(name) ? rest : text;
  }

  /** Returns what may cross of a value; `undefined` if nothing. */
  #value(key: string, value: string, all: StringMap): string | undefined {
    if (!isSecret(key, value) && !hasSecretField(value)) return this.address(key, value);
    // Dubbo's consumers send the provider's `token` with each call.
    return dubboRoleOf(key, all) === undefined && this.#withholds(key) ? undefined : value;
  }

  /** Spring Cloud Consul writes metadata as tags of the form `key=value`. */
  #tags(all: StringMap, text: string): string | undefined {
    const tags = consulTagsOf(all);
    if (tags.length === 0) return this.#value(consulTagsKey, text, all);
    const kept = tags.flatMap((tag) => {
      const [, key, value = ''] = /^([\w.-]+)=(.*)$/s.exec(tag) ?? [];
      if (key === undefined) return this.#value(consulTagsKey, tag, all) ?? [];
      const rest = this.#value(key, value, all);
      return rest === undefined ? [] : `${key}=${rest}`;
    });
    return tags.every((tag, index) => tag === kept[index]) ? text : JSON.stringify(kept);
  }

  #withholds(name: string): boolean {
    if (this.#allowed.some((pattern) => compilePattern(pattern)(name) !== undefined)) return false;
    this.names.add(name);
    return true;
  }
}

/** Spares most keys the split into words. */
const hint = /pass|pwd|secret|token|cred|key|authorization/i;
/** Words after the name of a secret that do not make it something else, unlike `url` or `timeout`. */
const qualifier =
  /^(value|hash|base|b|hex|enc|encrypted|plain|pem|json|prod|dev|test|old|new|primary|secondary)$/;
const secretEnding =
  /(password|passwd|passphrase|secret|credential)s?$|(token|pwd|authorization)$|(api|app|access|account|auth|client|private|secret|shared|master|license|sign|signing|encrypt|encryption|aes|hmac|jwt|ssh|tls|ssl) ?key$|(?<!proxy |by )\b(pass|creds)$/;
/** A private key, a bearer token or a JSON Web Token. */
const secretValue = /PRIVATE KEY-----|^Bearer [\w.~+/=-]{16,}$|^eyJ[\w-]+\.eyJ[\w-]+\./;

/** Spares most endpoints, such as those with `?sslEnabled=false`, the search for parameters. */
const mayBeSecret = new RegExp(`${hint.source}|Bearer|eyJ`, 'i');

/** The end of a key says what its value is: `token.url` and Dubbo's `resetPassword.timeout` are no secrets. */
function isSecret(key: string, value: string): boolean {
  if (secretValue.test(value)) return true;
  if (!hint.test(key) || /^(true|false|)$/i.test(value)) return false;
  const words = key
    .replaceAll(/(?<=[a-z])(?=[A-Z])/g, ' ')
    .toLowerCase()
    .split(/[^a-z]+/);
  const last = words.findLastIndex((word) => word !== '' && !qualifier.test(word));
  return secretEnding.test(words.slice(0, last + 1).join(' '));
}

/** Whether a value is JSON with a secret in it. */
function hasSecretField(value: string): boolean {
  if (!/^\s*[[{]/.test(value)) return false;
  const fields = [...value.matchAll(/"([\w.-]+)"\s*:\s*"([^"]*)/g)];
  return fields.some(([, key = '', inner = '']) => isSecret(key, inner));
}

/** `user:password@` in a URL. A password may have a `/` or `#`, unless it begins like a port. */
const urlLogin = /(?<=:\/\/)[^\s/?#:"[]*:(?:[^\s/?#"]*|(?!\d*[/?#])[^\s"@]{1,200})@/g;
/** The logins of Oracle's driver for Java, and of MySQL's for Go. */
const driverLogin =
  /(?<=jdbc:oracle:\w+:)[^\s@]{1,300}(?=@)|^[\w.-]+:\S{0,200}@(?=(?:tcp|unix)\()/g;
/** `key=value` in a URL, a connection string or a command line. */
const parameter = /(?<=^|[?&;\s])([\w.-]+)=("[^"]*"|'[^']*'|[^\s&;#"]*)[&;]?/g;

/** Returns a text without the logins and secret parameters of the URLs, connection strings and options in it. */
export function withoutCredentials(text: string): string {
  if (!text.includes('@') && !(text.includes('=') && mayBeSecret.test(text))) return text;
  const isDubbo = /\b(dubbo|tri):\/\//.test(text);
  const rest = text
    .replaceAll(urlLogin, '')
    .replaceAll(driverLogin, '')
    .replaceAll(parameter, (pair, key: string, value: string) =>
      isSecret(key, value) && !(isDubbo && /^(default\.)?token$/.test(key)) ? '' : pair,
    );
  return rest === text ? text : rest.replace(/[?&; ]$/, '');
}
