import { readFileSync, writeFileSync } from 'node:fs';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { createTranslator } from '../../../proto/text/translate.ts';
import { describeProblem } from '../problems.ts';
import { silentLogger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { followConfig } from './watcher.ts';
import { access, applied, file, freshFolder, own, reopened } from './access.fixture.ts';

beforeEach(freshFolder);

describe('the file, read again while the daemon runs', () => {
  const written = (content: string) => {
    writeFileSync(file, content);
    return content;
  };

  it('applies at once what can be applied, and reports what waits for a restart', async () => {
    const config = access(own);
    written(
      `${own}rpc: { bind: 127.0.0.1:1 }\nguard: { count: 80 }\nlog: { level: debug }\nrules: { unreachable: mark }\n`,
    );
    expect(await config.reload()).toMatchObject({
      problems: [],
      restartKeys: ['rpc.bind'],
      waiting: 0,
    });
    expect(applied.at(-1)).toMatchObject({
      guard: { count: 80 },
      log: { level: 'debug' },
      rules: { unreachable: 'mark' },
    });
    written(own);
    expect((await config.reload()).restartKeys).toEqual([]);
  });

  it('changes nothing while it is wrong', async () => {
    const config = access(`${own}rules: { absence: keep }`);
    written('guard: { count: many }');
    const [configError] = (await config.reload()).problems;
    expect(describeProblem(configError!, createTranslator('en')).text).toContain(
      'guard.count cannot be many',
    );
    expect(config.status().problems).toHaveLength(1);
    // `syncer config check` says the same.
    expect(config.validate([]).problems).toHaveLength(1);
    expect(applied).toEqual([]);
  });

  it('waits for a person if many copies would be removed', async () => {
    const config = access(own, () => 120);
    const text = written(`${own}rules: { absence: drop }\n`);
    expect(await config.reload()).toMatchObject({ problems: [], restartKeys: [], waiting: 120 });
    expect(applied).toEqual([]);
    await config.apply(config.view().version, []);
    expect(applied.map(({ rules }) => rules.absence)).toEqual([{ kind: 'drop' }]);
    expect(config.status().waiting).toBe(0);
    expect(readFileSync(file, 'utf8')).toBe(text);
  });

  it('changes no rules before it is known what they would remove', async () => {
    const clock = new VirtualClock();
    let isKnown = false;
    writeFileSync(file, own);
    const config = reopened(
      undefined,
      () => 0,
      () => isKnown,
    );
    const parts = { clock, logger: silentLogger };
    const stop = followConfig(config, parts);
    const inForce = async () => {
      await clock.advanceAsync(10_000);
      return applied.map(({ log, rules }) => [log.level, rules.unreachable]);
    };
    written(`${own}log: { level: debug }\n`);
    expect(await inForce()).toEqual([['debug', 'show']]);
    written(`${own}log: { level: debug }\nrules: { unreachable: mark }\n`);
    expect(await inForce()).toHaveLength(1);
    isKnown = true;
    expect((await inForce()).at(-1)).toEqual(['debug', 'mark']);
    stop();
  });

  it('is taken after the start if it was changed before', async () => {
    const clock = new VirtualClock();
    const reload = vi.fn(access(own).reload);
    const config = {
      file,
      reload,
      hasPendingRules: () => reload.mock.calls.length === 0,
      canReload: () => true,
    };
    const stop = followConfig(config, { clock, logger: silentLogger });
    await clock.advanceAsync(10_000);
    expect(reload).toHaveBeenCalledTimes(1);
    stop();
  });

  it('is read once it has stopped changing, and reported once', async () => {
    const clock = new VirtualClock();
    const config = access(own);
    const told: string[] = [];
    const logger = { ...silentLogger, warn: (_: object, text: string) => void told.push(text) };
    const stop = followConfig(config, { clock, logger });
    written(`${own}rpc: { bind: 127.0.0.1:1 }\n`);
    await clock.advanceAsync(2_000);
    expect(told).toEqual([]);
    await clock.advanceAsync(10_000);
    expect(told).toEqual(['these keys wait for a restart: rpc.bind']);
    stop();
  });
});
