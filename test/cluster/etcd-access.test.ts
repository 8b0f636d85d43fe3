// Access to an existing etcd: over TLS with a certificate, with a user and a password, through several
// endpoints of which one is dead. A real etcd.
// @module-tag etcd

import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Etcd3 } from 'etcd3';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { createEtcdClient, type EtcdAccess } from '../../daemon/support/etcd/client.ts';
import { createEtcdEndpoints } from '../../daemon/ha/etcd-member/endpoints.ts';
import { readRenewable } from '../../daemon/support/renewed-certificates.ts';
import {
  testAuthority,
  type CertificateFiles,
  type TestAuthority,
} from '../support/certificates.ts';
import { freePort } from '../support/free-port.ts';
import { poll } from '../support/poll.ts';

let root: string;
let etcd: ChildProcess;
let endpoint: string;
let authority: TestAuthority;
let files: CertificateFiles;

const binary = 'etcd';

/** With our certificate, and no user. */
const certified = (): EtcdAccess => ({
  endpoints: [endpoint],
  tls: {
    ca: readRenewable(files.caFile),
    cert: readRenewable(files.certFile),
    key: readRenewable(files.keyFile),
  },
});
const asRoot = (): EtcdAccess => ({ ...certified(), user: 'root', password: 'secret' });

/** The client of the npm package, for what ours cannot do. */
function packageClient(user?: { readonly username: string; readonly password: string }): Etcd3 {
  const { tls } = certified();
  return new Etcd3({
    hosts: endpoint,
    ...(user === undefined ? {} : { auth: user }),
    credentials: {
      rootCertificate: Buffer.from(tls?.ca ?? ''),
      certChain: Buffer.from(tls?.cert ?? ''),
      privateKey: Buffer.from(tls?.key ?? ''),
    },
  });
}

/** Writes and reads through one access. */
async function works(access: EtcdAccess): Promise<boolean> {
  const client = createEtcdClient(access);
  try {
    await client.commit([], [{ type: 'put', key: '/way', value: 'here' }]);
    const { entry } = await client.get('/way');
    return Buffer.from(entry?.value ?? []).toString() === 'here';
  } finally {
    client.close();
  }
}

beforeAll(async () => {
  root = mkdtempSync(path.join(tmpdir(), 'syncer-etcd-access-'));
  // Not the name of an etcd user, or etcd would take the certificate for that user.
  authority = testAuthority(root);
  files = authority.issue('etcd', ['DNS:localhost', 'IP:127.0.0.1']);
  endpoint = `https://127.0.0.1:${await freePort()}`;
  const peer = `http://127.0.0.1:${await freePort()}`;
  etcd = spawn(
    binary,
    [
      ...['--data-dir', path.join(root, 'data'), '--name', 'alone'],
      ...['--listen-client-urls', endpoint, '--advertise-client-urls', endpoint],
      ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
      ...['--initial-cluster', `alone=${peer}`, '--client-cert-auth'],
      // At the default cost, each login takes a second on a busy machine.
      ...['--trusted-ca-file', files.caFile, '--bcrypt-cost', '4'],
      ...['--cert-file', files.certFile, '--key-file', files.keyFile],
    ],
    { stdio: 'ignore' },
  );
  await poll(async () => ((await works(certified())) ? true : undefined), 60_000);
  const control = packageClient();
  await control.auth.userAdd({ name: 'root', password: 'secret' });
  await control.auth.roleAdd({ name: 'root' });
  await control.auth.userGrantRole({ user: 'root', role: 'root' });
  await control.auth.authEnable();
  control.close();
}, 90_000);

afterAll(async () => {
  const exited = new Promise((resolve) => etcd.once('exit', resolve));
  etcd.kill('SIGKILL');
  await exited;
  rmSync(root, { recursive: true, force: true });
});

describe('an existing etcd', () => {
  it('is reached with a certificate, a user and a password', async () => {
    expect(await works(asRoot())).toBe(true);
  });

  it('gives a new token once it has forgotten the old one', async () => {
    const client = createEtcdClient(asRoot());
    const control = packageClient({ username: 'root', password: 'secret' });
    try {
      await client.get('/way');
      // This makes etcd forget all tokens.
      await control.auth.authDisable();
      const open = packageClient();
      await open.auth.authEnable();
      open.close();
      await client.commit([], [{ type: 'put', key: '/way', value: 'again' }]);
      expect(Buffer.from((await client.get('/way')).entry?.value ?? []).toString()).toBe('again');
    } finally {
      control.close();
      client.close();
    }
  });

  it('waits longer for a login than for other calls', async () => {
    // The first connection is that of the login.
    const delaysMs = [2_500];
    const slow = createServer((socket) => {
      socket.on('error', () => undefined);
      setTimeout(() => {
        const onward = connect(Number(new URL(endpoint).port), '127.0.0.1');
        socket.pipe(onward.on('error', () => socket.destroy())).pipe(socket);
      }, delaysMs.pop() ?? 0);
    });
    const port = await freePort();
    slow.listen(port, '127.0.0.1');
    onTestFinished(() => void slow.close());
    expect(await works({ ...asRoot(), endpoints: [`https://127.0.0.1:${port}`] })).toBe(true);
  });

  it('rejects a wrong password with a clear error', async () => {
    const wrong = works({ ...asRoot(), password: 'wrong' });
    await expect(wrong).rejects.toThrow(/authentication failed/);
    await expect(works(certified())).rejects.toThrow(/etcdserver/);
  });

  it('rejects a client without a certificate', async () => {
    const { tls, ...rest } = asRoot();
    await expect(works(rest)).rejects.toThrow();
    await expect(works({ ...rest, tls: { ca: tls?.ca } })).rejects.toThrow();
  });

  it('is reached again once an expired certificate is renewed on disk', async () => {
    const names = ['DNS:localhost'];
    const { certFile, keyFile } = authority.issue('client', names, -1);
    const tls = { ...asRoot().tls, cert: readRenewable(certFile), key: readRenewable(keyFile) };
    const client = createEtcdClient({ ...asRoot(), tls });
    try {
      await expect(client.get('/way')).rejects.toThrow(/our certificate \S+client.pem ended on 20/);
      authority.issue('client', names);
      await poll(async () => (await client.get('/way')).revision, 10_000);
    } finally {
      client.close();
    }
  });

  it('is reached through the endpoint that is up', async () => {
    const dead = `https://127.0.0.1:${await freePort()}`;
    const client = createEtcdEndpoints({ ...asRoot(), endpoints: [dead, endpoint] });
    try {
      await expect(client.get('/way')).rejects.toThrow();
      // From now on through the other endpoint.
      for (let count = 0; count < 20; count += 1) await client.get('/way');
      const changes: string[] = [];
      const watch = client.watch('/way', 1, {
        changed: (told) => void changes.push(...told.map(({ key }) => key)),
        ended: () => undefined,
      });
      await poll(() => (changes.includes('/way') ? true : undefined), 30_000);
      watch.stop();
    } finally {
      client.close();
    }
  });
});
