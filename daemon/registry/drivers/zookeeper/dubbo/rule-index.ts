// The rules of Dubbo at this site, and what they make of a provider.

import type { Instance, StringMap } from '../../../../model/service.ts';
import { dubboRoutesKey } from '../../../codec/dubbo/metadata.ts';
import { isEnabled, readProvider, serviceKeyOf } from '../layouts/dubbo-url.ts';
import type { Native, DubboUrl } from '../layouts/native.ts';
import type { DubboRule, Override } from './rules.ts';

/** A property names this many rules at most. */
const maxNamedRules = 3;

export class RuleIndex {
  readonly #bySubject = new Map<string, readonly DubboRule[]>();
  #changedSubjects = new Set<string>();
  /** Valid while the rules of the provider are these. */
  readonly #applied = new WeakMap<Native, { rules: readonly DubboRule[]; instance: Instance }>();
  readonly #originals = new WeakMap<Instance, Instance>();

  added(rule: DubboRule): void {
    this.#set(rule.subject, [...(this.#bySubject.get(rule.subject) ?? []), rule].sort(compare));
  }
  removed(rule: DubboRule): void {
    const rules = this.#bySubject.get(rule.subject) ?? [];
    this.#set(
      rule.subject,
      rules.filter((each) => each !== rule),
    );
  }

  /** Returns a test for the providers whose rules have changed since the last call, or `undefined` if none have. */
  takeChanges(): ((url: DubboUrl) => boolean) | undefined {
    const changed = this.#changedSubjects;
    if (changed.size === 0) return undefined;
    this.#changedSubjects = new Set();
    return (url) => subjectsOf(url).some((subject) => changed.has(subject));
  }

  /** Returns the rules for a provider, in the order in which consumers apply them. */
  of(url: DubboUrl): readonly DubboRule[] {
    if (this.#bySubject.size === 0) return [];
    return subjectsOf(url).flatMap((subject) => this.#bySubject.get(subject) ?? []);
  }

  /** Returns the instance as consumers here get it. The object stays the same until its rules change. */
  apply(native: Native): Instance {
    const { url } = native;
    if (url === undefined) return native.instance;
    const rules = this.of(url);
    if (rules.length === 0) return native.instance;
    const known = this.#applied.get(native);
    if (
      known?.rules.length === rules.length &&
      known.rules.every((rule, at) => rule === rules[at])
    ) {
      return known.instance;
    }
    const parameters = { ...url.parameters };
    for (const rule of rules) override(parameters, url, rule);
    const routes = rules.filter((rule) => routesCallsTo(url, rule));
    if (routes.length > 0) parameters[dubboRoutesKey] = namesOf(routes);
    const interfaceName = native.instance.properties.interface ?? '';
    const { instance } = readProvider({ ...url, parameters }, interfaceName) ?? native;
    this.#applied.set(native, { rules, instance });
    this.#originals.set(instance, native.instance);
    return instance;
  }

  /** Returns the instance from which `apply` has made this one. */
  originalOf(instance: Instance): Instance {
    return this.#originals.get(instance) ?? instance;
  }

  /** Returns the name of the rule because of which consumers here do not call a provider, if there is one. */
  disabling(url: DubboUrl): string | undefined {
    const rules = this.of(url);
    if (rules.length === 0 || !isEnabled(url.parameters)) return undefined;
    const parameters = { ...url.parameters };
    let found: DubboRule | undefined;
    for (const rule of rules) {
      override(parameters, url, rule);
      found = isEnabled(parameters) ? undefined : (found ?? rule);
    }
    return found && namesOf([found]);
  }

  /** Returns the names of the rules that other sites do not get in full. */
  staying(): readonly string[] {
    const rules = [...this.#bySubject.values()].flat().filter(({ staysHere }) => staysHere);
    return [...new Set(rules.map(nameOf))];
  }

  #set(subject: string, rules: readonly DubboRule[]): void {
    if (rules.length === 0) this.#bySubject.delete(subject);
    else this.#bySubject.set(subject, rules);
    this.#changedSubjects.add(subject);
  }
}

function subjectsOf(url: DubboUrl): readonly string[] {
  return [url.parameters.application ?? '', serviceKeyOf(url)];
}

function compare({ order: one, path }: DubboRule, { order: other, ...rule }: DubboRule): number {
  const byText = (left: string, right: string): number =>
    Number(left > right) - Number(left < right);
  return (
    Number(one.isYaml) - Number(other.isYaml) ||
    byText(one.host, other.host) ||
    one.priority - other.priority ||
    byText(path, rule.path)
  );
}

function override(parameters: Record<string, string>, url: DubboUrl, rule: DubboRule): void {
  for (const each of rule.overrides) {
    if (!applies(each, url, parameters)) continue;
    for (const [key, value] of Object.entries(each.parameters)) {
      if (!each.onlyIfAbsent || !Object.hasOwn(parameters, key)) parameters[key] = value;
    }
  }
}

function applies(
  { providers, conditions }: Override,
  url: DubboUrl,
  parameters: StringMap,
): boolean {
  return (
    providers.every((patterns) => patterns.some((pattern) => matches(pattern, url))) &&
    Object.entries(conditions).every(([key, value]) => value === '*' || parameters[key] === value)
  );
}

function routesCallsTo(url: DubboUrl, { routed, needsDubbo3 }: DubboRule): boolean {
  // The release of the consumers is unknown, and most likely that of the provider.
  if (needsDubbo3 === true && url.parameters.release?.startsWith('3.') !== true) return false;
  return routed.some((pattern) => matches(pattern, url));
}

function matches(pattern: string, { host, port }: DubboUrl): boolean {
  const address = `${host}:${port}`;
  const [first, last] = [pattern.indexOf('*'), pattern.lastIndexOf('*')];
  if (first < 0) return pattern.replaceAll(/[[\]]/g, '') === address;
  return address.startsWith(pattern.slice(0, first)) && address.endsWith(pattern.slice(last + 1));
}

/** A URL is too long for a message, so its folder stands for it. */
function nameOf({ path, order }: DubboRule): string {
  return order.isYaml ? path : path.slice(0, path.lastIndexOf('/'));
}

function namesOf(rules: readonly DubboRule[]): string {
  return [...new Set(rules.map(nameOf))].slice(0, maxNamedRules).join(',');
}
