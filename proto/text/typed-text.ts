// Cleans up typed values: removes invisible spaces and the quotes of an env file or word processor, and replaces the
// punctuation of a Chinese keyboard.

type Variables = Readonly<Record<string, string | undefined>>;

/** All kinds of spaces, and characters without width: joiners, direction marks, byte order marks. */
const blank = '[\\s\\u00AD\\u200B-\\u200F\\u202A-\\u202E\\u2060\\uFEFF]';
const outerBlanks = new RegExp(`^${blank}+|${blank}+$`, 'gu');
const blanks = new RegExp(`${blank}+`, 'gu');

const quotes: ReadonlyMap<string, string> = new Map([
  ['"', '"'],
  ["'", "'"],
  ['`', '`'],
  ['“', '”'],
  ['”', '”'],
  ['„', '“'],
  ['‘', '’'],
  ['’', '’'],
  ['«', '»'],
  ['「', '」'],
  ['『', '』'],
  ['＂', '＂'],
  ['＇', '＇'],
  // Mail programs put an address in these.
  ['<', '>'],
]);

/** Returns the text without blanks and line ends around it. */
export function withoutOuterBlanks(text: string): string {
  return text.replaceAll(outerBlanks, '');
}

/** Returns the text without a pair of quotes around the whole of it. */
export function withoutQuotes(text: string): string {
  const bare = withoutOuterBlanks(text);
  const first = bare.charAt(0);
  const isQuoted = bare.length > 1 && quotes.get(first) === bare.at(-1);
  // `"a","b"` are two texts.
  return isQuoted && !bare.slice(1, -1).includes(first)
    ? withoutOuterBlanks(bare.slice(1, -1))
    : bare;
}

/** Removes a single quote mark without a partner. */
export function withoutStrayQuote(text: string): string {
  const inner = text.replace(/^["“”„]|["“”]$/, '');
  return /["“”„]/.test(inner) || inner === '' ? text : inner;
}

/** Replaces a leading `~`, `$HOME` or another variable, which no shell has done in a file. */
export function expandedPath(text: string, variables: Variables): string {
  const plain = text.replace(/^file:\/\/(?=\/)/i, '');
  const match = /^(?:~|\$(\w+)|\$\{(\w+)\}|%(\w+)%)(?=$|[/\\])/.exec(plain);
  if (match === null) return plain;
  const name = match[1] ?? match[2] ?? match[3];
  const value = name === undefined ? (variables.HOME ?? variables.USERPROFILE) : variables[name];
  return value === undefined || value === '' ? plain : value + plain.slice(match[0].length);
}

/** Returns a path without the quotes of an env file, and with `~` or a variable at its start replaced. */
export function pathMeant(typed: string, variables: Variables): string {
  return expandedPath(withoutStrayQuote(withoutQuotes(typed)), variables);
}

/** Returns the text with full-width letters, digits and punctuation as ordinary ones. */
export function withPlainSigns(text: string): string {
  return text.normalize('NFKC').replaceAll('。', '.').replaceAll('、', ',');
}

/**
 * Returns the words of a list as typed: between commas, semicolons or blanks, in brackets or not, each perhaps in
 * quotes. A blank beside a colon or a slash is inside an address.
 */
export function wordsOf(text: string): readonly string[] {
  return (
    withoutBrackets(withPlainSigns(withoutQuotes(text)))
      .replaceAll(blanks, ' ')
      .replaceAll(/ *([:/]+) */g, '$1')
      .split(/[\s,;]+/)
      // A full stop behind an address, and the dash of a list without its blank.
      .map((word) => withoutQuotes(word).replace(/(?<=\d)\.$|^-(?=\w)/g, ''))
      .filter((word) => word !== '')
  );
}

/** `[a, b]` is a list, `[::1]:80` an address. */
export function withoutBrackets(text: string): string {
  return /^\[.*\]$/s.test(text) && !/^\[[\da-fA-F]*:[\da-fA-F:.]+\]/.test(text)
    ? text.slice(1, -1)
    : text;
}

/** An address without a scheme means HTTP. */
export function withScheme(address: string): string {
  return address.includes('://') ? address : `http://${address}`;
}

/** Returns `http://host` out of `http:/host`, `http:\\host` and `HTTP://host`. */
export function withPlainScheme(text: string): string {
  return text
    .replaceAll('\\', '/')
    .replace(/^(https?:\/*)+(?=https?:)/i, '')
    .replace(
      /^(https?)(?::\/*|\/\/)(?=[^/])/i,
      (_, scheme: string) => `${scheme.toLowerCase()}://`,
    );
}

/** Returns the address with this port where it names none; an https one keeps its own 443, that of proxies. */
export function withDefaultPort(url: string, port: number): string {
  return url.replace(/^(http:\/\/(?:\[[^\]]*\]|[^/:?#]+))(?=$|[/?#])/i, `$1:${port}`);
}

/** Returns a text as a word of a command line: quoted if a shell would take it apart. */
export function shellWord(text: string): string {
  return /^[\p{L}\p{N}_.:/,@+-]+$/u.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;
}
