// An error of OpenSSL or BoringSSL names a thread, a number, a source file and a line, with the actual problem in between.

const line =
  /[0-9A-F]+:error:[0-9A-F]+:[^:]*:[^:]*:([^:]+):[^:\s]*:\d+:(?:SSL alert number \d+)?\s*/g;

/** Returns the text with only the problem left of such lines. */
export function withoutOpenSslFrame(text: string): string {
  return text.replaceAll(line, '$1').trimEnd();
}
