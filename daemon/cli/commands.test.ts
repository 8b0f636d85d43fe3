import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { describe, expect, it } from 'vitest';
import { createTranslator } from '../../proto/text/translate.ts';
import { systemClock } from '../support/clock.ts';
import type { CommandSpec } from './command.ts';
import { commands, loadCommands } from './commands.ts';
import { runProgram } from './program.ts';

/** Returns the names of this command and its subcommands that have `--yes` but no `--dry-run`. */
function withoutPreview({ name, options = [], subcommands = [] }: CommandSpec): string[] {
  const flags = new Set(options.map((option) => option.flags));
  const own = flags.has('--yes') && !flags.has('--dry-run') ? [name] : [];
  return [...own, ...subcommands.flatMap(withoutPreview)];
}

describe('the list of commands', () => {
  it('has --dry-run wherever a command asks for confirmation', async () => {
    expect((await loadCommands()).flatMap(withoutPreview)).toEqual([]);
  });

  it('says of each command what the command itself says', async () => {
    for (const { load, heading: _heading, ...listed } of commands) {
      const spec = await load();
      const usage = `${spec.run === undefined ? '' : '[options]'} ${spec.arguments ?? ''}`.trim();
      expect(listed).toEqual({ name: spec.name, about: spec.about, usage });
    }
  });

  it.each([
    ['--help', []],
    ['--lang en status --help', ['status']],
    ['help keys', ['keys']],
    ['help replicas', ['replicas']],
    ['token revoke --help', ['token']],
  ])('loads only what “%s” names', async (line, expected) => {
    const loaded: string[] = [];
    const entries = commands.map((entry) => ({
      ...entry,
      load() {
        loaded.push(entry.name);
        return entry.load();
      },
    }));
    const io = {
      out: () => undefined,
      error: () => undefined,
      environment: {},
      isTerminal: false,
      columns: 80,
      rows: 24,
      clock: systemClock,
      interrupt: new AbortController().signal,
    };
    const parts = { io, t: createTranslator('en'), locale: 'en', version: '1' } as const;
    expect(await runProgram(entries, line.split(' '), parts)).toBe(0);
    expect(loaded).toEqual(expected);
  });
});

/** Returns the packages and the files that these files load at once. `import()` is not followed. */
async function loadedBy(entryPoints: string[]) {
  const { metafile } = await build({
    absWorkingDir: fileURLToPath(new URL('../..', import.meta.url)),
    entryPoints,
    bundle: true,
    platform: 'node',
    format: 'esm',
    packages: 'external',
    outdir: 'unwritten',
    write: false,
    metafile: true,
    plugins: [
      {
        name: 'static-imports',
        setup: (bundler) =>
          bundler.onResolve({ filter: /^\./ }, ({ kind }) =>
            kind === 'dynamic-import' ? { external: true } : undefined,
          ),
      },
    ],
  });
  const packages = Object.values(metafile.inputs)
    .flatMap(({ imports }) => imports)
    .filter(({ external, kind }) => external === true && kind === 'import-statement')
    .map(({ path }) => path)
    .filter((path) => !/^(?:node:|\.)/.test(path));
  const files = Object.keys(metafile.inputs);
  const usersOf = (name: string): string[] =>
    files.filter((file) => metafile.inputs[file]?.imports.some(({ path }) => path === name));
  return { packages: [...new Set(packages)].sort(), files, usersOf };
}

// `npm run bench -- cli` measures what an addition costs.
describe('a quick start', () => {
  const start = ['daemon/index.ts', 'daemon/cli/run-cli.ts'];
  const heavy = /zh-CN|^daemon\/(?:app(?!\/compile-cache)|ha|mesh|monitor|registry|store|sync)\//;

  it('of --help needs no command, no control client and one language', async () => {
    const { packages, files } = await loadedBy(start);
    expect(packages).toEqual([
      'commander',
      'damerau-levenshtein',
      'fast-string-width',
      'intl-messageformat',
    ]);
    expect(files.filter((file) => heavy.test(file) || /\/(?:commands|gen)\//.test(file))).toEqual(
      [],
    );
  });

  it('of commands that read adds only what finds and asks a daemon', async () => {
    const others = ['keys', 'move', 'replicas', 'token', 'version'].map(
      (name) => `commands/${name}`,
    );
    const { packages, files, usersOf } = await loadedBy([
      ...start,
      ...['quick-start', 'fleet/managers', 'config/follow-upgrade', ...others].map(
        (name) => `daemon/cli/${name}.ts`,
      ),
    ]);
    expect(packages).toEqual([
      '@bufbuild/protobuf/wire',
      '@grpc/grpc-js',
      '@grpc/grpc-js/build/src/constants.js',
      '@grpc/grpc-js/build/src/metadata.js',
      'commander',
      'csv-stringify/sync',
      'damerau-levenshtein',
      'fast-string-width',
      'intl-messageformat',
    ]);
    // The build removes this import.
    expect(usersOf('@grpc/grpc-js')).toEqual(['proto/gen/syncer/control/v1/control.ts']);
    // It has the path of the control socket.
    expect(files.filter((file) => heavy.test(file))).toEqual(['daemon/store/data-dir/table.ts']);
  });
});
