// Asks for confirmation before copies are removed. Only a person at a terminal can be asked.

import { createInterface } from 'node:readline/promises';
import type { Session } from './session.ts';

export function canAsk({ io, json }: Session): boolean {
  return !json && io.isTerminal && process.stdin.isTTY;
}

/**
 * Asks for confirmation. Returns `false` without a terminal.
 * @param question asks whether to remove what was listed, unless given
 */
export async function isConfirmed(
  session: Session,
  question = session.t('cli.say.closing-ask'),
): Promise<boolean> {
  const { io } = session;
  if (!canAsk(session)) return false;
  const prompt = createInterface({ input: process.stdin, output: process.stdout });
  try {
    // A question stays open for good if the input ends.
    const closed = new Promise<string>((resolve) => prompt.once('close', () => resolve('')));
    const answer = await Promise.race([
      prompt.question(question, { signal: io.interrupt }),
      closed,
    ]);
    return ['yes', 'y', '是'].includes(answer.trim().toLowerCase());
  } catch {
    // An interrupt counts as a no.
    return false;
  } finally {
    prompt.close();
  }
}
