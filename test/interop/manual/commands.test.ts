// Runs the shell blocks of the Start pages and guides as they are printed. A new command needs a step in scenarios.ts,
// or a reason in not-run.ts.

import { execFileSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { join, sep } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { CommandSpec } from '../../../daemon/cli/command.ts';
import { commands } from '../../../daemon/cli/commands.ts';
import { runProgram } from '../../../daemon/cli/program.ts';
import { systemClock } from '../../../daemon/support/clock.ts';
import manifest from '../../../package.json' with { type: 'json' };
import { asSyncerError } from '../../../proto/errors.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { goSyncerUnavailable } from '../../support/go-syncer.ts';
import { missingCommand, skipNote } from '../../support/missing.ts';
import { hostsUnavailable } from '../../support/netns.ts';
import { isolatedNetwork } from './machines.ts';
import { notRun } from './not-run.ts';
import { openPage, wordsOf } from './page.ts';
import { scenarios } from './scenarios.ts';

const docs = join(import.meta.dirname, '../../../docs');
const names = globSync('{start,guides}/**/*.md', { cwd: docs }).map((name) =>
  name.replaceAll(sep, '/'),
);

const noMachines = hostsUnavailable() ?? missingCommand('curl', 'install it');
const missing: Readonly<Record<string, string | undefined>> = {
  'guides/high-availability.md': missingCommand('etcd', "install Debian's etcd-server"),
  'guides/replace-go-syncer.md': goSyncerUnavailable(),
};

function withoutEffect(spec: CommandSpec): CommandSpec {
  return {
    ...spec,
    ...(spec.run && { run: () => Promise.resolve(0) }),
    ...(spec.before && { before: () => Promise.resolve() }),
    ...(spec.subcommands && { subcommands: spec.subcommands.map(withoutEffect) }),
  };
}

/** Returns the code of the error with which the real parser refuses a call of `syncer`, or `undefined`. */
function refusal(call: string): Promise<string | undefined> {
  const entries = commands.map((entry) => ({
    ...entry,
    load: async () => withoutEffect(await entry.load()),
  }));
  const io = {
    out: () => undefined,
    error: () => undefined,
    // `--at all` asks a daemon for the sites, and must not find one of this machine.
    environment: { SYNCER_DATA_DIR: join(docs, 'no-daemon') },
    isTerminal: false,
    columns: 80,
    rows: 24,
    clock: systemClock,
    interrupt: new AbortController().signal,
  };
  const words = wordsOf(call.replace(/^(?:sudo )?syncer /, ''));
  return runProgram(entries, words, {
    io,
    t: createTranslator('en'),
    locale: 'en',
    version: manifest.version,
  }).then(
    (code) => (code === 0 ? undefined : 'request.missing-argument'),
    (error: unknown) => asSyncerError(error).code,
  );
}

const accepted = (call: string) => (call.includes('--at all') ? 'control.not-running' : undefined);

it('has scenarios and reasons only for pages that exist', () => {
  expect(names).toEqual(expect.arrayContaining(Object.keys({ ...scenarios, ...notRun })));
});

it.each(['syncer statsu', 'syncer status --wach', 'syncer join'])('refuses %s', async (call) => {
  expect(await refusal(call)).toMatch(/^request\./);
});

describe.each(names)('%s', (name) => {
  const [english, chinese] = [openPage(name), openPage(`zh-CN/${name}`)];

  it('has the same commands in Chinese', () => {
    expect(chinese.commands).toEqual(english.commands);
  });

  it('has only commands that the shell, npm and the syncer understand', async () => {
    const input = english.commands.join('\n');
    execFileSync('sh', ['-n'], { input });
    for (const script of input.match(/(?<=npm run )\S+/g) ?? []) {
      expect(Object.keys(manifest.scripts)).toContain(script);
    }
    for (const call of input.match(/(?<=^|sudo |[&|;] )syncer [^&|;>\n]*/gm) ?? []) {
      expect.soft(await refusal(call), call).toBe(accepted(call));
    }
    // A sentence may name a command without its arguments.
    for (const call of new Set([...english.mentioned, ...chinese.mentioned])) {
      expect
        .soft([accepted(call), 'request.missing-argument'], call)
        .toContain(await refusal(call));
    }
  });

  const scenario = scenarios[name];
  const skipped = skipNote(scenario && (noMachines ?? missing[name]));
  it.skipIf(skipped !== '')(`works as printed${skipped}`, async () => {
    const page = openPage(name);
    for (const part of Object.values(notRun[name] ?? {}).flat()) page.take(part);
    await scenario?.(page, isolatedNetwork());
    expect(page.left, 'neither in scenarios.ts nor in not-run.ts').toEqual([]);
  });
});
