import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { nodePins } from '../../build/package/node-pins.ts';
import { createSbom } from '../../build/release/sbom.ts';
import { buildBundles, root } from './bundles.ts';

it('lists what the packages ship, and no build tools', async () => {
  // On the checkout's drive, because source maps hold relative paths.
  await mkdir(path.join(root, 'dist'), { recursive: true });
  const bundles = await mkdtemp(path.join(root, 'dist/test-sbom-'));
  onTestFinished(() => rm(bundles, { recursive: true }));
  await expect(createSbom({ root, bundles })).rejects.toThrow('has no source maps');

  await buildBundles(bundles, { shell: true });
  const imagePackages = path.join(bundles, 'status.d');
  await mkdir(imagePackages);
  await writeFile(path.join(imagePackages, 'libc6'), 'Package: libc6\nVersion: 2.36-9+deb12u1\n');
  const { components } = await createSbom({ root, bundles, imagePackages });

  const names = components.map(({ name }) => name);
  const shipped = [
    ...['better-sqlite3', 'sqlite', 'etcd3'],
    ...['@grpc/grpc-js', '@js-sdsl/ordered-map', 'undici', 'pino', 'zod', 'svelte', 'uplot'],
    ...['@vue/runtime-core', 'minisearch'],
    ...['electron', 'electron-updater', 'go.etcd.io/etcd/server/v3', 'go.etcd.io/bbolt'],
  ];
  expect(shipped.filter((name) => !names.includes(name))).toEqual([]);
  const tools = ['vitest', 'vite', 'electron-builder', 'typescript', 'node-addon-api'];
  expect(tools.filter((name) => names.includes(name))).toEqual([]);
  expect(components.map(({ purl }) => purl)).toEqual(
    expect.arrayContaining([
      ...Object.values(nodePins).map(({ version }) => `pkg:generic/node@${version}`),
      'pkg:deb/debian/libc6@2.36-9%2Bdeb12u1',
      expect.stringMatching(/^pkg:npm\/%40grpc\/grpc-js@\d/),
    ]),
  );
});
