// Tests the alert rules for operators with the tool of Prometheus.

import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { missingCommand } from '../support/missing.ts';

const folder = new URL('../../docs/monitoring/', import.meta.url);

it('the alert rules fire when they should, and only then', ({ skip }) => {
  const missing = missingCommand('promtool', "install Debian's package prometheus");
  skip(missing !== undefined, missing);
  const result = spawnSync('promtool', ['test', 'rules', 'alerts.test.yaml'], {
    cwd: folder,
    encoding: 'utf8',
  });
  expect(result.stdout + result.stderr).toContain('SUCCESS');
  expect(result.status).toBe(0);
});
