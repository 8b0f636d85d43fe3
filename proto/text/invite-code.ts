// What the daemon and the page both know of the code of `syncer invite`: its letters, and how long it is.

/** How many machines one code can admit. Members accept 1,000 statements of one syncer, and it needs some to expel. */
export const maxUses = 500;

/** Without I, L, O and U, which are mistaken for others (Crockford's base 32). */
export const codeLetters = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';

/** A mail program may have wrapped the code. */
const withinText =
  /(?:syncer\s+join\s+|--invitation[\s=]+|"code":\s*")((?:(?! --)[^"\r\n])+(?:\r?\n *[\dA-Z-]+ *$)*)/m;

/** Returns the code in the output of `syncer invite` or in a line that uses it, and any other text as it is. */
export function codeIn(text: string): string {
  return withinText.exec(text)?.[1]?.trim() ?? text;
}

/** Returns the letters and digits of a code as somebody has pasted or typed it. */
export function plainCode(typed: string): string {
  return (
    typed
      // Full-width letters and digits are the same ones.
      .normalize('NFKC')
      .toUpperCase()
      .replaceAll(/[^0-9A-Z]/g, '')
      .replaceAll('O', '0')
      .replaceAll(/[IL]/g, '1')
  );
}

/** Returns a code for a line that people run. It may come from a stolen site. */
export function codeWord(code: string): string {
  return code.replaceAll(/[^0-9A-Z-]/g, '');
}

/** Returns how long a whole code is: two bytes come before its content, and two after it. */
export function sizeOfCode(contentBytes: number): {
  readonly bytes: number;
  readonly letters: number;
} {
  const bytes = contentBytes + 4;
  return { bytes, letters: Math.ceil((bytes * 8) / 5) };
}
