import { expect, it } from 'vitest';
import { programOf } from './other-programs.ts';

it.each([
  ['sync:\n  enableOnStart: false\n  peers:\n    - name: dc\n', 'ServiceCenter 2.x'],
  ['syncCatalog:\n  enabled: true\n', 'consul-k8s'],
  ['{ "tasks": [], "methods": [] }', 'polaris-sync'],
  ['apiVersion: v1\nkind: ConfigMap\n', 'Kubernetes'],
  ['spring.application.name=orders\n', 'Spring Boot'],
  ['# From syncCatalog.\nclusterNme: beijing\n', undefined],
])('takes %j for a file of %s', (text, program) => {
  expect(programOf(text)?.program).toBe(program);
});
