import { expect, it } from 'vitest';
import { syncStatus } from '../../api/control/samples.fixture.ts';
import { cliFixture } from '../run-cli.fixture.ts';

const { backend, run } = cliFixture();

it('a withdrawal is not done while the registry cannot be read', async () => {
  backend.engine.closing = () => [];
  const condition = { state: 'unknown', reason: 'unreachable', detail: '' } as const;
  backend.status = syncStatus({ condition });
  const { code, out } = await run(['withdraw', '--yes']);
  expect(out).toContain('may still have copies');
  expect(code).toBe(1);
});
