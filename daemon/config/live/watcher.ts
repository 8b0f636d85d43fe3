// Follows the configuration file while the daemon runs: applies what can be applied at once, and reports the rest. A
// file that is wrong, gone or half written changes nothing.

import { statSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { createTranslator } from '../../../proto/text/translate.ts';
import { describeProblem } from '../problems.ts';
import type { ConfigStatus } from './types.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';

/** How often the file is checked. Polled, because mounted settings are swapped by links. */
const checkIntervalMs = 2_000;

const english = createTranslator('en', 'verbatim');

export interface FollowedFile {
  readonly file: string;
  /** Whether it has changed rules that are still to be judged: from before the start, or because etcd was away. */
  readonly hasPendingRules: () => boolean;
  /** Whether the changes can be judged now. */
  readonly canReload: () => boolean;
  /** Applies the file as it is now, and returns the result. */
  readonly reload: () => Promise<ConfigStatus>;
}

/** Follows the file. Returns a function that ends this. */
export function followConfig(
  { file, hasPendingRules, canReload, reload }: FollowedFile,
  parts: { readonly clock: Clock; readonly logger: Logger },
): () => void {
  // Without a file, flags and variables may have changed before the start.
  if (file === '' && !hasPendingRules()) return () => undefined;
  let loaded = stampOf(file);
  let seen = loaded;
  let last: ConfigStatus | undefined;
  let timer: Timer | undefined;
  const check = async (): Promise<void> => {
    const stamp = stampOf(file);
    const isChanged = stamp !== loaded;
    const isDue = isChanged || (hasPendingRules() && (last?.problems ?? []).length === 0);
    // Only a file that has stopped changing is read: an editor may still be writing.
    if (isDue && stamp === seen && canReload()) {
      loaded = stamp;
      const status = await reload();
      if (isChanged || !isDeepStrictEqual(status, last)) report(status, parts.logger, file);
      last = status;
    }
    seen = stamp;
    if (timer !== undefined) timer = parts.clock.after(checkIntervalMs, () => void check());
  };
  timer = parts.clock.after(checkIntervalMs, () => void check());
  return () => {
    timer?.cancel();
    timer = undefined;
  };
}

function report(
  { problems, restartKeys, waiting, rules }: ConfigStatus,
  logger: Logger,
  file: string,
): void {
  if (problems.length > 0) {
    const texts = problems.map((configError) => describeProblem(configError, english).text);
    logger.warn(
      { file, mistakes: texts },
      `the changed configuration is not used: ${texts.join(' ')}`,
    );
    return;
  }
  logger.info({ file, restartKeys }, 'the configuration was read again');
  if (restartKeys.length > 0) {
    logger.warn({ restartKeys }, `these keys wait for a restart: ${restartKeys.join(', ')}`);
  }
  const { doubt, unshared } = rules ?? {};
  if (waiting > 0 || doubt !== undefined) {
    logger.warn({ copies: waiting, doubt }, 'the changed rules wait for "syncer config apply"');
  }
  if (unshared !== undefined) logger.warn({ reason: unshared }, 'the changed rules wait for etcd');
}

/** Changes whenever the file is written, in whatever way; `gone` if there is none. */
export function stampOf(file: string): string {
  try {
    const { mtimeMs, size, ino } = statSync(file);
    return `${mtimeMs} ${size} ${ino}`;
  } catch {
    return 'gone';
  }
}
