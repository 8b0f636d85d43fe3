// Lists what a release ships, as a CycloneDX document. A scanner cannot do that: most npm packages are devDependencies
// that the bundles include, so neither package.json nor the packages show them. The bundles' source maps do.

import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { etcdModules } from '../etcd/build.ts';
import { readManifest } from '../package/manifest.ts';
import { nodePins } from '../package/node-pins.ts';
import { productionPackages } from '../package/production-tree.ts';

export interface SbomInput {
  readonly root: string;
  /** The folder with the bundles `daemon`, `main` and `renderer`, and their source maps. */
  readonly bundles: string;
  /** The folder with the control files of the image's Debian packages. Without it, they are not listed. */
  readonly imagePackages?: string;
}

export interface Component {
  readonly type: 'application' | 'library' | 'framework';
  readonly name: string;
  readonly version: string;
  readonly purl: string;
  readonly cpe?: string;
  readonly description?: string;
  readonly licenses?: readonly { readonly expression: string }[];
  readonly properties?: readonly { readonly name: string; readonly value: string }[];
}

export interface Sbom {
  readonly bomFormat: 'CycloneDX';
  readonly specVersion: '1.5';
  readonly version: 1;
  readonly metadata: { readonly component: Component };
  readonly components: readonly Component[];
}

export async function createSbom({ root, bundles, imagePackages }: SbomInput): Promise<Sbom> {
  const forNode = [
    ...(await bundledPackages(path.join(bundles, 'daemon'))),
    ...(await bundledPackages(path.join(bundles, 'main'))),
  ];
  // esbuild follows a package's own source map, which may point outside of it. Such a package is found as a dependency.
  const dependencies = await Promise.all([root, ...forNode].map(productionPackages));
  // Source maps do not name fonts.
  const font = path.join(root, 'node_modules/@fontsource-variable/inter');
  const forPage = [...(await bundledPackages(path.join(bundles, 'renderer'))), font];
  const forManual = await licensedPackages(root, path.join(bundles, 'main/manual/licenses.md'));
  const folders = [...new Set([...forNode, ...dependencies.flat(), ...forPage, ...forManual])];
  const components: readonly Component[] = [
    ...(await Promise.all(folders.map(npmComponent))),
    { ...(await npmComponent(path.join(root, 'node_modules/electron'))), type: 'framework' },
    ...Object.values(nodePins).map(({ version }) => nodeComponent(version)),
    await sqliteComponent(root),
    ...[...(await etcdModules())].map(([name, version]) => goComponent(name, version)),
    ...(imagePackages === undefined ? [] : await debianComponents(imagePackages)),
  ];
  const unique = new Map(components.map((component) => [component.purl, component]));
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.5',
    version: 1,
    metadata: { component: { ...(await npmComponent(root)), type: 'application' } },
    components: [...unique.values()].sort((a, b) => (a.purl < b.purl ? -1 : 1)),
  };
}

/** Returns the folders of the npm packages that have code in a bundle. */
async function bundledPackages(bundle: string): Promise<readonly string[]> {
  const files = existsSync(bundle) ? await readdir(bundle, { recursive: true }) : [];
  const maps = files.filter((file) => file.endsWith('.map')).map((file) => path.join(bundle, file));
  if (maps.length === 0) throw new Error(`${bundle} has no source maps. Run npm run build`);
  const folders = new Set<string>();
  for (const map of maps) {
    const { sources } = JSON.parse(await readFile(map, 'utf8')) as { sources: readonly string[] };
    for (const source of sources) {
      const folder = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(source)?.[0];
      if (folder !== undefined) folders.add(path.resolve(path.dirname(map), decodeURI(folder)));
    }
  }
  return [...folders].filter((folder) => existsSync(path.join(folder, 'package.json')));
}

/** The manual has no source maps, but Vite lists its packages with their licences. */
async function licensedPackages(root: string, list: string): Promise<readonly string[]> {
  const names = (await readFile(list, 'utf8')).match(/(?<=^## )\S+(?= - \d)/gm) ?? [];
  return names.map((name) => path.join(root, 'node_modules', name));
}

async function npmComponent(folder: string): Promise<Component> {
  const { name, version, license } = await readManifest(folder);
  return {
    type: 'library',
    name,
    version,
    purl: `pkg:npm/${name.replace('@', '%40')}@${version}`,
    ...(typeof license === 'string' ? { licenses: [{ expression: license }] } : {}),
  };
}

function nodeComponent(version: string): Component {
  return {
    type: 'application',
    name: 'node',
    version,
    purl: `pkg:generic/node@${version}`,
    cpe: `cpe:2.3:a:nodejs:node.js:${version}:*:*:*:*:*:*:*`,
    properties: Object.entries(nodePins)
      .filter(([, pin]) => pin.version === version)
      .map(([target, { sha256 }]) => ({
        name: `sha256 before signing, ${target}`,
        value: sha256,
      })),
  };
}

/** SQLite is compiled into the binaries of better-sqlite3. */
async function sqliteComponent(root: string): Promise<Component> {
  const header = path.join(root, 'node_modules/better-sqlite3/deps/sqlite3/sqlite3.h');
  const version = /#define SQLITE_VERSION +"(.+)"/.exec(await readFile(header, 'utf8'))?.[1];
  if (version === undefined) throw new Error(`${header} names no version`);
  return {
    type: 'library',
    name: 'sqlite',
    version,
    purl: `pkg:generic/sqlite@${version}`,
    cpe: `cpe:2.3:a:sqlite:sqlite:${version}:*:*:*:*:*:*:*`,
  };
}

function goComponent(name: string, version: string): Component {
  const purl = `pkg:golang/${name}@${version}`;
  return { type: 'library', name, version, purl, description: 'part of etcd' };
}

async function debianComponents(folder: string): Promise<readonly Component[]> {
  return Promise.all(
    (await readdir(folder)).map(async (name) => {
      const control = await readFile(path.join(folder, name), 'utf8');
      const version = /^Version: (.+)$/m.exec(control)?.[1];
      if (version === undefined) throw new Error(`${path.join(folder, name)} names no version`);
      const purl = `pkg:deb/debian/${name}@${version}`.replaceAll('+', '%2B');
      return { type: 'library', name, version, purl, description: 'only in the container image' };
    }),
  );
}
