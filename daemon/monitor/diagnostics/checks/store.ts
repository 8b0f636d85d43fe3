// Checks that the store accepts writes and that its file is intact.

import { statSync } from 'node:fs';
import { errorMessage } from '../../../../proto/error-message.ts';
import { openSqlite, sqliteCode, type Database } from '../../../support/sqlite/open.ts';
import { fail, ok, skipped, type Check, type CheckFinding } from '../check.ts';

/**
 * The largest file that is checked while a daemon runs, because the check blocks the thread for
 * about 10 ms per MiB. The daemon checks files of any size when it opens them.
 */
const largestLiveBytes = 16 * 1024 * 1024;

export const store: Check = {
  id: 'store',
  async run({ storeFile: file, running }) {
    const problem = running?.sync.storeProblem;
    if (problem !== undefined) {
      return fail('doctor.text.store-trouble', 'doctor.remedy.store-trouble', {
        file,
        detail: problem,
      });
    }
    let size: number;
    try {
      // Nothing is awaited, so that the whole check counts towards its caller's turn.
      ({ size } = statSync(file));
    } catch (error) {
      const { code, message: detail } = error as NodeJS.ErrnoException;
      return code === 'ENOENT'
        ? skipped('doctor.text.store-absent', { file })
        : skipped('doctor.text.store-unreadable', { file, detail });
    }
    if (running !== undefined && size > largestLiveBytes) {
      return skipped('doctor.text.store-large', { file });
    }
    return quickCheck(file);
  },
};

/** Errors that say nothing about the content of the file. */
const obstacles = /^SQLITE_(BUSY|LOCKED|CANTOPEN|PERM|READONLY)/;

function quickCheck(file: string): CheckFinding {
  const broken = (detail: string): CheckFinding =>
    fail('doctor.text.store-broken', 'doctor.remedy.store-broken', { file, detail });
  let database: Database | undefined;
  try {
    database = openSqlite(file, { readOnly: true, timeoutMs: 1_000 });
    const result = String(database.pragma('quick_check(1)'));
    return result === 'ok' ? ok('doctor.text.store', { file }) : broken(result);
  } catch (error) {
    const detail = errorMessage(error);
    return obstacles.test(sqliteCode(error) ?? '')
      ? skipped('doctor.text.store-unreadable', { file, detail })
      : broken(detail);
  } finally {
    database?.close();
  }
}
