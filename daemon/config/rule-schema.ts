// The schema of one rule, with checks for its patterns and names.

import * as z from 'zod';
import { nameFields, parseNameTemplate, type NameField } from '../model/name-template.ts';
import type { MessageKey } from '../../proto/text/translate.ts';
import { isNetworkText, readNetwork } from '../model/network.ts';
import type { EndpointRewrite, Rule } from '../model/rules.ts';
import { absencePolicy } from './values.ts';

const text = z.string().min(1);

/** Without patterns, a single site can always be taken off the list again. */
const siteName = text.refine((name) => !/[*?]/.test(name), {
  params: { expects: 'config.expects.site-without-pattern' satisfies MessageKey },
});

/** What happens to unreachable copies. */
export const unreachablePolicy = z.enum(['show', 'leave-out', 'mark']);

/** All sites that get a service, none, or some. */
export const callers = z.union([z.boolean(), z.array(text).min(1).max(1000)], {
  error: 'config.expects.callers' satisfies MessageKey,
});

const matchSchema = z.strictObject({
  service: text.exactOptional(),
  app: text.exactOptional(),
  environment: z.string().exactOptional(),
  version: text.exactOptional(),
  domain: text.exactOptional(),
  project: text.exactOptional(),
  tag: z.record(z.string(), z.string()).exactOptional(),
  property: z.record(z.string(), z.string()).exactOptional(),
  address: text.exactOptional(),
});

const ruleSchema = z.strictObject({
  name: text.exactOptional(),
  match: matchSchema.prefault({}),
  action: z.enum(['include', 'exclude']),
  rename: z
    .strictObject({
      service: text.exactOptional(),
      app: text.exactOptional(),
      version: text.exactOptional(),
      environment: z.string().exactOptional(),
      domain: text.exactOptional(),
      project: text.exactOptional(),
    })
    .exactOptional(),
  endpoints: z
    .array(
      z
        .strictObject({
          from: text,
          to: z.string(),
          ports: z.record(z.string(), z.union([z.string(), z.number()])).exactOptional(),
        })
        .superRefine(checkRewrite),
    )
    .max(1000)
    .exactOptional(),
});

/** A rule for exports. It cannot refer to a cluster, because everything exported is our own. */
export const exportRule = ruleSchema
  .extend({
    to: z.array(text).min(1).max(1000).exactOptional(),
    except: z.array(siteName).min(1).max(1000).exactOptional(),
    calls: callers.exactOptional(),
    secrets: z.array(text).min(1).max(1000).exactOptional(),
  })
  .superRefine(checkNames(nameFields.filter((field) => field !== 'cluster')))
  .superRefine(checkChoice)
  .superRefine(checkCalls);

export const importRule = ruleSchema
  .extend({
    match: matchSchema.extend({ cluster: text.exactOptional() }).prefault({}),
    absence: absencePolicy.exactOptional(),
    unreachable: unreachablePolicy.exactOptional(),
    reserve: z.int().min(1).max(10_000).exactOptional(),
    merge: z.boolean().exactOptional(),
    via: z.enum(['pool']).exactOptional(),
  })
  .superRefine(checkNames(nameFields))
  .superRefine(checkChoice)
  .superRefine(checkCalls);

/** Rejects calls of services that do not cross, and two sources for the address of a copy. */
function checkCalls(
  rule: Pick<Rule, 'action' | 'calls' | 'via' | 'endpoints'>,
  context: z.RefinementCtx,
): void {
  const key = rule.via === undefined ? 'calls' : 'via';
  const input = rule[key] ?? false;
  const report = (expects: MessageKey): void =>
    context.addIssue({ code: 'custom', path: [key], params: { expects }, input });
  if (input === false) return;
  if (rule.action === 'exclude') report('config.expects.including-rule');
  else if (key === 'via' && (rule.endpoints ?? []).length > 0)
    report('config.expects.no-endpoints');
}

/**
 * Rejects effects that need whole services if the rule matches only some instances. Also rejects
 * invalid networks.
 */
function checkChoice(rule: z.output<typeof ruleSchema>, context: z.RefinementCtx): void {
  const { name: _name, match, action: _action, ...effects } = rule;
  const { property, address = '' } = match;
  const report = (path: readonly string[], expects: MessageKey, input: unknown): void =>
    context.addIssue({ code: 'custom', path: [...path], params: { expects }, input });
  if (isNetworkText(address) && readNetwork(address) === undefined) {
    report(['match', 'address'], 'config.expects.network', address);
  }
  if (property === undefined && match.address === undefined) return;
  for (const [effect, value] of Object.entries(effects)) {
    report([effect], 'config.expects.whole-services', value);
  }
}

interface NamingRule {
  readonly match: Readonly<Partial<Record<NameField, string>>>;
  readonly rename?: Readonly<Partial<Record<NameField, string>>>;
}

/** Rejects names with unknown placeholders. `fields` are the allowed ones. */
function checkNames(fields: readonly NameField[]) {
  return ({ match, rename = {} }: NamingRule, context: z.RefinementCtx): void => {
    for (const [name, input] of Object.entries(rename)) {
      const report = (params: object): void =>
        context.addIssue({ code: 'custom', path: ['rename', name], params, input });
      const placeholders = parseNameTemplate(input)?.filter((part) => typeof part !== 'string');
      if (placeholders?.every(({ field }) => fields.includes(field)) !== true) {
        const names = fields.map((field) => `{${field}}`).join(', ');
        report({ expects: 'config.expects.name-template', parameters: { names } });
        continue;
      }
      const starless = placeholders.find(({ field, star }) => star > countStars(match[field]));
      if (starless === undefined) continue;
      const { field, star } = starless;
      const parameters = { place: `{${field}.${star}}`, star, key: `match.${field}` };
      report({ expects: 'config.expects.name-star', parameters });
    }
  };
}

/** Rejects rewrites without effect or without a valid address. */
function checkRewrite(
  { from, to, ports = {} }: EndpointRewrite,
  context: z.RefinementCtx<EndpointRewrite>,
): void {
  const report = (path: readonly string[], input: unknown, expects: MessageKey): void =>
    context.addIssue({ code: 'custom', path: [...path], params: { expects }, input });
  for (const [port, other] of Object.entries(ports)) {
    if (!isPort(port) || !isPort(other)) {
      report(['ports', port], other, 'config.expects.port-map');
    }
  }
  const isNetwork = isNetworkText(from);
  if (!isNetwork && !from.includes('*')) return;
  const network = readNetwork(from);
  if (isNetwork && network === undefined) report(['from'], from, 'config.expects.network');
  if (isNetworkText(to)) {
    const other = readNetwork(to);
    const isSameSize = other?.family === 'ipv4' && other.prefix === network?.prefix;
    if (!isNetwork || !isSameSize) report(['to'], to, 'config.expects.same-network');
    return;
  }
  const placeholders = Array.from(to.matchAll(/\{(\d)\}/g), ([, star]) => Number(star));
  const isFilled = placeholders.every(
    (star) => star > 0 && star <= (isNetwork ? 0 : countStars(from)),
  );
  if (!isFilled || !/^[^\s/?#@]+$/.test(to)) report(['to'], to, 'config.expects.other-host');
}

function isPort(value: string | number): boolean {
  return /^\d{1,5}$/.test(String(value)) && Number(value) >= 1 && Number(value) <= 65_535;
}

function countStars(pattern = ''): number {
  return pattern.split('*').length - 1;
}
