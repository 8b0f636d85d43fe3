// Runs a command line and returns its exit code. All errors are printed here.

import { readFileSync } from 'node:fs';
import { harmless } from '../../proto/text/harmless.ts';
import { asSyncerError, describeError, SyncerError } from '../../proto/errors.ts';
import type { Translate } from '../../proto/text/message-types.ts';
import { redact, redactValues } from '../../proto/text/redact.ts';
import {
  englishCatalogue,
  pickLocale,
  translatorOf,
  type Locale,
} from '../../proto/text/translator.ts';
import { isGoSyncerFlag } from '../config/go-syncer/keys.ts';
import { keepingAlive } from '../support/keep-alive.ts';
import { commands } from './commands.ts';
import { processIo, type CliIo } from './io.ts';
import { runProgram } from './program.ts';
import { secretsForErrors } from './secret-arguments.ts';

/** Runs a command line (without node and script) and returns the exit code. Never throws. */
export async function runCli(typed: readonly string[], io: CliIo = processIo()): Promise<number> {
  const argv = withDaemonFirst(typed.map(withPlainDashes));
  const locale = pickLocale(languageIn(argv), io.environment, io.systemLocale);
  const json = argv.includes('--json');
  const translate = await loadTranslator(locale);
  const t: Translate = json ? translate : (key, parameters) => harmless(translate(key, parameters));
  try {
    return await keepingAlive(() =>
      runProgram(commands, argv, { io, t, locale, version: productVersion() }),
    );
  } catch (thrown) {
    const error = withReason(asSyncerError(thrown));
    // Not an error: the person pressed Ctrl-C.
    if (error.code === 'request.cancelled' && io.interrupt.aborted) return 0;
    const { code, parameters, cause } = withTypedOption(error, argv);
    printError(
      new SyncerError(code, redactValues(parameters, await secretsForErrors(argv)), cause),
      json,
      io,
      t,
    );
    return error.exitCode;
  }
}

/** Who hears that no daemon runs would try to start it, which a machine that has stopped for good refuses. */
function withReason(error: SyncerError): SyncerError {
  const { cause } = error;
  return cause instanceof SyncerError && cause.code === 'pool.dismissed' ? cause : error;
}

/** Loads a language other than English only for those who read it. */
async function loadTranslator(locale: Locale): Promise<Translate> {
  if (locale === 'en') return translatorOf(locale, englishCatalogue);
  return (await import('../../proto/text/translate.ts')).createTranslator(locale);
}

/** Restores the dashes of a flag that a word processor or chat has replaced by a long dash. */
function withPlainDashes(word: string): string {
  return word.replace(/^-?[\u2010-\u2015\u2212\uFF0D]+-?(?=[a-z])/, word.length === 2 ? '-' : '--');
}

/** The Go syncer also took its flags before the word `daemon`. */
function withDaemonFirst(argv: readonly string[]): readonly string[] {
  let at = 0;
  while (isGoSyncerFlag(argv[at] ?? '')) at += argv[at]?.includes('=') === true ? 1 : 2;
  return argv[at] === 'daemon' ? ['daemon', ...argv.toSpliced(at, 1)] : argv;
}

/** Names the option that a person typed before a wrong value, where the daemon names the field of its API. */
function withTypedOption(error: SyncerError, argv: readonly string[]): SyncerError {
  const { argument, value } = error.parameters;
  // The daemon only sees the time that a duration means.
  const isTime = argument === 'for_ms' || argument === 'until_ms';
  const at = isTime ? argv.indexOf('--for') + 1 : argv.indexOf(String(value));
  const typed = argv[at - 1];
  const isTyped = error.code === 'request.wrong-argument' && typed?.startsWith('--') === true;
  if (!isTyped) return error;
  const message = { argument: typed, value: argv[at] ?? '' };
  return new SyncerError(error.code, { ...error.parameters, ...message }, error.cause);
}

function printError(error: SyncerError, json: boolean, io: CliIo, t: Translate): void {
  const { text, remedy } = describeError(error, t);
  if (json) {
    const { code, parameters } = error;
    io.error(`${JSON.stringify({ error: { code, text, remedy, parameters } })}\n`);
    return;
  }
  io.error(`${text}\n${remedy}\n`);
  if (error.code === 'internal.bug' && error.cause instanceof Error) {
    io.error(`${redact(error.cause.stack ?? '')}\n`);
  }
}

/** Returns the value of `--lang`, which commander's own texts need before it parses the line. */
function languageIn(argv: readonly string[]): string | undefined {
  const at = argv.findIndex((word) => word === '--lang' || word.startsWith('--lang='));
  const word = argv[at];
  if (word === undefined) return undefined;
  return word === '--lang' ? argv[at + 1] : word.slice('--lang='.length);
}

/** The package.json beside the bundle, or that of the repository. */
function productVersion(): string {
  for (const up of ['./package.json', '../../package.json']) {
    try {
      const parsed: unknown = JSON.parse(readFileSync(new URL(up, import.meta.url), 'utf8'));
      if (typeof parsed === 'object' && parsed !== null && 'version' in parsed) {
        return String(parsed.version);
      }
    } catch {
      // Not there. Look one folder further up.
    }
  }
  return 'unknown';
}
