// Which folder may import which. The rule `syncer/import-zones` enforces it; daemon/README.md explains it.

import path from 'node:path';

/** The programs share only `proto`. Tests and build scripts may import everything. */
const programs = ['daemon', 'main', 'renderer'];
const forbiddenTo: Readonly<Record<string, readonly string[]>> = {
  proto: [...programs, 'test'],
  ...Object.fromEntries(programs.map((name) => [name, [...programs, 'test', 'build']])),
};

/** All folders of the daemon, from the top. A folder may import only those after it. A subfolder that is not listed belongs to its parent. */
export const layers = [
  'cli',
  'import',
  'lab',
  'app',
  ...['api/web', 'api/control'],
  ...['diagnostics', 'notify', 'observability', 'health', 'explain'].map(
    (name) => `monitor/${name}`,
  ),
  'api/auth',
  ...['ha/migrate', 'ha', 'ha/election', 'ha/failure-detector', 'ha/etcd-member', 'ha/keys.ts'],
  ...['calls', 'calls/gateway'],
  ...[
    'mesh',
    'mesh/admission',
    'mesh/go-syncer',
    'mesh/links',
    'mesh/membership',
    'mesh/directory',
  ],
  ...['mesh/trust', 'mesh/replication', 'mesh/transport', 'mesh/gossip'],
  ...['config/live', 'config'],
  ...[
    'sync',
    'sync/views',
    'sync/apply',
    'sync/measure',
    'sync/reach',
    'sync/removal',
    'sync/routes',
  ],
  ...['sync/plan', 'sync/history', 'sync/export', 'sync/peers', 'sync/local', 'sync/rules'],
  ...['sync/types.ts', 'sync/types'],
  ...['driver-kit/examples', 'driver-kit/template', 'driver-kit'],
  ...['registry/catalog', 'registry/drivers', 'registry/plugin', 'registry/assemble.ts'],
  ...['registry/writer', 'registry/informer', 'registry/http', 'registry/servers'],
  ...['registry/codec', 'registry'],
  'upgrade',
  ...['store/etcd', 'store/sqlite', 'store/go-syncer', 'store', 'store/data-dir'],
  'model',
  'support',
];

/** Folders of one feature that belong to a layer elsewhere, because they and that layer import each other. */
const partOf: Readonly<Record<string, string>> = { move: 'app', 'move/report': 'api/control' };

/** Folders that may import even less: `support`, and these layers, files, or folders (with a slash). */
const narrower: Readonly<Record<string, readonly string[]>> = {
  // A registry of its own, which must not share a fault with the product that it tests.
  lab: [],
  // A process of its own, which must stay small.
  'calls/gateway': ['mesh/transport', 'mesh/links/limits.ts', 'model'],
  'monitor/explain': ['sync/', 'registry', 'store', 'model'],
  'mesh/links': ['mesh/directory', 'mesh/trust', 'mesh/transport', 'mesh/gossip'],
  'mesh/membership': ['mesh/directory', 'mesh/gossip', 'store/data-dir', 'model'],
  'mesh/directory': ['mesh/trust', 'mesh/replication', 'mesh/gossip', 'store/data-dir', 'model'],
  'mesh/trust': ['mesh/replication', 'mesh/transport', 'mesh/gossip', 'store/data-dir', 'model'],
  'mesh/replication': ['mesh/transport', 'model'],
  'mesh/transport': [],
  // Examples and the template show what an outside author can do: they import the kit by its package name.
  'driver-kit/examples': [],
  'driver-kit/template': [],
  // Usable without the rest of the product.
  'mesh/gossip': [],
  // A driver only speaks its protocol: it reaches the informer and the writer through `assembleDriver` alone.
  'registry/drivers': [
    'registry/assemble.ts',
    'registry/plugin/definition.ts',
    'registry/http',
    'registry/servers',
    'registry/codec',
    'registry',
    'model',
  ],
};

/** Gossip's members and tags. Everything outside `mesh` and `ha` asks the directory. */
const ofGossip = ['mesh/gossip', 'mesh/directory/tags.ts', 'mesh/directory/members.ts'];

const isWithin = (file: string, folder: string): boolean =>
  file === folder || file.startsWith(`${folder}/`);

/** Returns the entry of `layers` that a path below daemon/ belongs to. */
export function layerOf(file: string): string | undefined {
  const [folder] = [...layers, ...Object.keys(partOf)]
    .filter((each) => isWithin(file, each))
    .sort((a, b) => b.length - a.length);
  return folder && (partOf[folder] ?? folder);
}

/** Returns why a file must not import another one, or `undefined` if it may. Paths are below the root, with slashes. */
export function zoneViolation(importer: string, imported: string): string | undefined {
  const [from = '', ...inFrom] = importer.split('/');
  const [to = '', ...inTo] = imported.split('/');
  if (from !== to)
    return forbiddenTo[from]?.includes(to) ? `${from} must not import ${to}.` : undefined;
  // A test may connect its subject to the parts above it.
  if (from !== 'daemon' || !/(?<!\.test|\.fixture)\.ts$/.test(importer)) return undefined;
  return layerViolation(inFrom.join('/'), inTo.join('/'));
}

/** The same for paths below daemon/. */
function layerViolation(importer: string, imported: string): string | undefined {
  const [from, to] = [layerOf(importer), layerOf(imported)];
  if (from === undefined) {
    return path.posix.dirname(importer) === '.'
      ? undefined
      : 'Add this folder to build/lint/import-zones.ts.';
  }
  if (from === 'registry/drivers' && to === from) {
    return importer.split('/')[2] === imported.split('/')[2]
      ? undefined
      : 'A driver must not import another driver.';
  }
  if (!/^(mesh|ha)\//.test(importer) && ofGossip.some((each) => isWithin(imported, each))) {
    return 'Only mesh and ha read the members and tags of gossip. Ask the directory.';
  }
  if (to === from || (to === 'support' && !from.startsWith('driver-kit/'))) return undefined;
  if (to === undefined || layers.indexOf(to) < layers.indexOf(from))
    return `${from} is below ${to ?? imported}.`;
  if (to === 'lab' && from !== 'cli') return 'Only the command line may import the lab.';
  const allowed = narrower[from];
  const matches = (each: string): boolean =>
    each.endsWith('/') ? imported.startsWith(each) : each === to || each === imported;
  if (allowed === undefined || allowed.some(matches)) return undefined;
  return `${from} must not import ${to}.`;
}
