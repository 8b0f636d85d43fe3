import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';

const pods = (app: string) => ({ podSelector: { matchLabels: { app } } });

it('three.yaml admits only the syncers and the other members to its etcd', () => {
  const text = readFileSync(new URL('../../docs/kubernetes/three.yaml', import.meta.url), 'utf8');
  const policies = parseAllDocuments(text)
    .map((document) => document.toJS() as { kind: string; spec: object })
    .filter(({ kind }) => kind === 'NetworkPolicy');
  const ingress = [
    { from: [pods('syncer')], ports: [{ port: 'client' }] },
    { from: [pods('syncer-etcd')] },
  ];
  expect(policies.map(({ spec }) => spec)).toEqual([{ ...pods('syncer-etcd'), ingress }]);
});
