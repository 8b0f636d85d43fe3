// Splits a line of YAML for colouring. It need not be exact, because the pieces always add up to the line. Pure.

export interface Token {
  readonly text: string;
  readonly kind: 'key' | 'comment' | 'wrong' | 'value';
}

const pieces = /'[^']*'|"[^"]*"|(?<=^|\s)#.*|[\w.-]+:(?=\s|$)|[^\s,[\]{}]+|./gsu;

/** `wrong` are the names to mark. */
export function tokensOf(line: string, wrong: readonly string[]): readonly Token[] {
  return (line.match(pieces) ?? []).map((text) => {
    if (text.startsWith('#')) return { text, kind: 'comment' };
    if (text.endsWith(':')) return { text, kind: 'key' };
    return { text, kind: wrong.includes(text.replace(/^(['"])(.*)\1$/, '$2')) ? 'wrong' : 'value' };
  });
}
