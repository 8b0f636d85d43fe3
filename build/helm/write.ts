// `node build/helm/write.ts`: gives the chart the version of package.json, and updates docs/kubernetes from it.
// Needs `helm` on the PATH, or in HELM_BIN.

import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { variable } from '../package/environment.ts';
import { readManifest } from '../package/manifest.ts';
import { chart, manifestFile, manifests, renderManifest } from './manifests.ts';

const { version } = await readManifest(path.join(import.meta.dirname, '../..'));
const file = path.join(chart, 'Chart.yaml');
const before = await readFile(file, 'utf8');
await writeFile(file, before.replaceAll(/^(version|appVersion): .*/gm, `$1: ${version}`));

const helm = variable(process.env, 'HELM_BIN') ?? 'helm';
for (const manifest of manifests) {
  await writeFile(manifestFile(manifest), await renderManifest(manifest, helm));
}
