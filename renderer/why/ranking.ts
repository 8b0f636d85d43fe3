// Orders the results of the search, so that Enter takes the best match.

export interface Result {
  readonly kind:
    | 'managed'
    | 'site'
    | 'page'
    | 'service'
    | 'application'
    | 'address'
    | 'action'
    | 'setting'
    | 'question';
  readonly label: string;
  readonly hint?: string;
  /** Other names by which it is found: its key, synonyms, its label in English. */
  readonly names?: readonly string[];
  /** Its rank if the text is in none of its names. Without one, it is then left out. */
  readonly fallback?: number;
  /** It only comes before the question if the text has one of its `names` in full, so that Enter takes it by no accident. */
  readonly needsWholeWord?: boolean;
  /** Gets the text if Enter has taken this result without anybody choosing it. */
  readonly choose: (typed?: string) => void;
}

/** From the best. A setting that only mentions the text comes after the question about it. */
export const ranks = { exact: 0, start: 1, words: 2, part: 3, question: 4, mention: 5 } as const;
/** More would push the other kinds out of view. */
const maxOfKind = 6;

export function idOf({ kind, label, hint = '' }: Result): string {
  return `${kind} ${label} ${hint}`.trim();
}

/** Equally good results keep their order. */
export function bestFirst(typed: string, results: readonly Result[]): readonly Result[] {
  const counts = new Map<string, number>();
  return [...new Map(results.map((result) => [idOf(result), result])).values()]
    .map((result) => ({ result, rank: rankOf(typed, result) }))
    .filter(({ rank }) => rank < Infinity)
    .sort((a, b) => a.rank - b.rank)
    .map(({ result }) => result)
    .filter(({ kind }) => {
      const count = (counts.get(kind) ?? 0) + 1;
      counts.set(kind, count);
      return count <= maxOfKind;
    });
}

export function rankOf(typed: string, result: Result): number {
  const { kind, label, names = [], fallback = Infinity, needsWholeWord = false } = result;
  if (kind === 'question') return ranks.question;
  const text = plain(typed);
  const all = [label, ...names].map(plain);
  const parts = text.split(/\s+/);
  if (!parts.every((part) => all.some((name) => name.includes(part)))) return fallback;
  if (needsWholeWord && !names.some((name) => text.includes(plain(name)))) return ranks.mention;
  if (all.includes(text)) return ranks.exact;
  if (all.some((name) => name.startsWith(text))) return ranks.start;
  const words = all.flatMap((name) => name.split(/[^\p{L}\p{N}]+/u));
  return parts.every((part) => words.some((word) => word.startsWith(part)))
    ? ranks.words
    : ranks.part;
}

function plain(text: string): string {
  return text.normalize('NFKC').toLowerCase().trim();
}
