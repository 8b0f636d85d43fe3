// The error that carries a code of error-table.ts, and its text for people.

import { errorMessage } from './error-message.ts';
import { errorTable, exitCodes, type ErrorCode } from './error-table.ts';
import { redactValues } from './text/redact.ts';
import { fileErrors } from './text/system-reason.ts';
import { englishCatalogue, translatorOf } from './text/translator.ts';
import type { MessageKey, MessageParameters, Translate } from './text/translate.ts';
import { shellWord } from './text/typed-text.ts';

export * from './error-table.ts';

/** Returns the keys of an error's text and remedy. Fails to compile for a code without messages. */
export function errorMessageKeys(code: ErrorCode): {
  readonly text: MessageKey;
  readonly remedy: MessageKey;
} {
  return { text: `errors.${code}.text`, remedy: `errors.${code}.remedy` };
}

/** Whether a text (of a gRPC trailer, say) is a code of the table. */
export function isErrorCode(text: string): text is ErrorCode {
  return Object.hasOwn(errorTable, text);
}

const english = translatorOf('en', englishCatalogue, 'verbatim');

/** An error of the table. `message` is its English text, for logs; people get `describeError`. */
export class SyncerError extends Error {
  override readonly name = 'SyncerError';
  readonly code: ErrorCode;
  readonly parameters: MessageParameters;

  constructor(code: ErrorCode, given: MessageParameters = {}, cause?: unknown) {
    const parameters = redactValues(given);
    super(
      english(
        errorMessageKeys(code).text,
        withPlainReason({ ...optionalParameters[code], ...parameters }, english),
      ),
      cause === undefined ? {} : { cause },
    );
    this.code = code;
    this.parameters = parameters;
  }

  /** The process' exit code when this error ends it. */
  get exitCode(): number {
    return exitCodes[errorTable[this.code].exit];
  }
}

/**
 * Returns the error for an argument of a request or command that cannot be used. For what people type into a form,
 * `expected` is a message, which each reader gets in their language.
 */
export function wrongArgument(
  argument: string,
  value: string | number,
  expected: string | { readonly key: MessageKey },
  cause?: unknown,
): SyncerError {
  const words: Record<string, string> =
    typeof expected === 'string'
      ? { expected }
      : { expected: english(expected.key), expects: JSON.stringify(expected) };
  return new SyncerError('request.wrong-argument', { argument, value, ...words }, cause);
}

/** Names that remedies have in commands to copy. A shell would take one with blanks apart. */
const inCommands: ReadonlySet<string> = new Set(['site', 'node', 'name', 'first']);

/** Defaults for the parameters that only some causes of an error have. */
const optionalParameters: Partial<Record<ErrorCode, MessageParameters>> = {
  'invite.unreachable': { proxy: 'unknown', cause: 'other' },
  'manage.away': { cause: 'away' },
  'registry.replaced': { whose: 'none' },
};

/** Returns what is wrong and what to do, in the translator's language. */
export function describeError(
  error: { readonly code: ErrorCode; readonly parameters: MessageParameters },
  translate: Translate,
): { readonly text: string; readonly remedy: string } {
  const keys = errorMessageKeys(error.code);
  const given = { ...optionalParameters[error.code], ...error.parameters };
  const parameters = withPlainReason(redactValues(given), translate);
  const words = Object.entries(parameters).map(([name, value]) => [
    name,
    inCommands.has(name) ? shellWord(String(value)) : value,
  ]);
  const { atMachine: node } = parameters;
  const text = translate(keys.text, parameters);
  return {
    text: node === undefined ? text : translate('remote.at-machine', { node, text }),
    remedy: translate(keys.remedy, Object.fromEntries(words) as MessageParameters),
  };
}

const unusable = [
  ...['other-content', 'locked-key', 'other-pair'],
  ...['a-file', 'empty', 'too-large'],
];

/** Translates the reason why a file cannot be used, if it is one of ours or a known error of Node. */
function withPlainReason(parameters: MessageParameters, translate: Translate): MessageParameters {
  const key = reasonKeyOf(parameters);
  const expected = expectedIn(parameters, translate);
  if (key === undefined) return { ...parameters, ...expected };
  return { ...parameters, ...expected, reason: translate(key, parameters) };
}

/** Returns what a value may be, if the error has that as a message of its own, in JSON. */
function expectedIn({ expects }: MessageParameters, translate: Translate): MessageParameters {
  if (typeof expects !== 'string') return {};
  const { key, parameters } = JSON.parse(expects) as Readonly<{
    key: MessageKey;
    parameters: MessageParameters;
  }>;
  return { expected: translate(key, parameters) };
}

/** Returns the message for that reason, if there is one. */
export function reasonKeyOf(parameters: MessageParameters): MessageKey | undefined {
  const reason = String(parameters.reason);
  const word = [...unusable, ...fileErrors].find(
    (one) => reason === one || reason.startsWith(`${one}: `),
  );
  return word === undefined ? undefined : (`config.unusable.${word}` as MessageKey);
}

/** Returns a thrown value as a `SyncerError`; anything unexpected becomes `internal.bug`. */
export function asSyncerError(thrown: unknown): SyncerError {
  if (thrown instanceof SyncerError) return thrown;
  const detail = errorMessage(thrown);
  return new SyncerError('internal.bug', { detail }, thrown);
}
