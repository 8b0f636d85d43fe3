// Runs a real MongoDB as a replica set of one member, which ServiceCenter needs for transactions and change streams.

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { connect } from 'node:net';
import path from 'node:path';
import { freePort } from './free-port.ts';
import { missingCommand, pathFrom } from './missing.ts';
import { poll } from './poll.ts';

export const mongodbMissing =
  pathFrom('MONGOD_BIN') === undefined
    ? missingCommand('micromamba', 'install it, or set MONGOD_BIN')
    : undefined;

export interface MongoDb {
  readonly url: string;
  stop(): Promise<void>;
}

const installer = path.join(import.meta.dirname, '../interop/servers/mongodb.sh');
const startLimitMs = 120_000;

/** Starts a server and waits until it accepts writes. Creates `directory`, which the caller has to remove. */
export async function startMongoDb(directory: string): Promise<MongoDb> {
  mkdirSync(directory, { recursive: true });
  const program = execFileSync('bash', [installer], { encoding: 'utf8' }).trim();
  const port = await freePort();
  const server = spawn(
    program,
    [
      ...[
        '--dbpath',
        directory,
        '--bind_ip',
        '127.0.0.1',
        '--port',
        String(port),
        '--nounixsocket',
      ],
      ...['--replSet', 'alone', '--wiredTigerCacheSizeGB', '0.25'],
      // Otherwise, expired documents stay for up to another minute.
      ...['--setParameter', 'ttlMonitorSleepSecs=2'],
    ],
    { stdio: 'ignore' },
  );
  const ended = once(server, 'exit');
  const stop = async (): Promise<void> => {
    server.kill('SIGKILL');
    await ended;
  };
  try {
    await poll(() => command(port, 'replSetInitiate').catch(() => undefined), startLimitMs);
    // A boolean field that is true, in BSON.
    const isPrimary = (answer: Buffer) => answer.includes('\x08ismaster\0\x01');
    await poll(async () => isPrimary(await command(port, 'isMaster')) || undefined, startLimitMs);
  } catch (error) {
    await stop();
    throw error;
  }
  return { url: `mongodb://127.0.0.1:${port}`, stop };
}

/** Sends `{ [name]: 1, $db: 'admin' }` as an OP_MSG. conda-forge's package has no shell. */
async function command(port: number, name: string): Promise<Buffer> {
  const fields = Buffer.from(`\x10${name}\0\x01\0\0\0\x02$db\0\x06\0\0\0admin\0\0`, 'latin1');
  const head = Buffer.alloc(25);
  head.writeInt32LE(head.length + fields.length, 0);
  head.writeInt32LE(2013, 12);
  head.writeInt32LE(4 + fields.length, 21);
  const socket = connect(port, '127.0.0.1');
  try {
    socket.write(Buffer.concat([head, fields]));
    const [answer] = (await once(socket, 'data')) as [Buffer];
    return answer;
  } finally {
    socket.destroy();
  }
}
