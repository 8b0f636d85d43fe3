import { expect, it } from 'vitest';
import { because } from '../../model/reason.ts';
import { found } from './facts.fixture.ts';
import { answerTo } from './situation.fixture.ts';

const endpoint = 'rest://10.0.0.7:8080';
const copyOf = (status: 'UP' | 'DOWN') => {
  const { key, instance } = found('', 'native', { endpoint, status });
  return { tool: 'nacos-sync', place: 'payments', key, instance };
};
const reason = because('endpoint-of-tool', { endpoint, tool: 'nacos-sync' });
const waiting = found('shanghai', 'left-out', { endpoint, reason });

it.for([
  ['payments', 'UP', [], 'No other site offers the original here'],
  ['10.0.0.7:8080', 'UP', [waiting], 'shanghai has the original'],
  ['payments', 'DOWN', [waiting], 'that copy is not UP'],
] as const)('names the tool that has copied %s (%s)', ([asked, status, instances, words]) => {
  const { sentence } = answerTo(asked, { toolCopies: [copyOf(status)], instances });
  expect(sentence).toContain('that nacos-sync has written');
  expect(sentence).toContain(words);
});

it('answers as usual if consumers also find an instance of ours', () => {
  const instances = [found('shanghai', 'in-sync')];
  const usual = answerTo('payments', { instances });
  expect(answerTo('payments', { instances, toolCopies: [copyOf('UP')] })).toEqual(usual);
});
