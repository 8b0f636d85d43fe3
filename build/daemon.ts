// Bundles the daemon into dist/daemon: the program, its workers beside it, the kit that drivers from
// outside are written with, and the launcher.
// The `dependencies` of package.json stay outside: better-sqlite3 is native, and etcd3 reads files of its own.

import { build, type BuildOptions, type Plugin } from 'esbuild';
import { copyFile, cp, readFile, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { storeFormat } from '../daemon/store/sqlite/migrations.ts';
import manifest from '../package.json' with { type: 'json' };
import { patchFile } from './patch-file.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
/** `dist`, or the folder that the command line names (below this one, where packages are found). */
const outdir = path.resolve(root, process.argv[2] ?? 'dist', 'daemon');
/** Further entries that the command line names after the folder, by their file names. Releases have none. */
const moreEntries = process.argv.slice(3).map((file) => [path.parse(file).name, file] as const);

/**
 * Parses each section of a catalogue when it is first read. Most threads and commands need few sections or none, and
 * the engine reads JSON faster than source code.
 */
const lazyCatalogues: Plugin = {
  name: 'lazy-catalogues',
  setup(bundler) {
    bundler.onLoad({ filter: /[/\\]proto[/\\]locales[/\\].*\.json$/ }, async (file) => {
      const catalogue = JSON.parse(await readFile(file.path, 'utf8')) as object;
      const getters = Object.entries(catalogue).map(([name, section]) => {
        const [key, json] = [JSON.stringify(name), JSON.stringify(JSON.stringify(section))];
        return `get ${key}() { return (parsed[${key}] ??= JSON.parse(${json})); }`;
      });
      return { contents: `const parsed = {}; export default { ${getters.join()} };`, loader: 'js' };
    });
  },
};

/** The code that stands in for an `import` of these modules, so that they load no more than is used. */
const standIns: Readonly<Record<string, string>> = {
  // An `import` reads all exports, and `WebSocket` among them loads Node's own copy of undici.
  'node:http': "module.exports = require('node:http');",
  // Likewise `webcrypto`.
  'node:crypto': "module.exports = require('node:crypto');",
  // Only for the queries of Serf agents, and for a log on a terminal. Their callers cannot wait for an `import()`.
  re2js: "module.exports = { get RE2JS() { return require('re2js').RE2JS; } };",
  'pino-pretty':
    "module.exports = { get prettyFactory() { return require('pino-pretty').prettyFactory; } };",
};

const lazyImports: Plugin = {
  name: 'lazy-imports',
  setup(bundler) {
    const namespace = 'stand-in';
    const filter = new RegExp(`^(${Object.keys(standIns).join('|')})$`);
    bundler.onResolve({ filter }, (wanted) =>
      wanted.kind === 'import-statement' ? { path: wanted.path, namespace } : undefined,
    );
    bundler.onLoad({ filter, namespace }, (file) => ({
      contents: standIns[file.path] ?? '',
      resolveDir: root,
    }));
  },
};

/** The generated control API imports grpc-js only for a client class, in place of which proto/control/client.ts is used. */
const controlWithoutGrpc = patchFile(/gen.syncer.control.v1.control\.ts$/, [
  [/^import \{[^}]*\} from "@grpc\/grpc-js";/m, (found) => found.replaceAll(/.+/g, '')],
  ['= makeGenericClientConstructor(', () => '= /* @__PURE__ */ makeGenericClientConstructor('],
]);

/**
 * esbuild makes a file for each set of `import()`s that share some code, even if that code is always loaded before them. So
 * each of them also gets what the command line has loaded, which then stays together.
 */
const fewerChunks: Plugin = {
  name: 'fewer-chunks',
  setup(bundler) {
    const namespace = 'after-start';
    const beforeStart = /daemon.(?:index\.ts$|driver-kit)/;
    const start = JSON.stringify(`${root}daemon/cli/quick-start.ts`);
    bundler.onResolve({ filter: /^\..*\.ts$/ }, ({ kind, importer, path: file, resolveDir }) =>
      kind === 'dynamic-import' && (!beforeStart.test(importer) || file.endsWith('run-cli.ts'))
        ? { path: path.relative(root, path.join(resolveDir, file)), namespace }
        : undefined,
    );
    bundler.onLoad({ filter: /./, namespace }, (file) => ({
      contents: `import ${start}; export * from ${JSON.stringify(root + file.path)};`,
      resolveDir: root,
    }));
  },
};

/**
 * Leaves out the parts of undici that the program never calls. They are a third of its code, and its cookies read the
 * global `Headers`, which loads Node's own copy too.
 */
const smallerUndici: Plugin = {
  name: 'smaller-undici',
  setup(bundler) {
    const filter = /undici.lib.(mock|cache|web.(cookies|websocket|eventsource))[/\\]/;
    bundler.onLoad({ filter }, () => ({ contents: 'module.exports = {};' }));
  },
};

/** Commander loads this, and with it UDP, for subcommands that are programs of their own. Ours are not. */
const smallerCommander = patchFile(/commander.lib.command\.js$/, [
  ["require('node:child_process')", () => '{}'],
]);

await rm(outdir, { recursive: true, force: true });
const options: BuildOptions = {
  absWorkingDir: root,
  outdir,
  bundle: true,
  platform: 'node',
  target: 'node22',
  sourcemap: true,
  sourcesContent: false,
  // The engine keeps the whole source in memory. Names stay, for stack traces and profiles.
  minifyWhitespace: true,
  minifySyntax: true,
  lineLimit: 160,
  // grpc-js requires its loader only for services that we do not offer (channelz, ORCA).
  external: [...Object.keys(manifest.dependencies), '@grpc/proto-loader'],
  logLevel: 'warning',
  format: 'esm',
  splitting: true,
  // Bundled CommonJS packages need `require` and `__dirname`.
  define: { __dirname: 'import.meta.dirname', __filename: 'import.meta.filename' },
  banner: {
    js: "const require = process.getBuiltinModule('module').createRequire(import.meta.filename);",
  },
};
const plugins = [lazyCatalogues, lazyImports, controlWithoutGrpc, smallerCommander, smallerUndici];
// The paths of the entries must match those in worker-pool.ts, worker-client.ts, rules-in-worker.ts, gateway-process.ts,
// registry/plugin/, bin/syncer and the chart.
await build({
  ...options,
  plugins: [...plugins, fewerChunks],
  // `syncer driver` loads the kit into its own thread, so they must share their classes.
  entryPoints: {
    index: 'daemon/index.ts',
    'driver-worker': 'daemon/registry/plugin/driver-worker.ts',
    'describe-worker': 'daemon/registry/plugin/describe-worker.ts',
    'driver-kit/index': 'daemon/driver-kit/index.ts',
    'driver-kit/testing': 'daemon/driver-kit/testing.ts',
    ...Object.fromEntries(moreEntries),
  },
});
// These run in a thread or process of their own. In the same build, each would split the code of the commands further.
await build({
  ...options,
  plugins,
  entryPoints: {
    starter: 'daemon/upgrade/starter.ts',
    'gossip/worker/worker': 'daemon/mesh/gossip/worker/worker.ts',
    'sqlite-worker': 'daemon/store/sqlite/worker.ts',
    'rules-worker': 'daemon/config/rules-worker.ts',
    gateway: 'daemon/calls/gateway/main.ts',
    'etcd-pod': 'daemon/ha/etcd-member/pod/main.ts',
  },
});

for (const file of ['launch.mjs', 'bundled-node.mjs']) {
  await copyFile(`${root}daemon/${file}`, `${outdir}/${file}`);
}
await cp(`${root}daemon/driver-kit/template`, `${outdir}/driver-kit/template`, { recursive: true });

/** The program reads its version from this package.json, wherever the folder is installed. An upgrade reads its store format. */
const { name, version, license } = manifest;
const facts = {
  name: `${name}-daemon`,
  version,
  license,
  type: 'module',
  private: true,
  storeFormat,
};
await writeFile(`${outdir}/package.json`, `${JSON.stringify(facts, undefined, 2)}\n`);
