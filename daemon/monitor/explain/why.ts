// Why something cannot be reached from here: one sentence, and one thing to do. Pure. The first answer that holds is
// given: what blocks everything, then what is here, what other sites have, what was here before.

import { absentNames, leftOutHere, notFound } from './absent.ts';
import { answer, type Answer } from './answer.ts';
import type { WhyFacts } from './facts.ts';
import { answerFromInstances, endpointOf } from './present.ts';
import { isAt, isNamed } from './question.ts';

/** Returns the answer to `facts.question`. */
export function answerWhy(facts: WhyFacts): Answer {
  return (
    registryProblem(facts) ??
    wrongAddress(facts) ??
    answerFromInstances(facts) ??
    leftOutHere(facts) ??
    absentNames(facts) ??
    notFound(facts)
  );
}

/** A registry that is only unsure of missing instances is still right about those that are there. */
function registryProblem({ registry }: WhyFacts): Answer | undefined {
  const { condition, address, sinceMs } = registry;
  if (condition.state === 'answering') return undefined;
  switch (condition.reason) {
    case 'starting':
      return answer('registry-starting', { address }, 'watch');
    case 'unreachable':
    case 'refused-rights':
    case 'server-error':
    case 'bad-answer':
    case 'driver-fault':
    case 'replaced':
      return answer('registry-away', { address, since: { elapsedSinceMs: sinceMs } }, 'check');
    case 'waiting-for-owners':
    case 'suspicious-loss':
    case 'differing-nodes':
      return undefined;
  }
}

/** The address that was asked for is another service's, or has another port. */
function wrongAddress({ question, instances, registry }: WhyFacts): Answer | undefined {
  const { address: asked, name } = question;
  const [first] = instances;
  if (asked === undefined || first === undefined) return undefined;
  const isAsked = (one: typeof first): boolean =>
    name === '' || isNamed(name, one.key, registry.ignoresCase);
  const there = instances.filter((one) => isAt(one, asked));
  if (there.some(isAsked)) return undefined;
  const other = there[0];
  const address = asked.text;
  if (other !== undefined) {
    const service = other.key.name;
    return answer('other-name', { address, service, name }, 'ask', service);
  }
  const known = instances.find(isAsked) ?? first;
  const now = endpointOf(known);
  return answer('other-address', { address, service: known.key.name, now }, 'ask', known.key.name);
}
