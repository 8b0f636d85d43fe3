import {
  chmodSync,
  chownSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Parser } from 'yaml';
import { loadConfig } from '../load.ts';
import { readConfigText } from '../../../proto/system/read-config-text.ts';
import { createSealing } from '../sealing.ts';
import { createConfigAccess } from './access.ts';
import { editedText } from './edit.ts';
import { openRules } from './active-rules.ts';
import { loadChecked } from '../../app/load-checked.ts';
import {
  access,
  applied,
  file,
  folder,
  freshFolder,
  own,
  reopened,
  text,
} from './access.fixture.ts';

beforeEach(freshFolder);

describe('a file with many rules', () => {
  const rules = Array.from(
    { length: 100 },
    (_, at) => `    - { match: { service: stock-${at} }, action: exclude }\n`,
  );
  const many = `${own}rules:\n  export:\n${rules.join('')}`;

  it('is parsed once to be edited and once after that, with a pause in between', async () => {
    const config = access(many);
    const { version } = config.view();
    const edits = [{ key: 'guard.count', value: 80 }];
    const spy = vi.spyOn(Parser.prototype, 'parse');
    onTestFinished(() => spy.mockRestore());
    const parses = spy.mock.calls;
    const atTurns = new Set<number>();
    const look = (): void => {
      atTurns.add(parses.length);
      timer = setImmediate(look);
    };
    let timer = setImmediate(look);
    await config.prepare(edits);
    clearImmediate(timer);
    expect([...atTurns]).toEqual([0, 1, 2]);
    expect(config.validate(edits, { withValues: true }).values).toHaveLength(1);
    expect((await config.apply(version, edits)).problems).toEqual([]);
    expect(config.view().values).toContainEqual(expect.objectContaining(edits[0]));
    expect(parses).toHaveLength(2);
  });

  it('has the same view until the file or the rules in force change', async () => {
    const config = access(many);
    const first = config.view();
    expect(config.view()).toBe(first);
    writeFileSync(file, many.replace('stock-1 ', 'stock-x '));
    const edited = config.view();
    expect(JSON.stringify(edited.values)).toContain('stock-x');
    await config.reload();
    expect(config.view()).not.toBe(edited);
  });
});

describe('the configuration file', () => {
  // A loop stands for a missing permission, which does not stop root.
  it('is not edited as an empty one if its link cannot be followed', { tags: 'linux' }, () => {
    const config = access(own);
    rmSync(file);
    symlinkSync(file, file);
    const { problems } = config.validate([{ key: 'guard.count', value: 80 }]);
    expect(problems).toMatchObject([{ code: 'config.file-unreadable' }]);
  });

  it('lets rules that wait for a person wait across a restart, and applies them then', async () => {
    const start = async (copiesAtStake = () => 5) => {
      const input = {
        flags: { config: file, dataDir: folder },
        environment: {},
        readFile: readConfigText,
        machine: { hostname: 'host', stateRoot: folder },
      };
      const loaded = loadConfig(input);
      const inForce = await openRules({ input, loaded, config: loaded.config! }, () => undefined);
      inForce.started();
      const config = createConfigAccess({
        load: loadChecked,
        input,
        loaded,
        rules: inForce,
        copiesAtStake,
        onApplied: (after) => applied.push(after),
      });
      const { import: rules, export: exporting } = inForce.config.rules;
      return { config, rules, exporting, isUnjudged: inForce.isUnjudged };
    };
    writeFileSync(file, own);
    const first = await start();
    writeFileSync(file, `${own}rules: { import: [{ match: { app: lab }, action: exclude }] }\n`);
    expect((await first.config.reload()).waiting).toBe(5);
    const second = await start();
    expect([second.rules, second.config.status().waiting]).toEqual([[], 5]);
    await second.config.apply(second.config.view().version, []);
    expect(applied.map(({ rules }) => rules.import.length)).toEqual([1]);
    const third = await start();
    expect([third.rules.length, third.config.status().waiting]).toEqual([1, 0]);
    // Taken back, nothing waits any more, even if the same rules return later.
    const changed = text();
    writeFileSync(file, own);
    expect((await third.config.reload()).waiting).toBe(5);
    expect((await (await start(() => 0)).config.reload()).waiting).toBe(0);
    // Changed while no daemon runs, they are judged after the start.
    writeFileSync(file, changed);
    const last = await start();
    expect([last.rules, last.isUnjudged, last.config.status().waiting]).toEqual([[], true, 0]);
    expect((await last.config.reload()).waiting).toBe(5);
    expect(await start()).toMatchObject({ rules: [], isUnjudged: false });
    // What an export rule hides stays hidden from the start on, and while the others wait.
    const hiding = 'export: [{ match: { app: lab }, action: exclude }]';
    writeFileSync(file, `${own}rules: { ${hiding}, unreachable: mark }\n`);
    const hidden = await start();
    expect(hidden).toMatchObject({ isUnjudged: true, exporting: [{ action: 'exclude' }] });
    await hidden.config.reload();
    expect(await start()).toMatchObject({ isUnjudged: false, exporting: [{ action: 'exclude' }] });
  });

  it('keeps comments, and reports which keys need a restart', async () => {
    const config = access(own);
    const { version } = config.view();
    const outcome = await config.apply(version, [
      { key: 'gossip.bind', value: '127.0.0.1:7946' },
      { key: 'guard.count', value: 80 },
    ]);
    expect(outcome.problems).toEqual([]);
    expect(outcome.restartKeys).toContain('gossip.bind');
    expect(outcome.restartKeys).not.toContain('guard.count');
    expect(text()).toContain('# ours\nclusterName: beijing # the capital\n');
    expect(text()).toContain('bind: 127.0.0.1:7946');
    expect(applied.map(({ guard }) => guard.count)).toEqual([80]);
    expect(outcome.version).toBe(config.view().version);
  });

  it('is readable only for its owner if it is new', { tags: 'posix' }, async () => {
    const config = reopened();
    await config.apply(config.view().version, [{ key: 'guard.count', value: 80 }]);
    expect(statSync(file).mode & 0o777).toBe(0o600);
  });

  it('stays readable for the user of the daemon when root changes it', async (context) => {
    if (process.getuid?.() !== 0) context.skip('a file of another user needs root');
    const config = access(own);
    chownSync(file, 65_534, 65_533);
    chmodSync(file, 0o640);
    await config.apply(config.view().version, [{ key: 'guard.count', value: 80 }]);
    expect(text()).toContain('count: 80');
    for (const one of [file, `${file}.previous`]) {
      const { uid, gid, mode } = statSync(one);
      expect([uid, gid, mode & 0o777]).toEqual([65_534, 65_533, 0o640]);
    }
  });

  it('reports that a new password needs a restart, without showing it', async () => {
    const secret = (word: string): string =>
      `registry:\n  credentials:\n    account: syncer\n    password: ${word}\n`;
    const config = access(own + secret('one'));
    const { version } = config.view();
    const edit = { key: 'registry.credentials.password', value: 'two' };
    expect(config.validate([{ ...edit, value: 'one' }]).restartKeys).toEqual([]);
    const outcome = await config.apply(version, [edit]);
    expect(outcome.restartKeys).toEqual(['registry.credentials.password']);
    expect(JSON.stringify([outcome, config.view()])).not.toContain('two');
  });

  it('seals every secret that it writes, including existing ones in plain text', async () => {
    const secret = '  credentials: { account: syncer, password: hunter2 } # ask Ada\n';
    writeFileSync(file, `registry:\n${secret}`);
    const config = reopened(createSealing(Buffer.alloc(32, 7)));
    expect(config.view().secretsSealed).toBe(false);
    const keys = [Buffer.alloc(16, 1).toString('base64')];
    const edit = { key: 'gossip.keys', value: keys };
    const outcome = await config.apply(config.view().version, [edit]);
    expect(outcome).toMatchObject({ problems: [], restartKeys: ['gossip.keys'] });
    expect(config.view()).toMatchObject({ secretsSealed: true, version: outcome.version });
    expect(text()).toContain('# ask Ada');
    for (const written of [text(), readFileSync(`${file}.previous`, 'utf8')]) {
      expect(written).toContain('password: sealed:');
      expect(written).not.toContain('hunter2');
      expect(written).not.toContain(keys[0]);
    }
    const back = await config.rollBack(outcome.version);
    expect(back).toMatchObject({ problems: [], restartKeys: [] });
    expect(text()).not.toContain('keys');
  });

  it('restores the previous version, even in another process', async () => {
    const config = access(own);
    await config.apply(config.view().version, [{ key: 'guard.count', value: 80 }]);
    const after = reopened();
    const { version, previousVersion } = after.view();
    expect(previousVersion).toBeDefined();
    const outcome = await after.rollBack(version);
    expect(text()).toBe(own);
    expect(outcome.version).toBe(previousVersion);
    // Another rollback restores the change.
    await after.rollBack(outcome.version);
    expect(text()).toContain('count: 80');
  });

  it('has no previous version before the first change', async () => {
    const config = access(own);
    await expect(config.rollBack(config.view().version)).rejects.toMatchObject({
      code: 'config.changed-meanwhile',
    });
  });

  it('refuses a change if somebody has written the file meanwhile, and loses nothing', async () => {
    const config = access(own);
    const { version } = config.view();
    writeFileSync(file, `${own}mode: single\n`);
    await expect(config.apply(version, [{ key: 'guard.count', value: 80 }])).rejects.toMatchObject({
      code: 'config.changed-meanwhile',
    });
    await config.apply(config.view().version, [{ key: 'guard.count', value: 80 }]);
    expect(text()).toContain('mode: single');
  });

  it('needs no restart for a key that was rolled back', async () => {
    const config = access(own);
    const first = await config.apply(config.view().version, [{ key: 'node', value: 'a' }]);
    const second = await config.apply(first.version, [{ key: 'rpc.bind', value: '127.0.0.1:1' }]);
    expect(second.restartKeys).toEqual(expect.arrayContaining(['node', 'rpc.bind']));
    expect((await config.rollBack(second.version)).restartKeys).not.toContain('rpc.bind');
  });

  it('takes back what waits for a restart, with its secret, and keeps a later change', async () => {
    const config = access(
      'registry: { pollMinMs: 600, credentials: { account: a, password: 0123 } }\n',
    );
    const set = (key: string, value: unknown) =>
      config.apply(config.view().version, [{ key, value }]);
    await set('registry.credentials.password', 'new');
    await set('registry.pollMinMs', 700);
    await set('rpc.bind', '127.0.0.1:1');
    await set('guard.count', 80);
    const { values = [] } = config.validate([], { backTo: 'running', withValues: true });
    expect(values.map(({ key }) => key).sort()).toEqual(config.status().restartKeys.toSorted());
    const back = await config.rollBack(config.view().version, undefined, 'running');
    expect(back).toMatchObject({ problems: [], restartKeys: [] });
    expect(config.withEdits([])).toMatchObject({
      guard: { count: 80 },
      registry: { pollMinMs: 600, credentials: { password: '0123' } },
    });
  });

  it.each<[string, unknown]>([
    ['urls', ['https://chat.test/hook']],
    ['receivers', [{ url: 'https://chat.test/hook' }]],
    ['form', 'slack'],
    ['secret', 'hunter2'],
    ['language', 'zh-CN'],
    ['afterSeconds', 5],
  ])('applies notify.%s without a restart', async (name, value) => {
    const config = access(own);
    const outcome = await config.apply(config.view().version, [{ key: `notify.${name}`, value }]);
    expect(outcome).toMatchObject({ problems: [], restartKeys: [] });
    expect(applied).toMatchObject([{ notify: { [name]: value } }]);
  });

  it('changes a key that an option of the driver hides', async () => {
    const options = 'registry:\n  options: { addresses: [http://old:30100], pollMinMs: 50 }\n';
    const config = access(options);
    const edit = { key: 'registry.addresses', value: ['http://new:30100'] };
    const { restartKeys } = await config.apply(config.view().version, [edit]);
    expect(restartKeys).toContain('registry.addresses');
    const values = new Map(config.view().values.map(({ key, value }) => [key, value]));
    expect(values.get('registry.addresses')).toEqual(['http://new:30100']);
    expect(values.get('registry.pollMinMs')).toBe(50);
  });

  it('seals a password of digits, as it was typed', async () => {
    const sealing = createSealing(Buffer.alloc(32, 7));
    const password = 'registry: { credentials: { account: syncer, password: 0123 } }\n';
    writeFileSync(file, password);
    const config = reopened(sealing);
    expect(config.view().secretsSealed).toBe(false);
    await config.apply(config.view().version, [{ key: 'guard.count', value: 80 }]);
    expect(config.view().secretsSealed).toBe(true);
    const input = { flags: { config: file }, environment: {}, readFile: readConfigText };
    const machine = { hostname: 'host', stateRoot: folder };
    const { config: loaded } = loadConfig({ ...input, machine, sealing });
    expect(loaded?.registry.credentials.password).toBe('0123');
  });

  it('writes no invalid value', async () => {
    const config = access(own);
    const outcome = await config.apply(config.view().version, [{ key: 'guard.count', value: -1 }]);
    expect(outcome.problems.map(({ key }) => key)).toEqual(['guard.count']);
    expect(text()).toBe(own);
  });

  it.each([
    ['is no YAML', 'gossip: [\n', 'config.file-syntax'],
    ['is a list', '- 1\n', 'config.wrong-value'],
    ['has a number where keys belong', 'gossip: 5\n', 'config.wrong-value'],
  ])('that %s is reported, and stays unchanged', async (_, broken, code) => {
    const config = access(broken);
    const edits = [{ key: 'gossip.bind', value: '127.0.0.1:7946' }];
    expect(config.validate(edits).problems.map((problem) => problem.code)).toContain(code);
    const outcome = await config.apply(config.view().version, edits);
    expect(outcome.problems.map((problem) => problem.code)).toContain(code);
    expect(text()).toBe(broken);
  });
});

describe('an edit of the text', () => {
  it('fills an empty group, and ignores the removal of a missing key', () => {
    expect(editedText('gossip:\n', [{ key: 'gossip.bind', value: 'x' }])).toBe(
      'gossip:\n  bind: x\n',
    );
    expect(editedText('', [{ key: 'gossip.bind', value: undefined }])).toBe('');
    expect(editedText('a: 1\n', [{ key: 'b.c', value: undefined }])).toBe('a: 1\n');
  });

  it.each(['007', '1.10', '0123', '287429274932174849', '+8610'])('keeps the name %s', (name) => {
    const text = editedText(`clusterName: ${name}\n`, [{ key: 'guard.count', value: 80 }]);
    expect(loadConfig(inputOf(text)).config?.clusterName).toBe(name);
  });

  it.each([
    ['with keys in one line', 'guard.count: 60\n', 'guard.count: 80\n'],
    ['with comments of JSON', '// ours\nnode: a\n', '#  ours\nnode: a\nguard:\n  count: 80\n'],
    ['copied with its fences', '```yaml\nnode: a\n```\n', 'node: a\nguard:\n  count: 80\n'],
  ])('changes a text %s', (_, typed, changed) => {
    const text = editedText(typed, [{ key: 'guard.count', value: 80 }]);
    expect(text).toContain(changed);
    expect(loadConfig(inputOf(text)).config?.guard.count).toBe(80);
    const back = editedText(text, [{ key: 'guard.count', value: undefined }]);
    expect(loadConfig(inputOf(back)).config?.guard.count).toBe(50);
  });

  const inputOf = (text: string) => ({
    flags: { config: 'syncer.yaml' },
    environment: {},
    readFile: () => text,
    machine: { hostname: 'host', stateRoot: '/' },
  });
});
