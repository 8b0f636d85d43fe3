// Finds sections of the manual. It compares substrings, because Chinese has no spaces between its words.

export interface Section {
  readonly locale: string;
  readonly url: string;
  /** Of its page. */
  readonly title: string;
  readonly heading: string;
  readonly text: string;
}

const maxResults = 40;

const wordsOf = (query: string): readonly string[] =>
  query.normalize('NFKC').toLowerCase().match(/\S+/g) ?? [];

/** Returns the sections that have every word, the best first. Those of another language only if `locale` has none. */
export function searchManual(
  sections: readonly Section[],
  query: string,
  locale: string,
): readonly Section[] {
  const words = wordsOf(query);
  const found = sections
    .map((section) => ({ section, score: scoreOf(section, words) }))
    .filter(({ score }) => score > 0)
    .sort((a, b) => b.score - a.score)
    .map(({ section }) => section);
  const own = found.filter((section) => section.locale === locale);
  return (own.length > 0 ? own : found).slice(0, maxResults);
}

function scoreOf({ title, heading, text }: Section, words: readonly string[]): number {
  const scoreOfWord = (word: string): number => {
    const countIn = (where: string, most: number): number =>
      Math.min(most, where.toLowerCase().split(word).length - 1);
    return 20 * countIn(heading, 1) + 6 * countIn(title, 1) + countIn(text, 5);
  };
  const scores = words.map(scoreOfWord);
  if (scores.length === 0 || scores.includes(0)) return 0;
  // The whole phrase counts more than its words.
  return scores.reduce((sum, score) => sum + score, 30 * scoreOfWord(words.join(' ')));
}

/** Returns the text around the first match. */
export function excerptOf(
  text: string,
  query: string,
): readonly [before: string, match: string, after: string] {
  const words = wordsOf(query);
  const lower = text.toLowerCase();
  const match = [words.join(' '), ...words].find((word) => lower.includes(word)) ?? '';
  const start = lower.indexOf(match);
  const end = start + match.length;
  return [
    start > 60 ? `… ${text.slice(start - 60, start).replace(/^\w* /, '')}` : text.slice(0, start),
    text.slice(start, end),
    text.length > end + 140
      ? `${text.slice(end, end + 140).replace(/ \w*$/, '')} …`
      : text.slice(end),
  ];
}
