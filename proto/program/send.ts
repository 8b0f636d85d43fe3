// Sends a syncer the files that it lacks, in pieces. After a broken connection or a restart, it continues where it was.

import { codeOf, type Site } from '../actions/action.ts';
import { waitForDaemon, type Waiting } from '../actions/wait.ts';
import { SyncerError } from '../errors.ts';
import type { FileRange, MissingFiles } from '../gen/syncer/control/v1/upgrade.ts';
import type { Program } from './manifest.ts';

/** The most that one request carries, before compression. */
export const pieceBytes = 1024 * 1024;
/** After these, the same request may work a moment later. */
const passing: ReadonlySet<string | undefined> = new Set([
  ...['manage.away', 'manage.interrupted', 'manage.timeout', 'manage.no-daemon'],
  ...['control.not-running', 'control.no-answer', 'upgrade.busy', 'upgrade.not-healthy'],
]);
const patienceMs = 60_000;
/** Interruptions in a row after which no more had arrived than before. */
const maxFruitless = 3;
const maxRanges = 200;

export function isPassing(error: unknown): boolean {
  return passing.has(codeOf(error));
}

/** Asks until there is an answer, or an error that will not pass. After the time, rejects with the last error. */
export async function persist<Answer>(
  waiting: Waiting,
  ask: () => Promise<Answer | undefined>,
  withinMs = patienceMs,
): Promise<Answer> {
  let last: unknown = new SyncerError('request.cancelled');
  const attempt = async () => {
    try {
      const answer = await ask();
      return answer === undefined ? undefined : { answer };
    } catch (error) {
      last = error;
      return isPassing(error) ? undefined : false;
    }
  };
  const ended = await waitForDaemon(waiting, attempt, withinMs);
  if (ended === undefined || ended === false) throw last;
  return ended.answer;
}

export function bytesOf({ ranges }: MissingFiles): number {
  return ranges.reduce((sum, { length }) => sum + length, 0);
}

/** `offer` returns what is missing. Resolves with the bytes that were sent, after compression. */
export async function sendFiles(
  site: Pick<Site, 'daemon' | 'interrupt' | 'clock'>,
  program: Program,
  offer: () => Promise<MissingFiles>,
  onProgress: (percent: number) => void,
): Promise<number> {
  let missing = await persist(site, offer);
  const total = bytesOf(missing);
  let sentBytes = 0;
  for (let fruitless = 0; ;) {
    const before = bytesOf(missing);
    let left = before;
    try {
      for (const ranges of batchesOf(missing.ranges)) {
        if (site.interrupt?.aborted === true) throw new SyncerError('request.cancelled');
        onProgress(Math.floor(100 * (1 - left / total)));
        const pieces = await program.read(ranges);
        await site.daemon.sendProgram({ pieces });
        left -= bytesOf({ ranges });
        sentBytes += pieces.reduce((sum, { data }) => sum + Math.floor(data.length * 0.75), 0);
      }
      return sentBytes;
    } catch (error) {
      // A daemon that has restarted no longer knows the offer.
      if (!isPassing(error) && codeOf(error) !== 'upgrade.not-offered') throw error;
      missing = await persist(site, offer);
      fruitless = bytesOf(missing) < before ? 0 : fruitless + 1;
      if (fruitless === maxFruitless) throw error;
    }
  }
}

/** Splits large files, and joins small ones, because each request costs a round trip. */
function* batchesOf(ranges: readonly FileRange[]): Iterable<FileRange[]> {
  let [batch, room] = [[] as FileRange[], pieceBytes];
  for (const { sha256, offset: from, length: all } of ranges) {
    for (let offset = from; offset < from + all;) {
      const length = Math.min(room, from + all - offset);
      batch.push({ sha256, offset, length });
      [offset, room] = [offset + length, room - length];
      if (room > 0 && batch.length < maxRanges) continue;
      yield batch;
      [batch, room] = [[], pieceBytes];
    }
  }
  if (batch.length > 0) yield batch;
}
