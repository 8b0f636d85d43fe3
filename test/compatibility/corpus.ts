// Rules and instances, and what the rules decide at each compatibility level (corpus.yaml).

import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import type { Level } from '../../proto/compatibility.ts';
import { defaultRules, type Rule } from '../../daemon/model/rules.ts';
import type { Instance, Service } from '../../daemon/model/service.ts';
import { defaultKey } from '../../daemon/registry/codec/service-ids.ts';
import { blankService } from '../../daemon/sync/rules/copy.ts';
import type { rewriteEndpoints } from '../../daemon/sync/rules/rewrites.ts';
import type { choiceFor, compileRules } from '../../daemon/sync/rules/rules.ts';

export interface Case {
  readonly name: string;
  readonly rules: readonly Rule[];
  /** The name of a list of instances. */
  readonly of: string;
  /** By level, the instances that cross. A level that is missing decides like the one before it. */
  readonly crosses: Readonly<Partial<Record<Level, readonly string[]>>>;
}

interface Sample extends Partial<Pick<Service, 'name' | 'app' | 'tags' | 'properties'>> {
  readonly endpoints?: readonly string[];
}

/** The functions that decide, of this version or of a released one. */
export interface Deciding {
  readonly compileRules: typeof compileRules;
  readonly choiceFor: typeof choiceFor;
  readonly rewriteEndpoints: typeof rewriteEndpoints;
}

const corpus = parse(readFileSync(new URL('corpus.yaml', import.meta.url), 'utf8')) as {
  readonly instances: Readonly<Record<string, Readonly<Record<string, Sample>>>>;
  readonly cases: readonly Case[];
};
export const { cases } = corpus;

export function recorded(
  { crosses }: Case,
  level: Level,
  levels: readonly Level[],
): readonly string[] | undefined {
  const upTo = levels.slice(0, levels.indexOf(level) + 1);
  return upTo.map((each) => crosses[each]).findLast((found) => found !== undefined);
}

/** Returns the label of each instance that crosses, with whatever the rules change about it. */
export function decide(
  { rules, of }: Case,
  compatibility: Level,
  code: Deciding,
): readonly string[] {
  const compiled = code.compileRules({ ...defaultRules, import: rules, compatibility });
  return Object.entries(corpus.instances[of] ?? {}).flatMap(([label, sample]) => {
    const { endpoints = ['rest://10.0.0.1:80'], ...named } = sample;
    const service: Service = { ...blankService, ...defaultKey, name: label, ...named };
    const instance = { endpoints, hostName: '', properties: {} } as Partial<Instance> as Instance;
    const verdict = compiled.importVerdict(service, 'shanghai');
    if (!code.choiceFor(verdict, instance, service).included) return [];
    const renamed = verdict.rename?.(service, 'shanghai') ?? service;
    const before = {
      ...service.properties,
      app: service.app,
      name: service.name,
      at: endpoints.join(),
    };
    const after = {
      ...renamed.properties,
      app: renamed.app,
      name: renamed.name,
      at: code.rewriteEndpoints(instance, verdict.endpoints).endpoints.join(),
    };
    const changed = Object.entries(after).filter(
      ([key, value]) => Reflect.get(before, key) !== value,
    );
    return [label, ...changed.map((pair) => pair.join('='))].join(' ');
  });
}
