import { expect, it, onTestFinished, vi } from 'vitest';
import { exitCodes } from '../../../proto/errors.ts';
import { parseServiceKey } from '../../model/service.ts';
import { cliFixture } from '../run-cli.fixture.ts';

const { backend, run } = cliFixture();

it('shows a lost service to people, and to scripts', async () => {
  const before = await run(['status', '--check']);
  const id = 'default|default||shop|orders';
  const outages = vi
    .spyOn(backend.engine, 'outages')
    .mockReturnValue([{ id, key: parseServiceKey(id), instances: 0, site: 'beijing', sinceMs: 0 }]);
  onTestFinished(() => outages.mockRestore());
  expect((await run(['status'])).out).toMatch(/syncer\s+dismiss\s+shop\/orders/);
  expect((await run(['status', '--json'])).out).toContain('service-down');
  expect([before.code, (await run(['status', '--check'])).code]).toEqual([0, 1]);
});

it('dismisses the services that are named, and needs either names or --all', async () => {
  const { out } = await run(['dismiss', 'shop/orders', 'stock', '--json']);
  expect(JSON.parse(out)).toMatchObject({ dismissed: ['shop/orders', 'stock'] });
  for (const words of [[], ['orders', '--all']]) {
    expect((await run(['dismiss', ...words])).code).toBe(exitCodes.usage);
  }
});
