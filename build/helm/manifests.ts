// Generates the plain manifests of docs/kubernetes from the chart. People apply them over those of earlier releases,
// so their paths, names and selectors must stay.

import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { format } from 'oxfmt';
import style from '../../.oxfmtrc.json' with { type: 'json' };

export const chart = fileURLToPath(new URL('chart', import.meta.url));

interface Manifest {
  readonly name: string;
  readonly head: string;
  /** Without it, `kubectl` chooses the namespace. */
  readonly namespace?: string;
  readonly values: object;
}

const besideRegistry = {
  registry: { addresses: ['http://service-center:30100'] },
  podAnnotations: { 'prometheus.io/scrape': 'true', 'prometheus.io/port': '30193' },
};
const registry = { kind: 'kubernetes' };

export const manifests: readonly Manifest[] = [
  {
    name: 'one.yaml',
    head: `# One syncer beside the registry of a Kubernetes cluster: kubectl apply -f one.yaml
# To be changed: the two values marked HERE, and the image, where your registry of images holds it.`,
    values: besideRegistry,
  },
  {
    name: 'three.yaml',
    head: `# Three syncers for one registry, so that one machine may fail. They elect who writes through
# etcd, three members of which run here from the same image: kubectl apply -f three.yaml
# To be changed: the two values marked HERE, and the image, where your registry of images holds it.
# It takes the place of one.yaml: kubectl delete -f one.yaml comes first, and leaves the copies where they are.`,
    // Running replicas keep their names.
    values: { ...besideRegistry, replicas: 3, siteInNodeNames: false },
  },
  {
    name: 'registry.yaml',
    head: `# One syncer for which this cluster is the registry: kubectl apply -f registry.yaml
# To be changed: what is marked HERE. The syncer runs in the namespace "default". Services from other sites appear in
# the namespace "imported", where no application may be installed: pods call http://orders.imported
# For OpenShift, see openshift.yaml.`,
    namespace: 'default',
    values: { registry, kubernetes: { writeNamespaces: ['default'] } },
  },
  {
    name: 'openshift.yaml',
    head: `# registry.yaml for OpenShift: oc apply -f openshift.yaml
# To be changed: what is marked HERE. The syncer runs in the namespace "syncer". Services from other sites appear in
# the namespace "imported", where no application may be installed: pods call http://orders.imported
apiVersion: v1
kind: Namespace
metadata:
  name: syncer
  labels: { pod-security.kubernetes.io/enforce: restricted }
---`,
    namespace: 'syncer',
    values: { registry, kubernetes: { writeNamespaces: ['syncer'] }, openshift: true },
  },
];

export function manifestFile({ name }: Manifest): string {
  return fileURLToPath(new URL(`../../docs/kubernetes/${name}`, import.meta.url));
}

/** Returns the text of a manifest. `helm` is the program, which needs no cluster for this. */
export async function renderManifest(manifest: Manifest, helm: string): Promise<string> {
  const { name, head, namespace = 'unnamed', values } = manifest;
  const input = JSON.stringify({ clusterName: 'beijing', ...values });
  const words = ['template', 'syncer', chart, '--namespace', namespace, '--values', '-'];
  const objects = execFileSync(helm, words, { input, encoding: 'utf8' })
    .replace(/^---\n/, '')
    .replaceAll(/^(?:# Source: .*| {2}namespace: unnamed|)\n/gm, '');
  const text = `# Generated from the Helm chart by build/helm/write.ts.\n${head}\n${objects}`;
  return (await format(name, text, style)).code;
}
