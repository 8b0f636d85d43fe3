// Removes secrets from texts. Every error, status text and log line passes through here, because they may quote what
// a person typed or another program said.

export const redacted = '<redacted>';

const secretWord = String.raw`(?:passw(?:or)?d|passphrase|secret|token|authorization|(?:api|access)[-_]?key)`;

/** All stop at quotes and backslashes, so that JSON stays valid, and where the next match could begin, so that they take linear time. */
const patterns: readonly (readonly [RegExp, string])[] = [
  [/(:[/\\]{1,4})(?:(?!:\\)[^/\s"])*@/g, `$1${redacted}@`],
  // A password with a slash that was not escaped. After a port, the slash begins a path.
  [/(:\/\/)[^\s"/:@[<]*:(?!\d+[/?#])(?:(?!:\/\/)[^\s"])*@(?=[\w[])/g, `$1${redacted}@`],
  [/\b(Bearer|Basic) (?!auth|token\b|realm\b|error\b)[\w.~+/=-]{4,}/g, `$1 ${redacted}`],
  [new RegExp(String.raw`(${secretWord}": ?)"(?:[^"\\]|\\.)*"`, 'gi'), `$1"${redacted}"`],
  [new RegExp(String.raw`(${secretWord}\\": ?\\")[^"\\]*`, 'gi'), `$1${redacted}`],
  [
    new RegExp(String.raw`((?:${secretWord}|[?&](?:key|sig|sign))=)[^\s&"'\\]+`, 'gi'),
    `$1${redacted}`,
  ],
  // JSON Web Tokens.
  [/(?<![\w-])eyJ[\w-]{8,}\.[\w-]+\.[\w-]*/g, redacted],
  [/(-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----)[^"-]+/g, `$1${redacted}`],
];
/** Most texts are names, which none of the patterns can match. */
const mayMatch = /[@="]|Bearer |Basic |eyJ|-----/;

/** Shorter values would also match harmless text, and protect nothing. */
const minSecretLength = 4;

/** Replaces the values of `secrets`, and everything that looks like a secret. */
export function redact(
  text: string,
  secrets: readonly string[] = [],
  minLength = minSecretLength,
): string {
  let result = text;
  const found = secrets.filter((secret) => secret.length >= minLength && text.includes(secret));
  // The longest first, because one may contain another.
  for (const secret of found.sort((left, right) => right.length - left.length)) {
    result = result.replaceAll(secret, redacted);
  }
  if (!mayMatch.test(result)) return result;
  for (const [pattern, replacement] of patterns) result = result.replace(pattern, replacement);
  return result;
}

/** Returns the values with their texts redacted. */
export function redactValues<Values extends Readonly<Record<string, unknown>>>(
  values: Values,
  secrets: readonly string[] = [],
): Values {
  const entries = Object.entries(values).map(([name, value]) => [
    name,
    typeof value === 'string' ? redact(value, secrets) : value,
  ]);
  return Object.fromEntries(entries) as Values;
}

const secretName = new RegExp(`${secretWord}$|credentials$`, 'i');

/** Whether a key, header or variable of this name usually holds a secret. */
export function isSecretName(name: string): boolean {
  return secretName.test(name);
}
