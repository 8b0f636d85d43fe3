// The limit on reading, from the setting to the status and to `syncer doctor`, with real daemons and servers.

import { expect, it, onTestFinished } from 'vitest';
import { startSites, type Site } from '../../e2e/sites.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { serviceCenterBinary } from '../../support/servicecenter.ts';

const patience = { timeout: 90_000, interval: 2_000 };

async function said({ dataDir }: Site, ...command: string[]): Promise<string> {
  const { code, out } = await askSyncer(dataDir, command);
  expect(code).toBe(0);
  return out.replaceAll(/\s+/g, ' ');
}

it('shows the limit, its delay and the cheaper way', { timeout: 300_000 }, async ({ skip }) => {
  if ('missing' in serviceCenterBinary) skip(serviceCenterBinary.missing);
  const env = { SYNCER_REGISTRY_MAX_READ_SHARE: '0.1%' };
  const sites = await startSites('servicecenter', 2, (index) => (index === 0 ? { env } : {}));
  onTestFinished(() => sites.close());
  const [limited, usual] = sites.all as [Site, Site];

  await expect
    .poll(() => said(limited, 'status'), patience)
    .toMatch(/read load [\d.]+ %, limit 0\.1 % · read delay up to .* because of the limit/);
  expect(JSON.parse(await said(limited, 'status', '--json')).registry).toMatchObject({
    maxReadShare: 0.001,
    readShare: expect.any(Number) as number,
    readDelayMs: expect.any(Number) as number,
  });
  await expect
    .poll(() => said(limited, 'doctor', 'read-load'), patience)
    .toMatch(/because of the limit.*set registry\.options\.etcd.*raise registry\.maxReadShare/);

  await expect
    .poll(() => said(usual, 'status'), patience)
    .toMatch(/read load [\d.]+ % · read delay up to/);
  expect(await said(usual, 'doctor', 'read-load')).not.toContain('limit');
});
