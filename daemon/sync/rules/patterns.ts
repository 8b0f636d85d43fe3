// The patterns of rules. Pure.

/**
 * Compiles a pattern in which `?` matches one character and `*` any number. The returned function gives what each `*`
 * matched, earlier ones as little as possible, or `undefined` if the text does not match. Unlike a regular
 * expression, it takes linear time per `*`: no pattern can make it backtrack without end.
 */
export function compilePattern(pattern: string): (text: string) => readonly string[] | undefined {
  if (!/[*?]/.test(pattern)) return (text) => (text === pattern ? [] : undefined);
  // Most texts do not match, and lack a piece.
  const pieces = pattern.split(/[*?]+/).filter((piece) => piece !== '');
  return (text) => {
    for (const piece of pieces) if (!text.includes(piece)) return undefined;
    const stars: { readonly from: number; to: number }[] = [];
    let textIndex = 0;
    let patternIndex = 0;
    let starIndex = -1;
    while (textIndex < text.length) {
      const wanted = pattern[patternIndex];
      const star = stars.at(-1);
      if (wanted === '*') {
        starIndex = patternIndex++;
        stars.push({ from: textIndex, to: textIndex });
      } else if (wanted !== undefined && (wanted === '?' || wanted === text[textIndex])) {
        patternIndex++;
        textIndex++;
      } else if (star !== undefined) {
        patternIndex = starIndex + 1;
        textIndex = ++star.to;
      } else {
        return undefined;
      }
    }
    while (pattern[patternIndex] === '*') {
      patternIndex++;
      stars.push({ from: textIndex, to: textIndex });
    }
    return patternIndex === pattern.length
      ? stars.map(({ from, to }) => text.slice(from, to))
      : undefined;
  };
}
