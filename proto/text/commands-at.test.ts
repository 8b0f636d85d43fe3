import { expect, it } from 'vitest';
import en from '../locales/en.json' with { type: 'json' };
import zh from '../locales/zh-CN.json' with { type: 'json' };
import { withCommandsAt } from './commands-at.ts';
import { translatorOf } from './translator.ts';

it.each([
  ['health.remedy.peer-left', ['retire old --at lab']],
  ['health.remedy.peer-unheard', ['doctor', 'invite', 'join', 'expel old --at lab']],
  ['health.remedy.paused-there', ['resume lab', 'resume']],
  ['health.remedy.config-mistake', ['config check --at lab']],
  ['errors.manage.away.remedy', ['sites']],
] as const)('adds --at only to the commands of %s that are for the site', (key, commands) => {
  for (const t of [translatorOf('en', en), translatorOf('zh-CN', zh)]) {
    const text = withCommandsAt(t, 'lab')(key, {
      subject: 'old',
      own: 'lab',
      cause: 'away',
      retired: 'false',
    });
    expect(text.match(/(?<=“syncer )[^”]+/g)).toEqual(commands);
  }
});
