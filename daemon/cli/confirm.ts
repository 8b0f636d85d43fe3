// Asks for confirmation before copies are removed. Only a person at a terminal can be asked.

import { createInterface } from 'node:readline/promises';
import type { Session } from './session.ts';

export function canAsk({ io, json }: Session): boolean {
  return !json && io.isTerminal && process.stdin.isTTY;
}

/**
 * Asks for confirmation. Returns `false` without a terminal.
 * @param question asks whether to remove what was listed, unless given
 * @param answers what counts as a yes
 */
export async function isConfirmed(
  session: Session,
  question = session.t('cli.say.closing-ask'),
  answers: readonly string[] = ['yes', 'y', '是'],
): Promise<boolean> {
  const { io, target } = session;
  if (!canAsk(session)) return false;
  const prompt = createInterface({ input: process.stdin, output: process.stdout });
  try {
    // A question stays open for good if the input ends.
    const closed = new Promise<string>((resolve) => prompt.once('close', () => resolve('')));
    const answer = await Promise.race([
      prompt.question(target ? `[${target.site}] ${question}` : question, { signal: io.interrupt }),
      closed,
    ]);
    return answers.some((one) => one.toLowerCase() === answer.trim().toLowerCase());
  } catch {
    // An interrupt counts as a no.
    return false;
  } finally {
    prompt.close();
  }
}
