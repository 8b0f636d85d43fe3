// `syncer doctor` and `syncer support-bundle` in a closed pool of two real daemons, running and stopped.

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { strFromU8, unzipSync } from 'fflate';
import { expect, it, onTestFinished } from 'vitest';
import { freePort } from '../support/free-port.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { startSites, type Site } from './sites.ts';

const patience = { timeout: 120_000, interval: 500 };
const token = 'zq-correct-horse';

it('tries the other site, and saves a bundle without secrets', { timeout: 600_000 }, async () => {
  const ports = await Promise.all(
    [0, 1].map(async () => ({ gossipPort: await freePort(), rpcPort: await freePort() })),
  );
  const env = { SYNCER_REGISTRY_CREDENTIALS_TOKEN: token };
  const sites = await startSites('lab', 2, (index) => ({ ...ports[index], join: [], env }));
  onTestFinished(() => sites.close());
  const [here, there] = sites.all as [Site, Site];
  const { code } = JSON.parse((await askSyncer(here.dataDir, ['invite', '--json'])).out) as {
    code: string;
  };
  expect((await askSyncer(there.dataDir, ['join', code])).code).toBe(0);
  const doctor = async (): Promise<string> => {
    const { code: exit, out } = await askSyncer(here.dataDir, ['doctor', 'open-files', 'peers']);
    return `${exit} ${out.replaceAll(/\s+/g, ' ')}`;
  };
  const bundle = async (): Promise<Readonly<Record<string, string>>> => {
    const file = join(here.dataDir, 'bundle.zip');
    expect((await askSyncer(here.dataDir, ['support-bundle', file])).code).toBe(0);
    const files = Object.entries(unzipSync(await readFile(file)));
    return Object.fromEntries(files.map(([name, bytes]) => [name, strFromU8(bytes)]));
  };

  await expect
    .poll(doctor, patience)
    .toMatch(/^0 ✓ Site shanghai: .*certificates.*TCP and UDP.*clock is within/);
  const running = await bundle();
  expect(JSON.parse(running['state.json'] ?? '')).toMatchObject({
    identity: { cluster: 'beijing' },
  });
  expect(running['data-directory.json']).toContain('pool.json');
  expect(running['log.jsonl']).toContain('ready');
  expect(JSON.stringify(running)).not.toMatch(new RegExp(`${token}|${code}|PRIVATE KEY`));

  await here.daemon.stop();
  await expect
    .poll(doctor, patience)
    .toMatch(/^0 No daemon.*✓ Site shanghai: .*certificates.*clock is within/);
  expect((await bundle())['diagnostics.json']).toContain('peer:shanghai');

  await there.daemon.stop('SIGKILL');
  await here.startAgain();
  expect(await doctor()).toMatch(
    /^1 .*Site shanghai: .*RPC port.*The only other site does not answer/,
  );
});
