// Recognises a configuration file that was emptied or truncated, as by a full disk or a failed template. It is often
// still valid YAML, so it is compared with an outline of its last version, which holds no values and so no secrets.

/** For each line, its beginning up to the first colon, and its length. */
export type Outline = readonly (readonly [head: string, length: number])[];

/** What is remembered of a file. */
export interface FileVersion {
  readonly outline: Outline;
  /** The keys that it set. Versions before 0.3.0 recorded only the outline. */
  readonly keys?: readonly string[] | undefined;
}

/** Without these keys, a site keeps its registry, shares no more, and lets in nobody else. The data directory has its name. */
const harmlessKeys = [
  ...['log', 'metrics', 'notify', 'objectives', 'canary', 'reach', 'ui.bind', 'ui.url'],
  ...['registry.pollMinMs', 'registry.maxReadShare', 'gossip.profile', 'gossip.rejoinAfterLeave'],
  ...['clusterName', 'gossip.join', 'gossip.advertise', 'rpc.advertise'],
];

/** Whether a text has nothing but comments. `{}` is not blank: it asks for all defaults. */
export function isBlank(text: string): boolean {
  return text.split('\n').every((line) => /^[\s\0]*(?:---|\.\.\.)?\s*(?:#|$)/.test(line));
}

/** Returns the outline of a text; it is empty if the text is blank. */
export function outlineOf(text: string): Outline {
  if (isBlank(text)) return [];
  return linesOf(text).map((line) => [/^\s*(?:[\w.]+:|.?)/.exec(line)?.[0] ?? '', line.length]);
}

/** Returns what has happened to a file since this version. A cut at the end of a line looks like an edit. */
export function damageOf(
  text: string,
  { outline: before, keys }: FileVersion,
): 'emptied' | 'truncated' | undefined {
  if (before.length === 0) return undefined;
  if (isBlank(text)) return (keys ?? keysIn(before)).every(isHarmless) ? undefined : 'emptied';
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

function isHarmless(key: string): boolean {
  return harmlessKeys.some((harmless) => `${key}.`.startsWith(`${harmless}.`));
}

/** A line that its beginning does not explain, as in JSON, counts as its whole group, which is `''` at the top. */
function keysIn(outline: Outline): readonly string[] {
  const lines = outline.filter(
    ([head, length]) => !/^\s*#?$/.test(head) && !(head === '-' && length === '---'.length),
  );
  const [first] = lines;
  // The record of 0.1.0 has such an outline for a file with rules.
  if (first === undefined) return ['rules'];
  if (lines.length === 1 && first[0] === '{' && first[1] === '{}'.length) return [];
  let parents: readonly { readonly indent: number; readonly name: string }[] = [];
  return lines.flatMap(([head, length]) => {
    const indent = head.search(/\S/);
    const name = /[\w.]+(?=:)/.exec(head)?.[0];
    // The items of a list need not be indented more than its key.
    const depth = head.endsWith('-') ? indent + 1 : indent;
    parents = parents.filter((parent) => parent.indent < depth);
    if (name !== undefined) parents = [...parents, { indent, name }];
    const hasNoValue = name !== undefined && length === head.length;
    return hasNoValue ? [] : parents.map((parent) => parent.name).join('.');
  });
}

function linesOf(text: string): string[] {
  return text.split(/\r?\n/);
}
