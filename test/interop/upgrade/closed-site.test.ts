// Two ways in which 0.3.0 broke a closed pool: a certificate for the web UI, and a member with the name of another.

import { readFileSync } from 'node:fs';
import { Agent, request } from 'undici';
import { expect, it, onTestFinished } from 'vitest';
import type { State } from '../../../proto/gen/syncer/control/v1/control.ts';
import { countCopies, startSites, type Site } from '../../e2e/sites.ts';
import { testAuthority } from '../../support/certificates.ts';
import { freePort } from '../../support/free-port.ts';
import { skipNote } from '../../support/missing.ts';
import { registryUnavailable } from '../../support/registry.ts';
import { releasedMissing, releasedProgram, third } from '../../support/released-program.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { ensurePage } from '../../web/page.ts';

const skipped = skipNote(releasedMissing(third));
const kind = registryUnavailable('servicecenter') === undefined ? 'servicecenter' : 'lab';
const patiently = { timeout: 120_000, interval: 250 };

const json = async <Answer>({ dataDir }: Site, ...words: string[]): Promise<Answer> =>
  JSON.parse((await askSyncer(dataDir, [...words, '--json'])).out) as Answer;
const codesAt = async (site: Site) =>
  (await json<State>(site, 'status')).summary?.conditions.map(({ code }) => code);
async function register({ applications }: Site, serviceName: string): Promise<void> {
  await applications.instance(await applications.service({ serviceName }));
}

/** Starts three sites with one instance each, of which the first `members` form a closed pool. */
async function startPool(members: number) {
  const ports = await Promise.all(Array.from({ length: 6 }, freePort));
  const sites = await startSites(kind, 3, (at) => ({
    gossipPort: ports[at]!,
    rpcPort: ports[at + 3]!,
    join: [],
  }));
  onTestFinished(() => sites.close(), 60_000);
  const all = sites.all as [Site, Site, Site];
  for (const site of all.slice(1, members)) {
    await json(site, 'join', (await json<{ code: string }>(all[0], 'invite')).code);
  }
  for (const site of all) await register(site, site.cluster);
  return all;
}

it.skipIf(skipped !== '')(
  `a member with tls.cert returns to its pool, and serves its web UI (${kind})${skipped}`,
  async () => {
    ensurePage();
    const sites = await startPool(2);
    const [, member, stranger] = sites;
    const { caFile, certFile, keyFile } = testAuthority(member.dataDir).issue('ui', [
      'IP:127.0.0.1',
    ]);
    const flags = ['--tls-cert', certFile, '--tls-key', keyFile];
    await member.daemon.stop();
    await member.startAgain({ program: releasedProgram(third), flags });
    expect((await json<State>(member, 'status')).pool?.standing).toBe('open');

    const ui = `127.0.0.1:${await freePort()}`;
    await Promise.all([member.daemon.stop(), stranger.daemon.stop()]);
    await member.startAgain({ flags: [...flags, '--ui-addr', ui] });
    await stranger.startAgain({ join: [member.daemon.gossip] });
    const dispatcher = new Agent({ connect: { ca: readFileSync(caFile) } });
    onTestFinished(() => dispatcher.destroy());
    // It asks for a sign-in.
    expect((await request(`https://${ui}/`, { dispatcher })).statusCode).toBe(401);
    await expect.poll(async () => (await codesAt(stranger))?.join(), patiently).toContain('join-');
    await register(member, 'later');
    await expect.poll(() => countCopies(sites), patiently).toEqual([2, 1, 0]);
  },
  600_000,
);

it.skipIf(skipped !== '')(
  `a misnamed member of 0.3.0 does not displace the owner (${kind})${skipped}`,
  async () => {
    const [hub, owner, misnamed] = await startPool(3);
    await expect.poll(() => countCopies([hub]), patiently).toEqual([2]);
    await Promise.all([owner.daemon.stop(), misnamed.daemon.stop()]);
    const { node } = misnamed.daemon;
    await misnamed.startAgain({ program: releasedProgram(third), cluster: owner.cluster, node });
    const claim = async () =>
      (await json<State>(hub, 'status')).members?.members.find(
        ({ name, cluster }) => name === node && cluster === owner.cluster,
      )?.tags['syncer-claim'];
    // With this rank it would win against a syncer that has just started.
    await expect.poll(claim, patiently).toMatch(/^4\./);

    await owner.startAgain();
    await expect.poll(async () => (await codesAt(owner))?.join(), patiently).toContain('name-');
    await register(owner, 'later');
    await expect.poll(() => countCopies([hub]), patiently).toEqual([3]);
    const { identity } = await json<State>(owner, 'status');
    expect(identity?.node).toBe(owner.daemon.node);
  },
  600_000,
);
