import { expect, it } from 'vitest';
import { exitReasonOf } from './exit-reason.ts';

const logged = (level: string, msg: string, error?: string): string =>
  `${JSON.stringify({ level, msg, error })}\n`;
const crash = (message: string, ...places: readonly string[]): string =>
  `${message}\n\n${places.map((place) => `goroutine 1 [running]:\n${place}\n\n`).join('')}`;
const inDatabase = 'go.etcd.io/bbolt.(*page).fastCheck(0x7f1997805000, 0x5)';

it.each([
  crash('panic: cannot use none as id'),
  crash('fatal error: fault', inDatabase),
  logged('fatal', 'discovery failed', 'walpb: crc mismatch'),
  logged('fatal', 'discovery failed', 'wal: max entry size limit exceeded'),
  logged('fatal', 'discovery failed', 'member 8e9e05c52164694d has already been bootstrapped'),
  logged('panic', 'failed to open database', 'invalid database'),
  logged('panic', 'failed to recover v3 backend from snapshot'),
  logged('panic', 'tocommit(9) is out of range [lastIndex(3)]. Was the raft log corrupted?'),
])('takes %j for damage', (output) => {
  expect(exitReasonOf(output).type).toBe('damaged');
});

it.each([
  '',
  logged('fatal', 'discovery failed', 'listen tcp :30192: bind: address already in use'),
  logged('fatal', 'failed to open WAL', 'fileutil: file already locked'),
  logged('fatal', 'failed to open WAL', 'open member/wal: permission denied'),
  logged('panic', 'failed to open database', 'write snap/db: no space left on device'),
  logged('panic', 'failed to open database', 'There is not enough space on the disk.'),
  logged('panic', 'failed to open database', 'open snap/db: read-only file system'),
  logged('fatal', 'invalid downgrade; server version is lower than determined cluster version'),
  logged('error', 'failed to read a message', 'unexpected EOF'),
  crash('fatal error: runtime: out of memory', inDatabase),
  crash('panic: send on closed channel', 'main.main()', inDatabase),
])('takes %j for no damage', (output) => {
  expect(exitReasonOf(output).type).toBe('other');
});
