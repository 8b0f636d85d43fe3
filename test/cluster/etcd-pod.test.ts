// The etcd pods of the chart as processes on loopback, with real etcd. The test plays the kubelet.
// @module-tag etcd
// @module-tag posix

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { createEtcdEndpoints } from '../../daemon/ha/etcd-member/endpoints.ts';
import { damages } from '../support/etcd-damage.ts';
import { freePortRange } from '../support/free-port.ts';
import { poll } from '../support/poll.ts';
import { syncerProgram } from '../support/syncer-program.ts';

const limitMs = 90_000;
const all = [0, 1, 2];
const pods = new Map<number, { output: string; stop(): Promise<unknown> }>();
let root = '';
let firstPort = 0;

const peerUrl = (at: number): string => `http://127.0.0.1:${firstPort + at}`;
const clientUrl = (at: number): string => peerUrl(at + all.length);
const folderOf = (at: number): string => path.join(root, `etcd-${at}`);
const stop = async (at: number) => pods.get(at)?.stop();
const says = (at: number, text: string) =>
  expect.poll(() => pods.get(at)?.output, { timeout: limitMs }).toContain(text);

function start(at: number): void {
  const child = spawn(process.execPath, [
    ...[path.join(syncerProgram, '../etcd-pod.js'), 'etcd'],
    ...[`--name=etcd-${at}`, `--data-dir=${folderOf(at)}`],
    ...[`--listen-client-urls=${clientUrl(at)}`, `--advertise-client-urls=${clientUrl(at)}`],
    ...[`--listen-peer-urls=${peerUrl(at)}`, `--initial-advertise-peer-urls=${peerUrl(at)}`],
    `--initial-cluster=${all.map((one) => `etcd-${one}=${peerUrl(one)}`).join()}`,
  ]);
  const ended = once(child, 'close');
  const pod = {
    output: '',
    stop() {
      child.kill();
      return ended;
    },
  };
  child.stderr.setEncoding('utf8').on('data', (text: string) => (pod.output += text));
  pods.set(at, pod);
}

/** Repeats a call at these members until it has a result. */
function ask<T>(
  members: readonly number[],
  call: (etcd: ReturnType<typeof createEtcdEndpoints>) => Promise<T | undefined>,
) {
  const etcd = createEtcdEndpoints({ endpoints: members.map(clientUrl) });
  return poll(() => call(etcd), limitMs).finally(() => etcd.close());
}

const valueAt = (at: number) =>
  ask([at], async (etcd) => (await etcd.get('/key')).entry?.value.toString());

beforeAll(async () => {
  root = mkdtempSync(path.join(tmpdir(), 'syncer-etcd-pod-'));
  firstPort = await freePortRange(2 * all.length);
  for (const at of all) start(at);
  await ask(all, (etcd) => etcd.commit([], [{ type: 'put', key: '/key', value: 'kept' }]));
  await Promise.all(all.map(valueAt));
});
beforeEach(({ onTestFailed }) => {
  onTestFailed(() => {
    for (const [at, { output }] of pods) console.error(`etcd-${at}`, output.slice(-3_000));
  });
});
afterAll(async () => {
  await Promise.all(all.map(stop));
  rmSync(root, { recursive: true, force: true });
});

it('joins again after a lost volume, and is known to be silent meanwhile', async () => {
  expect(await stop(0)).toEqual([0, null]);
  expect(await ask(all, (etcd) => etcd.silentEndpoints(3))).toContain(clientUrl(0));
  damages['no-data'](folderOf(0));
  start(0);
  expect(await valueAt(0)).toBe('kept');
});

it('keeps damaged data until the others have a quorum', async () => {
  await stop(1);
  await stop(2);
  damages['cut-database'](folderOf(2));
  start(2);
  await says(2, 'waits until the two others admit it');
  expect(existsSync(`${folderOf(2)}.removed`)).toBe(false);
  start(1);
  expect(await valueAt(2)).toBe('kept');
  expect(existsSync(`${folderOf(2)}.removed`)).toBe(true);
});

it('founds no new cluster with two lost volumes', async () => {
  await Promise.all(all.map(stop));
  for (const at of [0, 1]) {
    damages['no-data'](folderOf(at));
    start(at);
  }
  await says(0, `waits for ${peerUrl(2)}`);
  start(2);
  await says(0, 'delete the claims and pods of all three');
  expect([0, 1].map(folderOf).filter(existsSync)).toEqual([]);
});
