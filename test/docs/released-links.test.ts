// Installed versions keep naming these files, so each must stay, or link to its successor. manual.test.ts follows the links.
// Links in a released README or Help are relative to that release, and release notes link to their tag, so they need no entry.

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

it.each([
  ['daemon/config/README.md', 'the error for an unknown key', '/reference/configuration.md)'],
  ['daemon/cli/README.md', 'the help of --json', '/reference/json.md)'],
  ['docs/kubernetes/registry.yaml', 'the error for a missing permission', 'kind: ClusterRole'],
  ['docs/monitoring/alerts.test.yaml', 'the test of the alert rules', 'alerts.yaml'],
])('%s, which %s names, still has the answer', (file, _namedBy, answer) => {
  expect(readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8')).toContain(answer);
});
