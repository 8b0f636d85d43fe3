import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { changeClauses } from '../../../proto/rules/change-text.ts';
import { deriveUndo } from '../../../proto/rules/undo.ts';
import { renderSentence } from '../../../proto/status/health.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { editsOf, viewConfig } from '../../api/control/config-view.ts';
import { because } from '../../model/reason.ts';
import type { AuditEntry } from '../../store/ports.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { inventoryOf, subjectAt } from '../../sync/views/rule-inventory.fixture.ts';
import { loadConfig } from '../load.ts';
import { readConfigText } from '../../../proto/system/read-config-text.ts';
import { rulesOf } from '../rule-values.ts';
import { createConfigAccess } from './access.ts';
import { openRules } from './active-rules.ts';
import { ChangeRecorder } from './change-recorder.ts';
import type { ConfigEdit } from './types.ts';

const t = createTranslator('en');
const person = (name: string) => ({ name, via: 'local', role: 'administrator' });
const subjects = [
  subjectAt('', 'bank/payments', '10.1.0.1', '10.1.0.2'),
  subjectAt('', 'bank/ledger', '10.1.0.3'),
];
const withhold = (...names: string[]): ConfigEdit => ({
  key: 'rules.export',
  value: names.map((service) => ({ match: { service }, action: 'include', except: ['wuxi'] })),
});

function machine() {
  const folder = mkdtempSync(join(tmpdir(), 'syncer-changes-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const file = join(folder, 'syncer.yaml');
  writeFileSync(file, 'node: bj-1\nclusterName: beijing\n');
  const input = {
    flags: { config: file, dataDir: folder },
    environment: {},
    readFile: readConfigText,
    machine: { hostname: 'host', stateRoot: folder },
  };
  const common = { load: loadConfig, input, onApplied: () => undefined };
  const clock = new VirtualClock();
  const saved = new Map<string, string>();
  const entries: AuditEntry[] = [];

  const start = async (copiesAtStake = () => 0) => {
    const loaded = loadConfig(input);
    const rules = await openRules({ input, loaded, config: loaded.config! }, () => undefined);
    const access = createConfigAccess({ ...common, loaded, rules, copiesAtStake });
    access.observe(
      new ChangeRecorder({
        store: { putState: (key, value) => saved.set(key, value) },
        saved,
        clock,
        record: (entry) => entries.push(entry),
        inventory: () =>
          inventoryOf({ rules: rulesOf(rules.config), subjects, sites: ['shanghai', 'wuxi'] }),
        isKnown: () => true,
      }),
    );
    rules.started();
    const requester = { by: person('li'), reason: because('configured-back') };
    return {
      reload: access.reload,
      request: (...edits: ConfigEdit[]) =>
        access.apply(access.view().version, edits, { requester }),
      undo: (index: number, node?: string) =>
        deriveUndo(entries[index]!.change!, viewConfig(access.view()), node),
    };
  };
  const command = (name: string, edit: ConfigEdit) => {
    const access = createConfigAccess({
      ...common,
      loaded: loadConfig(input),
      author: person(name),
    });
    return access.apply(access.view().version, [edit]);
  };
  const said = () =>
    entries.map(
      ({ by, change }) =>
        `${by?.name ?? change?.source}: ${renderSentence(changeClauses(change!), t, 0)}`,
    );
  return { file, clock, saved, entries, start, command, said };
}

it('records a rule once with its effect, and takes it back after a later one', async () => {
  const { start, said, entries } = machine();
  const { request, reload, undo } = await start();
  await request(withhold('payments'));
  await reload();
  await request(withhold('ledger', 'payments'));
  await request(...editsOf(undo(0, 'bj-2').changes));
  await start();
  expect(said()).toEqual([
    'li: payments is no longer shared with wuxi (2 copies).',
    'li: ledger is no longer shared with wuxi (1 copy).',
    'li: payments is now shared with wuxi (2 copies).',
  ]);
  expect(entries.map(({ services }) => services)).toEqual([['payments'], ['ledger'], ['payments']]);
  expect(new Set(entries.map(({ change }) => change?.id)).size).toBe(3);
});

it('names those who used the command while no daemon ran, and nobody for an edit by hand', async () => {
  const { start, command, said, clock, file } = machine();
  await start();
  await command('wang', { key: 'log.level', value: 'debug' });
  await command('zhao', withhold('payments'));
  const { reload } = await start();
  await clock.advanceAsync(1_000);
  await command('wang', { key: 'guard.count', value: 7 });
  await reload();
  appendFileSync(file, 'log.filesKept: 9\n');
  await reload();
  expect(said()).toEqual([
    'wang: log.level: info → debug.',
    'zhao: payments is no longer shared with wuxi (2 copies).',
    expect.stringMatching(/^wang: guard.count: \d+ → 7/),
    expect.stringMatching(/^file: log.filesKept: \d+ → 9/),
  ]);
});

it('records rules that wait only once somebody applies them', async () => {
  const { start, command, said } = machine();
  const { reload, request } = await start(() => 2);
  await command('wang', withhold('payments'));
  await reload();
  expect(said()).toEqual([]);
  await request();
  expect(said()).toEqual(['li: payments is no longer shared with wuxi (2 copies).']);
});

it('keeps no secret, so only the previous file brings one back', async () => {
  const { start, said, entries, saved } = machine();
  saved.set('settings-seen', JSON.stringify({ salt: 'fixed', values: {} }));
  const { request, undo } = await start();
  entries.length = 0;
  await request({ key: 'notify.secret', value: 'first-hunter2' });
  await request({ key: 'notify.secret', value: 'second-hunter2' });
  expect(said()).toEqual(['li: notify.secret changed.', 'li: notify.secret changed.']);
  expect(JSON.stringify([entries, [...saved]])).not.toContain('hunter2');
  expect(undo(1)).toMatchObject({ rollsBack: true, changes: [] });
  expect(() => undo(0)).toThrow('is a secret');
});

it('undoes a setting only at its machine, and not over a later value', async () => {
  const { request, undo } = await machine().start();
  await request({ key: 'log.level', value: 'debug' });
  await request({ key: 'log.level', value: 'warn' });
  expect(() => undo(0)).toThrow('changed again later');
  expect(() => undo(1, 'bj-2')).toThrow('settings of bj-2');
  await request(...editsOf(undo(1).changes));
  expect(() => undo(1)).toThrow('undone already');
  expect(undo(0).changes).toEqual([{ key: 'log.level' }]);
});
