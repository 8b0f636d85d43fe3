// Parses the rules with which operators change how Dubbo's consumers call providers: URLs in
// `<interface>/configurators` and `<interface>/routers`, and since 2.7 YAML in `config/dubbo`.

import { parseLimitedValue } from '../../../../../proto/text/yaml-limits.ts';
import * as z from 'zod';
import type { StringMap } from '../../../../model/service.ts';
import { parseAnyUrl, parseUrlText, serviceKeyOf } from '../layouts/dubbo-url.ts';
import type { DubboUrl } from '../layouts/native.ts';

const anyHost = '0.0.0.0';

/** Changes parameters of providers, for all their consumers. */
export interface Override {
  /** Patterns of `host:port`, in which `*` is any text. Each list must have one that matches. */
  readonly providers: readonly (readonly string[])[];
  /** Values that parameters of the provider must have. */
  readonly conditions: StringMap;
  readonly parameters: StringMap;
  readonly onlyIfAbsent: boolean;
}

/** What an enabled rule does. */
export interface DubboRule {
  readonly path: string;
  /** `interface:version:group`, or the name of an application. */
  readonly subject: string;
  /** Dubbo applies URLs in the order of host and priority, and then YAML. */
  readonly order: { readonly isYaml: boolean; readonly host: string; readonly priority: number };
  readonly overrides: readonly Override[];
  /**
   * Patterns of the providers whose calls the rule changes in a way that no parameter of a copy can express. Rules for
   * single consumers have none, because other sites have other consumers.
   */
  readonly routed: readonly string[];
  /** Whether other sites do not get all that it does. */
  readonly staysHere: boolean;
  /** Set for the conditions of an application. In Dubbo 2 they route only its own calls, and later also calls to it. */
  readonly needsDubbo3?: boolean;
}

type Effect = Pick<DubboRule, 'overrides' | 'routed' | 'staysHere'>;
const noEffect: Effect = { overrides: [], routed: [], staysHere: false };
const forSomeConsumers: Effect = { ...noEffect, staysHere: true };
const routing = (routed: readonly string[]): Effect => ({ overrides: [], routed, staysHere: true });

/** These select providers or describe the rule. No rule may change what identifies a provider. */
const ownKeys = new Set([
  ...['interface', 'interfaces', 'path', 'protocol', 'version', 'group', 'application', 'side'],
  ...['category', 'check', 'dynamic', 'enabled', 'anyhost', 'priority', 'providerAddresses'],
  ...['configVersion', 'compatible_config'],
]);

/** Returns the rule in the name of a node, or `undefined` if consumers ignore it. */
export function readUrlRule(path: string, name: string): DubboRule | undefined {
  return ruleOf(path, parseAnyUrl(name));
}

function ruleOf(path: string, url: DubboUrl | undefined): DubboRule | undefined {
  if (url === undefined || url.protocol === 'empty' || isFalse(url.parameters.enabled)) {
    return undefined;
  }
  const { rule = '', priority } = url.parameters;
  const isOverride = url.protocol === 'override' || url.protocol === 'absent';
  const isForSome = url.host !== anyHost || namesConsumers(decoded(rule));
  const effect = isOverride ? effectOfUrl(url) : isForSome ? forSomeConsumers : routing(['*']);
  const order = { isYaml: false, host: url.host, priority: Number(priority) || 0 };
  return { path, subject: serviceKeyOf(url), order, ...effect };
}

function effectOfUrl({ protocol, user, host, port, parameters }: DubboUrl): Effect {
  const { side = '*', application = user ?? '*', providerAddresses } = parameters;
  // A provider of 2.7 or later applies such a rule itself, and registers again. Consumers ignore it.
  if (side !== '*' && side !== 'consumer') return noEffect;
  // Without a port, the host is that of a consumer. So is the application.
  if (application !== '*' || (port === 0 && host !== anyHost)) return forSomeConsumers;
  const providers = [[patternOf(port === 0 ? host : `${host}:${port}`)]];
  if (providerAddresses) providers.push(providerAddresses.split(',').map(patternOf));
  return overriding(providers, parameters, protocol === 'absent');
}

function overriding(
  providers: Override['providers'],
  all: StringMap,
  onlyIfAbsent = false,
): Effect {
  const conditions: Record<string, string> = {};
  const parameters: Record<string, string> = {};
  let isMocked = false;
  for (const [key, value] of Object.entries(all)) {
    if (key.startsWith('~')) conditions[key.slice(1)] = value;
    // In a copy, Dubbo 3 would ignore it, and Dubbo 2.6 would apply it to the natives there, too.
    else if (key === 'mock' || key.endsWith('.mock')) isMocked ||= !isFalse(value);
    else if (!ownKeys.has(key) && !key.startsWith('syncer-')) parameters[key] = value;
  }
  return {
    overrides: [{ providers, conditions, parameters, onlyIfAbsent }],
    routed: isMocked ? (providers.at(-1) ?? []) : [],
    staysHere: isMocked,
  };
}

const text = z.coerce.string();
const texts = z.array(text).nullish();
const addressMatch = z.object({ exact: text.optional(), wildcard: text.optional() });
const item = z.object({
  type: text.nullish(),
  enabled: text.optional(),
  side: text.optional(),
  addresses: texts,
  providerAddresses: texts,
  applications: texts,
  parameters: z.record(z.string(), text),
  match: z.looseObject({ providerAddress: addressMatch.nullish() }).nullish(),
});
const yamlRule = z.object({
  configVersion: text.optional(),
  enabled: text.optional(),
  configs: z.array(item).nullish(),
  conditions: z.array(z.unknown()).nullish(),
  tags: z.array(z.object({ addresses: texts, match: z.unknown().optional() })).nullish(),
});
type YamlRule = z.output<typeof yamlRule>;

const yamlNames = /^(.+)\.(configurators|condition-router|tag-router|script-router|MESHAPPRULE)$/;

/** Whether a node in `config/dubbo` is a rule. Others there may contain passwords, and are not read. */
export function isYamlRuleName(name: string): boolean {
  return yamlNames.test(name);
}

/** Returns the rule in a node of `config/dubbo`, or `undefined` if consumers ignore it. */
export function readYamlRule(path: string, name: string, data: string): DubboRule | undefined {
  const [, subject = '', kind] = yamlNames.exec(name) ?? [];
  if (data.trim() === '') return undefined;
  const effects = kind === 'MESHAPPRULE' ? [routing(['*'])] : effectsOf(subject, kind, data);
  if (effects.length === 0) return undefined;
  return {
    path,
    subject,
    order: { isYaml: true, host: '', priority: 0 },
    overrides: effects.flatMap(({ overrides }) => overrides),
    routed: effects.flatMap(({ routed }) => routed),
    staysHere: effects.some(({ staysHere }) => staysHere),
    needsDubbo3: kind === 'condition-router' && !subject.includes(':'),
  };
}

function effectsOf(subject: string, kind: string | undefined, data: string): readonly Effect[] {
  const value = parseYaml(data);
  if (kind === 'configurators') {
    const effects = effectsOfConfigurators(value);
    if (subject.includes(':')) return effects;
    // An application applies its own rule itself: to the URLs that it registers, or to its own calls.
    const isForCalls = effects.some((each) => each.staysHere || each.overrides.length > 0);
    return isForCalls ? [forSomeConsumers] : [];
  }
  const { data: rule } = yamlRule.safeParse(value);
  if (rule === undefined || isFalse(rule.enabled)) return [];
  if (kind === 'tag-router') {
    return (rule.tags ?? []).map(({ addresses, match }) =>
      routing(match == null ? (addresses ?? []).map(patternOf) : ['*']),
    );
  }
  if (kind === 'script-router') return [routing(['*'])];
  return (rule.conditions ?? []).map((condition) =>
    typeof condition === 'string' && namesConsumers(condition) ? forSomeConsumers : routing(['*']),
  );
}

function effectsOfConfigurators(value: unknown): readonly Effect[] {
  const { data: urls } = z.array(z.string()).safeParse(value);
  if (urls !== undefined) return urls.flatMap((url) => ruleOf('', parseUrlText(url)) ?? []);
  const { data: rule } = yamlRule.safeParse(value);
  if (rule === undefined) return [];
  const priorityOf = ({ parameters }: z.output<typeof item>) => Number(parameters.priority) || 0;
  return (rule.configs ?? [])
    .toSorted((one, other) => priorityOf(one) - priorityOf(other))
    .map((each) => effectOfItem(each, rule));
}

function effectOfItem(config: z.output<typeof item>, rule: YamlRule): Effect {
  const isEnabled =
    (config.type ?? 'general') === 'general' ? !isFalse(rule.enabled) : config.enabled === 'true';
  if (!isEnabled || config.side !== 'consumer') return noEffect;
  const isForAll = (names: readonly string[] | null | undefined, all: string): boolean =>
    !names?.length || names.some((name) => name === all || name === `${all}:*`);
  if (!isForAll(config.addresses, anyHost) || !isForAll(config.applications, '*')) {
    return forSomeConsumers;
  }
  const providers = [
    config.providerAddresses?.length ? config.providerAddresses.map(patternOf) : ['*'],
  ];
  const match = rule.configVersion?.startsWith('v3.0') === true ? config.match : undefined;
  const { providerAddress, ...others } = match ?? {};
  const keys = Object.keys(others).filter((key) => others[key] != null);
  if (keys.includes('address') || keys.includes('app')) return forSomeConsumers;
  if (providerAddress != null) {
    const pattern = providerAddress.wildcard ?? providerAddress.exact;
    if (pattern === undefined) return routing(['*']);
    providers.push([pattern === anyHost ? '*' : pattern]);
  }
  if (keys.length > 0) return routing(providers.at(-1) ?? []);
  return overriding(providers, config.parameters);
}

function parseYaml(data: string): unknown {
  try {
    return parseLimitedValue(data, { version: '1.1', uniqueKeys: false, logLevel: 'error' });
  } catch {
    // Dubbo ignores it, too.
    return undefined;
  }
}

/** Whether a condition (`consumers => providers`) is for consumers with certain hosts or applications. */
function namesConsumers(condition: string): boolean {
  return /(^|[\s&])(consumer\.)?(host|application)\s*=(?!>).*=>/.test(condition);
}

/** Returns the pattern for `host`, `host:port` or `host:*`, in which 0.0.0.0 is any host. */
function patternOf(address: string): string {
  const pattern = address.replace(/^0\.0\.0\.0(?=:|$)/, '*');
  return pattern.includes(':') ? pattern : `${pattern}:*`;
}

function isFalse(value: string | undefined): boolean {
  return value?.toLowerCase() === 'false';
}

function decoded(value: string): string {
  return new URLSearchParams(`value=${value}`).get('value') ?? '';
}
