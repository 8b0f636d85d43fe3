// Makes names from other machines safe to show, in a terminal and on the page.

/** Invisible characters, which can reverse a line or make two names look alike. Emoji need two of them. */
const invisible =
  /(?!\u200D|\uFE0F)\p{Default_Ignorable_Code_Point}|(?:\u200D|\uFE0F)(?<!(?:\p{Extended_Pictographic}\uFE0F?|\p{Emoji_Modifier}).)/gu;

/** Replaces invisible characters by a visible one. */
export function showInvisible(text: string): string {
  return text.replaceAll(invisible, '�');
}

/** Also replaces line ends, and characters that control a terminal. */
export function harmless(text: string): string {
  return showInvisible(text.replaceAll(/[\p{Cc}\p{Zl}\p{Zp}]/gu, ' '));
}
