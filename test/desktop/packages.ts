// The packages that we ship for Linux, as files.

import { mkdir, readdir } from 'node:fs/promises';
import path from 'node:path';
import manifest from '../../package.json' with { type: 'json' };
import { makeHeadless } from '../../build/package/headless/make.ts';
import { makePackages } from '../../build/package/make.ts';
import { thisMachine } from '../../build/package/target.ts';
import { root } from '../package/bundles.ts';
import { packNpmPackage } from '../package/npm-package.ts';
import { pathFrom } from '../support/missing.ts';

export type Packages = Readonly<Record<'desktop' | 'server' | 'image' | 'npm', string>>;

/** Returns the packages in the folder TEST_PACKAGES, such as those of a release. Without it, builds them below `folder`. */
export async function findPackages(bundles: string, folder: string): Promise<Packages> {
  const output = pathFrom('TEST_PACKAGES') ?? (await build(bundles, path.join(folder, 'packages')));
  const names = await readdir(output);
  const fileOf = (ending: string): string => {
    const name = names.find((one) => one.endsWith(ending) && !/headless|chart/.test(one));
    if (name === undefined) throw new Error(`${output} has no package that ends in ${ending}`);
    return path.join(output, name);
  };
  return {
    desktop: fileOf('-amd64.deb'),
    server: fileOf('-x64.run'),
    image: fileOf('-oci.tar'),
    npm: fileOf('.tgz'),
  };
}

async function build(bundles: string, output: string): Promise<string> {
  // etcd takes minutes to build, and `packaged.test.ts` tries it.
  const common = {
    root,
    bundles,
    output,
    target: thisMachine(),
    quick: true,
    environment: {},
    withoutEtcd: true,
  };
  await mkdir(output);
  await Promise.all([
    makePackages({
      ...common,
      forms: ['deb'],
      electronFolder: pathFrom('ELECTRON_OVERRIDE_DIST_PATH'),
    }),
    makeHeadless({ ...common, version: manifest.version, forms: ['server', 'image'] }),
    packNpmPackage(bundles, output),
  ]);
  return output;
}
