// Recognises a configuration file that was emptied or truncated, as by a full disk or a failed template. It is often
// still valid YAML, so it is compared with an outline of its last version, which holds no values and so no secrets.

/** For each line, its beginning up to the first colon, and its length. */
export type Outline = readonly (readonly [head: string, length: number])[];

/** Whether a text has nothing but comments. `{}` is not blank: it asks for all defaults. */
export function isBlank(text: string): boolean {
  return text.split('\n').every((line) => /^[\s\0]*(?:---|\.\.\.)?\s*(?:#|$)/.test(line));
}

/** Returns the outline of a text; it is empty if the text is blank. */
export function outlineOf(text: string): Outline {
  if (isBlank(text)) return [];
  return linesOf(text).map((line) => [/^\s*(?:[\w.]+:|.?)/.exec(line)?.[0] ?? '', line.length]);
}

/** Returns what has happened to a file since it had this outline. A cut at the end of a line looks like an edit. */
export function damageOf(text: string, before: Outline): 'emptied' | 'truncated' | undefined {
  if (before.length === 0) return undefined;
  if (isBlank(text)) return 'emptied';
  const lines = linesOf(text);
  const rest = lines.pop() ?? '';
  const [head = '', length = 0] = before[lines.length] ?? [];
  const isCut =
    rest !== '' &&
    rest.length < length &&
    // The last line of the outline had no line end either, so its absence says nothing.
    lines.length < before.length - 1 &&
    (rest.startsWith(head) || head.startsWith(rest)) &&
    lines.every((line, at) => line.length === before[at]?.[1]);
  return isCut ? 'truncated' : undefined;
}

function linesOf(text: string): string[] {
  return text.split(/\r?\n/);
}
