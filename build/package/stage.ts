// Collects everything for a package in one folder, where it can be inspected. `app` becomes the
// archive of the desktop shell, and `resources` is copied beside it.

import { cp, mkdir, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { copyEtcd } from '../etcd/build.ts';
import type { Environment } from './environment.ts';
import { readManifest } from './manifest.ts';
import { copyNodeRuntime } from './node-runtime.ts';
import { copyProductionTree } from './production-tree.ts';
import { writeCommandLine } from './command-line.ts';
import type { PackageTarget } from './target.ts';

export interface StageInput {
  /** The repository. */
  readonly root: string;
  /** `dist`: bundles of daemon, main and renderer (npm run build). */
  readonly bundles: string;
  /** Emptied first. */
  readonly stage: string;
  readonly target: PackageTarget;
  readonly environment: Environment;
  /** Cluster mode then needs an etcd on the machine. */
  readonly withoutEtcd?: boolean;
}

/** Fills the stage. Throws when the bundles are not built. */
export async function fillStage(input: StageInput): Promise<void> {
  const { root, bundles, stage } = input;
  await rm(stage, { recursive: true, force: true });
  const app = path.join(stage, 'app');

  await copyBundle(path.join(bundles, 'main'), path.join(app, 'main'));
  await copyBundle(path.join(bundles, 'renderer'), path.join(app, 'renderer'));
  await writeApplicationFacts(root, app);
  await fillResources(input, path.join(stage, 'resources'));
}

/** The daemon with all that it needs, as every package has it. */
export async function fillResources(input: StageInput, resources: string): Promise<void> {
  const { root, bundles, target, environment } = input;
  await mkdir(resources, { recursive: true });
  await copyBundle(path.join(bundles, 'daemon'), path.join(resources, 'daemon'));
  // The daemon serves the page to browsers from a copy of its own: it cannot read the archive.
  await copyBundle(path.join(bundles, 'renderer'), path.join(resources, 'renderer'));
  const modules = path.join(resources, 'daemon', 'node_modules');
  await copyProductionTree(root, modules, target);
  await copyNodeRuntime(path.join(resources, 'node'), target, environment);
  if (input.withoutEtcd !== true) await copyEtcd(path.join(resources, 'etcd'), target, environment);
  await writeCommandLine(resources, target);
  await cp(path.join(root, 'LICENSE'), path.join(resources, 'LICENSE'));
}

/** Without source maps: they double the size, and a bundle is readable as it is. */
async function copyBundle(from: string, to: string): Promise<void> {
  await cp(from, to, { recursive: true, filter: (file) => !file.endsWith('.map') });
}

/** Electron takes name, version and the script to run from the archive's package.json. */
async function writeApplicationFacts(root: string, app: string): Promise<void> {
  const bundled = await readManifest(path.join(app, 'main'));
  const { description } = await readManifest(root);
  const facts = { ...bundled, description, main: 'main/index.cjs' };
  await writeFile(path.join(app, 'package.json'), `${JSON.stringify(facts, undefined, 2)}\n`);
}
