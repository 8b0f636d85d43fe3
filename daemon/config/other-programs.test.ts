import { expect, it } from 'vitest';
import { loadConfig } from './load.ts';

it.each([
  ['sync:\n  enableOnStart: false\n  peers:\n    - name: dc\n', 'ServiceCenter 2.x'],
  ['syncCatalog:\n  enabled: true\n', 'consul-k8s'],
  ['{ "tasks": [], "methods": [] }', 'polaris-sync'],
  ['apiVersion: v1\nkind: ConfigMap\n', 'Kubernetes'],
  ['spring.application.name=orders\n', 'Spring Boot'],
  ['clusterName: beijing\ndubbo: true\n', undefined],
  ['# From syncCatalog.\nclusterNme: beijing\n', undefined],
])('takes %j for a file of %s', (text, program) => {
  const machine = { hostname: 'host', stateRoot: '/state' };
  const { problems } = loadConfig({
    flags: { config: 'syncer.yaml' },
    environment: {},
    readFile: () => text,
    machine,
  });
  expect(problems).not.toEqual([]);
  expect(problems[0]?.parameters.program).toBe(program);
});
