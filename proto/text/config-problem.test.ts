import { expect, it } from 'vitest';
import { describeConfigProblem } from './config-problem.ts';
import { textArguments, textOf } from '../status/health.ts';
import { createTranslator } from './translate.ts';

const problem = {
  code: 'config.wrong-value',
  key: 'guard.count',
  arguments: textArguments({
    key: 'guard.count',
    value: 'x',
    source: 'syncer.yaml:3',
    nearest: 'none',
    expected: 'a whole number',
  }),
  expects: textOf('config.expects.whole-number'),
};

it('says in the language of the reader what a key may be', () => {
  const chinese = createTranslator('zh-CN');
  const { text } = describeConfigProblem(problem, chinese, 0);
  expect(text).toContain(chinese('config.expects.whole-number'));
  expect(text).not.toContain('a whole number');
});

it('shows the English words if there is no text to translate', () => {
  const { text } = describeConfigProblem(
    { ...problem, expects: undefined },
    createTranslator('en'),
    0,
  );
  expect(text).toContain('a whole number');
});
