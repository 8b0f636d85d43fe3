// Why something cannot be reached from here: one sentence, and one thing to do. Pure. The first answer that holds is
// given: what blocks everything, then what is here, what other sites have, what was here before.

import { serviceTitle } from '../../model/service.ts';
import { absentNames, leftOutHere, leftOutThere, notFound } from './absent.ts';
import { answer, type Answer } from './answer.ts';
import type { WhyFacts } from './facts.ts';
import { answerFromInstances, endpointOf } from './present.ts';
import { addressOf, isAt, isNamed } from './question.ts';
import { copiedByTool } from './tool-copies.ts';

/** Returns the answer to `facts.question`. `failedCall` is that of `tryChains`. */
export function answerWhy(facts: WhyFacts, failedCall?: Answer): Answer {
  return (
    (facts.question.isUnclear === true ? answer('unclear', {}, 'show-services') : undefined) ??
    registryProblem(facts) ??
    copiedByTool(facts) ??
    rewrittenAddress(facts) ??
    wrongAddress(facts) ??
    failedCall ??
    answerFromInstances(facts) ??
    leftOutHere(facts) ??
    leftOutThere(facts) ??
    absentNames(facts) ??
    notFound(facts)
  );
}

/** A registry that has lost data is still right about the instances that it lists. */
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

/** The address that was asked for is valid at another site, and a rule of this site makes the difference. */
function rewrittenAddress({ rewritten, question, cluster }: WhyFacts): Answer | undefined {
  if (rewritten === undefined || question.address === undefined) return undefined;
  const { cluster: site, service, rule, here } = rewritten;
  const now = addressOf(here)?.text ?? here;
  const values = { service: serviceTitle(service), address: question.address.text, now, rule };
  return site === cluster
    ? answer('rewritten-there', values, 'ask', now)
    : answer('rewritten', { ...values, site }, 'ask', now);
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
