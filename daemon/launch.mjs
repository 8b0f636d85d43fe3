#!/usr/bin/env node
// Starts the program on a Node that can run it. Plain JavaScript that any Node since 14 understands:
// older ones cannot read TypeScript.
import { createRequire } from 'node:module';
import { fileURLToPath, pathToFileURL, URL } from 'node:url';

// An `import` of Node's modules reads all their exports, which loads much that no command needs.
const require = createRequire(import.meta.url);
const { existsSync } = require('fs');
const process = require('process');

/** Beside the built program, in a checkout, and in the npm package. */
const places = ['./index.js', './index.ts', '../dist/daemon/index.js'];
const program = places
  .map((place) => fileURLToPath(new URL(place, import.meta.url)))
  .find((file) => existsSync(file));

/** Returns this Node if it lacks nothing, or else the first that can run the program: the named one, npm's, or this one. */
async function findNode() {
  const isSource = String(program).endsWith('.ts');
  const trustsSystemCas = 'setDefaultCACertificates' in require('tls');
  if (trustsSystemCas && (!isSource || process.features.typescript)) return process.execPath;
  const { spawnSync } = require('child_process');
  const { bundledNode } = await import('./bundled-node.mjs');
  // With an older Node-API, better-sqlite3 does not fail to load: it crashes the process.
  const test = `process.exit(process.versions.napi >= 10 && (${!isSource} || process.features.typescript) ? 0 : 1)`;
  // Without the operator's preloads.
  const env = { ...process.env, NODE_OPTIONS: '' };
  return [process.env.SYNCER_NODE_BINARY, bundledNode(), process.execPath].find(
    (file) => file && spawnSync(file, ['-e', test], { env }).status === 0,
  );
}

const node = await findNode();
if (program === undefined) {
  process.stderr.write(
    'The program was not built when this package was installed. ' +
      'Install it again with "--ignore-scripts=false", or from the file that "npm pack --ignore-scripts=false" makes.\n' +
      '安装此包时未构建程序。请加上 "--ignore-scripts=false" 重新安装，或安装 "npm pack --ignore-scripts=false" 生成的文件。\n',
  );
  process.exit(71);
} else if (node === process.execPath) {
  process.argv[1] = program;
  await import(pathToFileURL(program).href);
} else {
  if (node === undefined) {
    const wanted = process.version.startsWith('v23.') ? '24.5' : '22.19';
    process.stderr.write(
      `Node ${process.version} runs this program; it needs Node ${wanted} or newer. ` +
        `Install one, or name one with SYNCER_NODE_BINARY=/path/to/node; in a checkout, "npm ci" installs one.\n` +
        `当前 Node 版本为 ${process.version}；本程序需要 Node ${wanted} 或更新版本。` +
        `请安装，或用 SYNCER_NODE_BINARY=/path/to/node 指定；在源码目录中可运行 "npm ci"。\n`,
    );
    // `system` of proto/errors.ts.
    process.exit(71);
  }
  const { spawn } = require('child_process');
  const { constants } = require('os');
  const child = spawn(node, [program, ...process.argv.slice(2)], { stdio: 'inherit' });
  if (process.platform === 'win32') {
    // The console sends these to the child too. Forwarding one would kill it, and so would our own exit.
    for (const signal of ['SIGINT', 'SIGHUP', 'SIGBREAK']) process.on(signal, () => undefined);
  } else {
    // The arguments may contain secrets. The child shows them without those.
    process.title = 'syncer-launcher';
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGUSR1', 'SIGUSR2']) {
      process.on(signal, () => child.kill(signal));
    }
  }
  child.on('error', (error) => {
    process.stderr.write(`${node}: ${error.message}\n`);
    process.exit(71);
  });
  child.on('exit', (code, signal) => {
    process.exit(code === null ? 128 + (constants.signals[signal] ?? 0) : code);
  });
}
