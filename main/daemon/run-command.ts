// Runs one command of the daemon's command line, for what has to be known before a daemon runs.

import { randomUUID } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import * as z from 'zod';
import { isErrorCode, SyncerError } from '../../proto/errors.ts';
import type { EndedRun } from './launcher.ts';

export const parametersSchema = z.record(z.string(), z.union([z.string(), z.number()]));

const failed = z.object({
  error: z.object({ code: z.string(), text: z.string(), parameters: parametersSchema.default({}) }),
});

/** Returns what a command has printed with `--json`, or throws its error. */
export function answerOf<Answer>(schema: z.ZodType<Answer>, { output, errors }: EndedRun): Answer {
  const answer = schema.safeParse(jsonIn(output));
  if (answer.success) return answer.data;
  throw failureIn(errors);
}

/** Keeps a text in a file while it is used, because other users can read a command line. */
export async function withPrivateFile<Result>(
  folder: string,
  text: string,
  use: (file: string) => Promise<Result>,
): Promise<Result> {
  const file = path.join(folder, `argument-${randomUUID()}`);
  try {
    writeFileSync(file, text, { mode: 0o600, flag: 'wx' });
    return await use(file);
  } finally {
    rmSync(file, { force: true });
  }
}

function failureIn(errors: string): SyncerError {
  const reported = errors.split('\n').map((line) => failed.safeParse(jsonIn(line)));
  const found = reported.find(({ success }) => success)?.data?.error;
  if (found === undefined) return new SyncerError('internal.bug', { detail: errors.slice(-500) });
  const { code, parameters, text } = found;
  if (isErrorCode(code)) return new SyncerError(code, parameters);
  return new SyncerError('internal.bug', { detail: text });
}

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
