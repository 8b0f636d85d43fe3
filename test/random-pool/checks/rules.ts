// Whether the rules that a daemon shows are those that were decided. `syncer calls` chooses for itself which rules it
// adds, so at a site that has used calls, only their meaning is compared.

import { isDeepStrictEqual } from 'node:util';
import type { Rule } from '../history.ts';
import { covers } from '../model/calls.ts';
import { servicesOf, type Decisions, type Model, type Site } from '../model/model.ts';

interface ShownRule extends Omit<Rule, 'match'> {
  readonly match?: Partial<Rule['match']>;
  readonly calls?: readonly string[];
  readonly via?: string;
}

export function areRulesKept(
  model: Model,
  site: Site,
  list: 'exports' | 'imports',
  shown: readonly ShownRule[],
): boolean {
  const meansTheSame = (decided: Decisions, other: Site, name: string): boolean =>
    servicesOf(list === 'exports' ? site : other).every((service) => {
      const rule = ruleFor(shown, service, name);
      if (!isDeepStrictEqual(effectOf(rule), effectOf(ruleFor(decided[list], service, name))))
        return false;
      const consent = covers(
        list === 'exports' ? decided.allowed : decided.requested,
        service,
        name,
        // The rules keep the names with which they were written.
        { ...other, renamed: {} },
      );
      const isShown = (each: string): boolean => {
        const { via, calls } = ruleFor(shown, service, each);
        return via === 'pool' || calls?.includes(each) === true;
      };
      // A command adds nothing where a rule has the site under its name before a rename.
      const isInherited = (each: string): boolean =>
        other.names.some(
          (one) => other.renamed[one] === each && (isShown(one) || isInherited(one)),
        );
      if (rule.action === 'exclude') return true;
      return isShown(name) ? consent !== 'no' : consent !== 'yes' || isInherited(name);
    });
  return site.decisions.some((decided) =>
    site.hasUsedCalls
      ? model.sites.every((other) =>
          other.names.every((name) => meansTheSame(decided, other, name)),
        )
      : isDeepStrictEqual(decided[list], shown),
  );
}

function ruleFor(rules: readonly ShownRule[], service: string, site: string): ShownRule {
  const fits = ({ match }: ShownRule): boolean =>
    (match?.service ?? service) === service && (match?.cluster ?? site) === site;
  return rules.find(fits) ?? { action: 'include' };
}

const effectOf = ({ action, to, except }: ShownRule): unknown => [action, to, except];
