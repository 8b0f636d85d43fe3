// A question to `why` and its answer, as the tables of the tests have them.

import { renderText } from '../../../proto/status/health.ts';
import { commandOf } from '../../../proto/status/why-command.ts';
import { factsOf, nowMs, say } from './facts.fixture.ts';
import type { WhyFacts } from './facts.ts';
import { answerWhy } from './why.ts';

/** The question, what is known, the answer and the suggested command. */
export type Situation = readonly [
  name: string,
  asked: string,
  known: Partial<WhyFacts>,
  sentence: string,
  command: string,
];

export function answerTo(asked: string, known: Partial<WhyFacts>) {
  const facts = factsOf(asked, known);
  const { sentence, action } = answerWhy(facts);
  return {
    sentence: renderText(sentence, say, nowMs),
    command: commandOf(action, facts.question.name, facts.cluster),
  };
}
