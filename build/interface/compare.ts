// Finds what a change breaks, from the facts of the last release and those of the source.
//
// Most facts are offers: the product has a flag, a key or a field. They break by disappearing. A fact with the word
// `requires` is a demand on the user, which breaks by appearing.

import type { Change } from '../../proto/compatibility.ts';

type Row = Pick<Change, 'replaces'> & { readonly since: string };

export interface Release {
  readonly version: string;
  readonly facts: readonly string[];
}

export interface Break {
  readonly fact: string;
  readonly kind: 'gone' | 'demanded';
}

const demand =
  /^(?<subject>.+) requires (?<what>.+?)(?: (?<bound>at least|at most) (?<limit>-?[\d.]+))?$/;

export function findBreaks(
  release: Release,
  facts: readonly string[],
  changes: readonly Row[],
): readonly Break[] {
  const [present, released] = [new Set(facts), new Set(release.facts)];
  // A row that was released has done its work, and must not excuse a second change of the same line.
  const excused = new Set(
    changes.flatMap(({ since, replaces = [] }) =>
      isAfter(since, release.version) ? replaces : [],
    ),
  );
  const gone = release.facts.filter((fact) => !present.has(fact) && !demand.test(fact));
  const demanded = facts.filter((fact) => !released.has(fact) && demandsMore(fact, release.facts));
  return [
    ...gone.map((fact) => ({ fact, kind: 'gone' as const })),
    ...demanded.map((fact) => ({ fact, kind: 'demanded' as const })),
  ].filter(({ fact }) => !excused.has(fact));
}

/** Whether this is a demand on something that was released, and no released demand was as strict. */
function demandsMore(fact: string, released: readonly string[]): boolean {
  const now = demand.exec(fact)?.groups;
  if (now === undefined) return false;
  const ofSubject = released.filter(
    (line) => line === now.subject || line.startsWith(`${now.subject} `),
  );
  const isAsStrict = (line: string): boolean => {
    const then = demand.exec(line)?.groups;
    if (then === undefined || ['subject', 'what', 'bound'].some((part) => then[part] !== now[part]))
      return false;
    const raised = Number(now.limit) - Number(then.limit);
    return now.bound === 'at most' ? raised >= 0 : raised <= 0;
  };
  return ofSubject.length > 0 && !ofSubject.some(isAsStrict);
}

function isAfter(version: string, other: string): boolean {
  return version.localeCompare(other, 'en', { numeric: true }) > 0;
}

/** Names each line, what the source has in its place, and the remedy. */
export function explain(
  breaks: readonly Break[],
  release: Release,
  facts: readonly string[],
): string {
  const released = new Set(release.facts);
  const added = facts.filter((fact) => !released.has(fact));
  const lines = breaks.flatMap(({ fact, kind }) => {
    if (kind === 'demanded') return [`  new demand: ${fact}`];
    const start = fact.slice(0, fact.lastIndexOf(' ') + 1);
    const inPlace = added.filter((other) => other.startsWith(start)).slice(0, 3);
    return [`  gone:       ${fact}`, ...inPlace.map((other) => `    now:      ${other}`)];
  });
  return [
    `This change breaks the interface of ${release.version} (build/interface/released.txt):`,
    ...lines,
    'Keep what was released. If it must change, add a row to `changes` in proto/compatibility.ts, keep the old',
    'behaviour at older levels, and list these lines in its `replaces`. Do not edit released.txt.',
  ].join('\n');
}
