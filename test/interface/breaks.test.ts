// `npm run interface` notices each kind of break in a changed copy of the source.

import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { beforeAll, expect, it } from 'vitest';

const root = path.join(import.meta.dirname, '../..');

/** The line that must be reported, and the file, the text and the replacement that break it. */
const breaks = [
  ['command resume', 'daemon/cli/commands/pause.ts', "name: 'resume'", "name: 'go-on'"],
  ['command pause --for <value>', 'daemon/cli/commands/pause.ts', '--for <', '--during <'],
  ['command pause requires argument 1', 'daemon/cli/commands/pause.ts', '[site]', '<site>'],
  ['command pause exits 66', 'daemon/cli/commands/pause.ts', "['notFound']", '[]'],
  [
    'command lab --instances default 2',
    'daemon/cli/commands/lab.ts',
    '10_000) ?? 2',
    '10_000) ?? 3',
  ],
  [
    'json stop-waiting .ended',
    'daemon/cli/commands/stop-waiting.ts',
    /=> \(\{ ended(?:: false)?/g,
    '=> ({ over: true',
  ],
  [
    'json status .figures.pausedAll',
    'proto/gen/syncer/control/v1/control.ts',
    /^ {2}pausedAll: b/gm,
    '  paused: b',
  ],
  ['key registry.pollMinMs default 40', 'daemon/config/schema.ts', 'prefault(40)', 'prefault(50)'],
  ['key gossip.profile takes "wan"', 'daemon/config/schema.ts', "'lan', 'wan',", "'lan',"],
  ['key clusterName variable SYNCER_CLUSTER_NAME', 'proto/flags.ts', "'cluster-name'", "'site'"],
  [
    'key registry.addresses requires a length at most 8',
    'daemon/config/schema.ts',
    '.max(64)',
    '.max(8)',
  ],
  [
    'driver kubernetes isolate',
    'daemon/registry/drivers/kubernetes/options.ts',
    'isolate: {',
    'apart: {',
  ],
  [
    'variable SYNCER_NODE_BINARY',
    'daemon/launch.mjs',
    'env.SYNCER_NODE_BINARY',
    'env.SYNCER_NODE_FILE',
  ],
  ['exit io 74', 'proto/error-table.ts', 'io: 74', 'io: 73'],
  [
    'error config.damaged exits 78',
    'proto/error-table.ts',
    "'config.damaged':",
    "'config.broken':",
  ],
  ['condition no-peers', 'proto/status/condition-table.ts', "'no-peers':", "'alone':"],
  [
    'metric syncer_peer_link gauge {peer,state}',
    'daemon/monitor/observability/metrics.ts',
    /'state'/g,
    "'phase'",
  ],
  [
    'http /readyz',
    'daemon/monitor/observability/metrics-server.ts',
    "case '/readyz'",
    "case '/ready'",
  ],
  [
    'http /api/tokens calls listTokens',
    'proto/control/requests.ts',
    '{ tokens: empty',
    '{ keyring: empty',
  ],
  [
    'http /api/withdrawToken body requires why',
    'proto/control/requests.ts',
    'withdrawToken: body({',
    'withdrawToken: body({ why: name,',
  ],
  [
    'rpc makeUiLink role viewer',
    'proto/control/requests.ts',
    /(?<=makeUiLink: \{[^}]*)'viewer'/,
    "'operator'",
  ],
  [
    'message Text.key 1:string',
    'proto/syncer/control/v1/control.proto',
    /(?<=message Text \{[^}]*key = )1/,
    '9',
  ],
  [
    'webhook json .begun[].severity',
    'daemon/monitor/notify/formats.ts',
    'severity: alert.',
    'level: alert.',
  ],
  [
    'kit index eachLimited value',
    'daemon/driver-kit/index.ts',
    '{ eachLimited }',
    '{ eachLimited as each }',
  ],
] as const;

/** A default changes from the newest level on, and a row excuses a line. */
const allowed = [
  ['daemon/config/schema.ts', "prefault('lan')", "prefault('local')"],
  ['proto/error-table.ts', 'internal: 70', 'internal: 72'],
  ['proto/compatibility.ts', /(?<=const levels = .*)\]/, ", '99.0.0']"],
  [
    'proto/compatibility.ts',
    'export const changes = {',
    `$& row: { since: '99.0.0', formerDefaults: { 'gossip.profile': 'lan' }, replaces: ['exit internal 70'] },`,
  ],
] as const;

let report = '';
let outcome: { status: number | null; isRecorded: boolean };

beforeAll(() => {
  const copy = mkdtempSync(path.join(tmpdir(), 'syncer-interface-'));
  for (const part of [
    'daemon',
    'proto',
    'build/interface',
    'build/references',
    'package.json',
    'tsconfig.json',
  ]) {
    cpSync(path.join(root, part), path.join(copy, part), { recursive: true });
  }
  symlinkSync(path.join(root, 'node_modules'), path.join(copy, 'node_modules'), 'junction');
  const read = (folder: string, file: string) => readFileSync(path.join(folder, file), 'utf8');
  for (const [file, text, replacement] of [...breaks.map(([, ...edit]) => edit), ...allowed]) {
    const changed = read(copy, file).replace(text, replacement);
    if (changed === read(copy, file)) throw new Error(`${file} no longer has ${String(text)}`);
    writeFileSync(path.join(copy, file), changed);
  }
  const script = path.join(copy, 'build/interface/run.ts');
  const { status, stderr } = spawnSync(process.execPath, [script, 'record'], { encoding: 'utf8' });
  const released = 'build/interface/released.txt';
  report = stderr;
  outcome = { status, isRecorded: read(copy, released) !== read(root, released) };
  return () => rmSync(copy, { recursive: true });
}, 600_000);

it.each(breaks)('reports %s', (line) => {
  expect(report.replaceAll(/^ +(?:gone|new demand): +/gm, '> ')).toContain(`\n> ${line}`);
});

it('fails, and records nothing', () => {
  expect(outcome).toEqual({ status: 1, isRecorded: false });
});

it('accepts what a row of the compatibility table covers', () => {
  expect(report).not.toMatch(/gone: +(?:key gossip\.profile .*default|exit internal)/);
});
