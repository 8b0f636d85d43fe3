// Truncates, pads and wraps strings by their columns on a terminal: Chinese characters take two, combining marks none.

import widthOfAny from 'fast-string-width';

/** Created on first use, because that takes a tenth of a command's time. */
let segmenter: Intl.Segmenter | undefined;
/** Latin and Chinese letters, punctuation and our marks, of which each character stands alone. */
const simple = /^[ -\u024f\u2010-\u2027\u2190-\u27bf\u3000-\u3029\u4e00-\u9fff\uff01-\uff5e]*$/;

/** A long table measures hundreds of thousands of cells, and nearly all are ASCII. */
export function stringWidth(text: string): number {
  return /^[ -~]*$/.test(text) ? text.length : widthOfAny(text);
}

/** Splits a text into what readers see as characters. */
function graphemes(text: string): readonly string[] {
  if (simple.test(text)) return text.split('');
  segmenter ??= new Intl.Segmenter(undefined, { granularity: 'grapheme' });
  return Array.from(segmenter.segment(text), ({ segment }) => segment);
}

/** Cuts a text to `columns`, with an ellipsis if something is missing. */
export function truncate(text: string, columns: number): string {
  if (stringWidth(text) <= columns) return text;
  let kept = '';
  let width = 0;
  for (const segment of graphemes(text)) {
    const next = stringWidth(segment);
    if (width + next > columns - 1) break;
    kept += segment;
    width += next;
  }
  return columns > 0 ? `${kept}…` : '';
}

/** Cuts a text in its middle, so that names that differ only at the end stay distinguishable. */
export function truncateMiddle(text: string, columns: number): string {
  if (stringWidth(text) <= columns || columns < 3) return truncate(text, columns);
  const start = truncate(text, Math.ceil(columns / 2));
  const room = columns - stringWidth(start);
  const segments = graphemes(text);
  let end = '';
  for (let at = segments.length - 1; at >= 0; at--) {
    const longer = (segments[at] ?? '') + end;
    if (stringWidth(longer) > room) break;
    end = longer;
  }
  return start + end;
}

/** Fills a text up to `columns`. */
export function pad(text: string, columns: number, align: 'left' | 'right'): string {
  const blanks = ' '.repeat(Math.max(0, columns - stringWidth(text)));
  return align === 'left' ? text + blanks : blanks + text;
}

/** Breaks a text into lines of at most `columns`: at blanks, and anywhere between wide characters. */
export function wrap(text: string, columns: number): readonly string[] {
  const lines: string[] = [];
  let line = '';
  for (const piece of pieces(text)) {
    if (line !== '' && stringWidth(line) + stringWidth(piece.trimEnd()) > columns) {
      lines.push(line.trimEnd());
      line = '';
    }
    line += line === '' ? piece.trimStart() : piece;
  }
  if (line !== '') lines.push(line.trimEnd());
  return lines;
}

/** Words with the spaces after them. Each wide character is a piece of its own. */
function pieces(text: string): readonly string[] {
  const found: string[] = [];
  let word = '';
  for (const segment of graphemes(text)) {
    const wide = stringWidth(segment) === 2;
    const last = found.at(-1);
    if (isClosing(segment) && word === '' && last !== undefined) {
      found[found.length - 1] = last + segment;
      continue;
    }
    if (wide && word !== '' && !isClosing(segment)) {
      found.push(word);
      word = '';
    }
    word += segment;
    if (wide || segment === ' ') {
      found.push(word);
      word = '';
    }
  }
  if (word !== '') found.push(word);
  return found;
}

/** Chinese punctuation that must not begin a line. */
function isClosing(segment: string): boolean {
  return '，。；：！？）”’、》'.includes(segment);
}
