// The life of an encrypted etcd, in order: the change to the pool's keys, renewals, a new address, a replaced machine, and an
// expulsion.
// @module-tag etcd

import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { readSiteKey } from '../../../daemon/mesh/trust/site-key.ts';
import type { InviteResponse, State } from '../../../proto/gen/syncer/control/v1/control.ts';
import { goesOn, wasUnnoticed } from '../../support/cluster-checks.ts';
import {
  ask,
  certificateOf,
  dataDirOf,
  secure,
  settled,
  stateOf,
  statusSays,
  waysIn,
} from '../../support/encrypted-site.ts';
import { etcdPid } from '../../support/etcd-process.ts';
import { mappingsAgree } from '../../support/mapping-check.ts';
import { poll } from '../../support/poll.ts';
import {
  prepareSites,
  type ReplicaSite,
  type ReplicaSites,
  type ReplicaStartOptions,
} from '../../support/replica-sites.ts';
import { prepareMachines } from './faults.ts';

const [one, two, three, far] = ['syncer011', 'syncer012', 'syncer013', 'syncer021'];
const nodes = [one, two, three];

let guide: ReplicaSites;
let site: ReplicaSite;
let other: ReplicaSite;
let machines: ReturnType<typeof prepareMachines>;

const fileOf = (node: string, ...names: string[]): string =>
  path.join(dataDirOf(site, node), ...names);
const remove = (file: string): void => rmSync(file, { recursive: true, force: true });
const start = (node: string, options: ReplicaStartOptions = {}) =>
  guide.startReplica(site, node, options);

async function stop(node: string, signal?: NodeJS.Signals): Promise<void> {
  await site.replicas.get(node)?.stop(signal);
  site.replicas.delete(node);
}

async function invite(node: string, byDataDir: string): Promise<void> {
  const { code } = await ask<InviteResponse>(byDataDir, 'invite');
  await ask(dataDirOf(site, node), 'join', code);
}

const logged = (pattern: RegExp): readonly string[] =>
  [...site.replicas].flatMap(([node, { log }]) =>
    log.filter(({ msg }) => pattern.test(msg)).map(() => node),
  );

async function leaderLast(): Promise<readonly string[]> {
  const { leader } = await stateOf(site, one);
  return nodes.toSorted((left, right) => Number(left === leader) - Number(right === leader));
}

describe('the etcd of a closed pool', () => {
  beforeAll(async () => {
    machines = prepareMachines();
    guide = await prepareSites(['beijing', 'shanghai'], 'lab');
    [site, other] = guide.sites as [ReplicaSite, ReplicaSite];
    await guide.startReplica(other, far, { flags: ['--mode', 'single'] });
    await Promise.all(nodes.map((node) => start(node)));
    await settled(site, true);
    // Only members that are known by then get an invitation.
    const alive = async (): Promise<readonly string[]> => {
      const { members } = await ask<{ members: { name: string; status: string }[] }>(
        fileOf(one),
        'members',
      );
      return members.filter(({ status }) => status === 'alive').map(({ name }) => name);
    };
    await poll(async () => (await alive()).length === nodes.length + 1 || undefined, 180_000, 500);
    const join = await secure(site, one);
    for (const node of [two, three]) await join(node);
    await join(far, dataDirOf(other, far));
    await poll(
      async () => {
        const { pool } = await ask<State>(fileOf(one), 'status');
        return pool?.standing === 'closed' || undefined;
      },
      180_000,
      1_000,
    );
    const pinned = (node: string) => existsSync(fileOf(node, 'etcd/keys.json'));
    await poll(() => !nodes.some(pinned) || undefined, 180_000);
    await settled(site, true);
    await guide.inSync(120_000);
  }, 900_000);

  afterAll(async () => {
    await guide.stop();
    machines.close();
  });

  it('admits no other site of the pool', async () => {
    const secret = readFileSync(path.join(dataDirOf(other, far), 'pool.key'), 'utf8');
    const { chain, key } = readSiteKey(secret).issue(Date.now(), ['127.0.0.1']);
    expect(await waysIn(site, one, { cert: chain, key })).toEqual([]);
    expect(await waysIn(site, one, certificateOf(site, two))).toEqual(['peer https']);
  });

  it('lets `replicas migrate` and `replicas replace` work', async () => {
    const plan = await ask(fileOf(one), 'replicas', 'migrate', 'sqlite', '--dry-run');
    expect(plan).toHaveProperty('plan');
    const before = await etcdPid(site, three);
    await ask(fileOf(one), 'replicas', 'replace', three);
    await poll(async () => (await etcdPid(site, three)) !== before || undefined, 120_000);
    await settled(site, true);
  });

  it('starts after a month without power, and renews without a restart', async (context) => {
    if (machines.clockOf(one).env === undefined) context.skip('libfaketime is not installed');
    const certificate = (): string => readFileSync(fileOf(one, 'etcd/tls/member.pem'), 'utf8');
    const step = async (offset: string): Promise<void> => {
      const before = certificate();
      machines.stepClock(one, offset);
      await poll(() => certificate() !== before || undefined, 60_000);
    };
    await stop(one);
    await start(one, machines.clockOf(one));
    await settled(site, true);
    await step('-30d');
    await Promise.all(nodes.map((node) => stop(node, 'SIGKILL')));
    writeFileSync(fileOf(two, 'etcd/tls/site-roots.pem'), '');
    remove(fileOf(three, 'etcd/tls'));
    machines.stepClock(one, '-23h');
    await Promise.all(nodes.map((node) => start(node, node === one ? machines.clockOf(one) : {})));
    await settled(site, true);

    const pid = await etcdPid(site, one);
    // Only the daemon's clock moves, so that etcd gets a certificate that has expired: it must show that at once.
    await step('-30d');
    expect(await waysIn(site, one, certificateOf(site, two))).toEqual([]);
    await step('+23h');
    expect(await waysIn(site, one, certificateOf(site, two))).toEqual(['peer https']);
    await settled(site, true);
    expect(await etcdPid(site, one)).toBe(pid);
    await stop(one);
    await start(one);
    await settled(site, true);
  });

  it('follows a replica to another address', async () => {
    await stop(three);
    await start(three, { host: '127.0.0.2' });
    await poll(() => logged(/of syncer013 is at https:\/\/127\.0\.0\.2:/)[0], 180_000);
    await settled(site, true);
    await stop(three);
    await start(three);
    await settled(site, true);
  });

  it('is founded with TLS if all three have lost it', async () => {
    await Promise.all(nodes.map((node) => stop(node)));
    for (const node of nodes) remove(fileOf(node, 'etcd'));
    await Promise.all(nodes.map((node) => start(node)));
    await settled(site, true);
    expect(readFileSync(fileOf(one, 'etcd/formation.json'), 'utf8')).not.toContain('http:');
  });

  it('takes in a new machine with a new key', async () => {
    const [lost = '', by = ''] = await leaderLast();
    const proof = await guide.watchNothingGoes();
    await stop(lost, 'SIGKILL');
    remove(fileOf(lost));
    await ask(fileOf(by), 'replicas', 'forget', lost);
    await start(lost);
    await invite(lost, fileOf(by));
    await settled(site, true);
    await goesOn(guide, 'replaced');
    await mappingsAgree(site);
    await wasUnnoticed(guide, proof);
  });

  it('shuts out the machines of an expelled site, until they join with new keys', async () => {
    const stolen = certificateOf(site, three);
    await ask(dataDirOf(other, far), 'expel', 'beijing', '--yes');
    await poll(async () => {
      // Without a quorum, only the peer port answers.
      expect(await waysIn(site, one, certificateOf(site, one))).toContain('peer https');
      expect(await waysIn(site, one, stolen)).toEqual([]);
      return true;
    }, 120_000);

    await invite(one, dataDirOf(other, far));
    await statusSays(site, one, 'replica of beijing leads');
    await invite(two, fileOf(one));
    await statusSays(site, one, 'answers, 3 members');
    expect(await waysIn(site, one, stolen)).toEqual([]);
    await invite(three, fileOf(one));
    await settled(site, true);
  });
});
