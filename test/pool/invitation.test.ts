// Two sites and one code: what the manual says, with real daemons; and what everybody else gets, which is nothing.

import { cp, mkdtemp, rm } from 'node:fs/promises';
import { connect as connectTls } from 'node:tls';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { credentialsFor } from '../../daemon/mesh/transport/certificates.ts';
import type { State } from '../../proto/gen/syncer/control/v1/control.ts';
import { startLabRegistry, type LabRegistry } from '../../daemon/lab/lab.ts';
import { createPool } from '../../daemon/mesh/trust/enrolment.ts';
import { ClosedPool } from '../../daemon/mesh/trust/closed-pool.ts';
import { readCode, writeCode } from '../../daemon/mesh/trust/code.ts';
import { callPool } from '../../daemon/mesh/trust/call.ts';
import { systemClock } from '../../daemon/support/clock.ts';
import { startDaemon, type DaemonOptions, type TestDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { poll } from '../support/poll.ts';
import { askSyncer } from '../support/run-syncer.ts';

const names = ['beijing', 'shanghai'] as const;
const limitMs = 90_000;
let labs: readonly LabRegistry[] = [];
let options: readonly DaemonOptions[] = [];
let sites: readonly TestDaemon[] = [];
let directory = '';

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'syncer-pool-'));
  labs = await Promise.all(names.map((name) => startLabRegistry({ name })));
  options = await Promise.all(
    names.map(async (cluster, at) => ({
      cluster,
      node: cluster,
      registries: [labs[at]!.url],
      dataDir: join(directory, cluster),
      gossipPort: await freePort(),
      rpcPort: await freePort(),
      flags: ['--profile', 'local'],
    })),
  );
  sites = await Promise.all(options.map(startDaemon));
}, 180_000);
afterAll(async () => {
  await Promise.all(sites.map((site) => site.stop()));
  await Promise.all(labs.map((lab) => lab.close()));
  await rm(directory, { recursive: true, force: true });
});

async function json<Answer>(at: number, ...words: string[]): Promise<Answer> {
  const { out, error } = await askSyncer(sites[at]!.dataDir, [...words, '--json']);
  return JSON.parse(out === '' ? error : out) as Answer;
}
const stateOf = (at: number): Promise<State> => json<State>(at, 'status');

it('one code connects two sites over mutual TLS, and lets nobody else in', async () => {
  const { code } = await json<{ code: string }>(0, 'invite');
  const joined = await json<{ connected: string[] }>(1, 'join', code.toLowerCase());
  expect(joined.connected).toEqual(['beijing']);
  for (const at of [0, 1]) {
    expect((await stateOf(at)).pool).toMatchObject({ standing: 'closed', sites: [...names] });
  }
  // The code is spent.
  const again = await json<{ error: { code: string } }>(1, 'join', code);
  expect(again.error.code).toBe('pool.in-another');
  // An unknown site that does not answer may be a member under a new name.
  const addresses = [`127.0.0.1:${await freePort()}`];
  const unanswered = writeCode({ ...readCode(code), addresses, root: 'ab'.repeat(12) });
  expect((await json<{ error: object }>(1, 'join', unanswered)).error).toMatchObject({
    code: 'pool.in-another',
    text: expect.stringMatching(/could not be asked.*refused the connection/),
  });

  const [host = '', port = ''] = sites[0]!.rpc.split(':');
  // Somebody with a certificate of another pool.
  const place = { dataDir: await mkdtemp(join(directory, 'other-')), site: 'shanghai', node: 'x' };
  createPool(place, { isClosed: true, neighbours: [] }, Date.now());
  const stranger = new ClosedPool(place.dataDir, systemClock);
  const shown = await new Promise<string>((resolve, reject) => {
    const socket = connectTls({ host, port: Number(port), rejectUnauthorized: false }, () => {
      resolve(socket.getPeerCertificate(true).issuerCertificate.raw.toString('base64'));
      socket.destroy();
    });
    socket.once('error', reject);
  });
  // It trusts whom it wants to reach, which is not enough.
  const tls = stranger.tls('shanghai');
  const ca = [`-----BEGIN CERTIFICATE-----\n${shown}\n-----END CERTIFICATE-----\n`];
  stranger.tls = () => ({ ...tls, ca });
  const credentials = credentialsFor(stranger, 'beijing');
  const request = { statements: [], keys: [], digest: '' };
  const call = { address: sites[0]!.rpc, credentials, timeoutMs: limitMs };
  await expect(callPool('exchange', request, call)).rejects.toThrow(/no certificate of this pool/);
});

it('a site says how long it will be away, and is known again when it is back', async () => {
  const away = sites[1]!;
  const { awayUntilMs } = await json<{ awayUntilMs: number }>(1, 'leave', '--for', '2h');
  await away.stop();
  const told = await poll(
    async () => {
      const { summary } = await stateOf(0);
      return summary?.conditions.find(({ code, subject }) => code.startsWith('peer-') && subject);
    },
    limitMs,
    250,
  );
  expect(told).toMatchObject({ code: 'peer-away', subject: 'shanghai' });
  expect(awayUntilMs).toBeGreaterThan(Date.now() + 7_000_000);
  sites = [sites[0]!, await startDaemon(options[1]!)];
  await poll(
    async () => {
      const { peers } = await stateOf(0);
      return peers?.peers.find(({ link }) => link === 'connected');
    },
    limitMs,
    250,
  );
});

it('an expelled site is locked out within seconds, and so is anybody with its files', async () => {
  const files = join(directory, 'stolen');
  await cp(sites[1]!.dataDir, files, {
    recursive: true,
    filter: (file) => !file.endsWith('.sock'),
  });
  const outcome = await json<{ told: number }>(0, 'expel', 'shanghai', '--yes');
  expect(outcome.told).toBeLessThanOrEqual(1);
  const refused = await poll(
    async () => {
      const state = await stateOf(1);
      return state.pool?.expelledBy === 'beijing' ? state : undefined;
    },
    limitMs,
    250,
  );
  expect(refused.summary?.conditions.map(({ code }) => code)).toContain('pool-expelled');
  const thief = new ClosedPool(files, systemClock);
  const call = {
    address: sites[0]!.rpc,
    credentials: credentialsFor(thief, 'beijing'),
    timeoutMs: limitMs,
  };
  await expect(callPool('exchange', thief.sharedState, call)).rejects.toThrow(
    /has expelled this site/,
  );
  expect((await stateOf(0)).pool).toMatchObject({ sites: ['beijing'], expelled: ['shanghai'] });
});
