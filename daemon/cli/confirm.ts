// Asks for a confirmation or an answer. Only a person at a terminal can be asked.

import { createInterface } from 'node:readline/promises';
import type { Session } from './session.ts';

export function canAsk({ io, json }: Session): boolean {
  return !json && io.isTerminal && process.stdin.isTTY;
}

/**
 * Asks for confirmation. Returns `false` without a terminal.
 * @param answers what counts as a yes
 */
export async function isConfirmed(
  session: Session,
  question: string,
  answers: readonly string[] = ['yes', 'y', '是'],
): Promise<boolean> {
  const { target } = session;
  if (!canAsk(session)) return false;
  const answer = await readAnswer(session, target ? `[${target.site}] ${question}` : question);
  return answers.some((one) => one.toLowerCase() === answer?.trim().toLowerCase());
}

/** Returns `undefined` after an interrupt, or at the end of the input. A secret is not echoed. */
export async function readAnswer(
  { io }: Session,
  question: string,
  isSecret = false,
): Promise<string | undefined> {
  const echo = isSecret ? { terminal: true } : { output: process.stdout };
  const prompt = createInterface({ input: process.stdin, ...echo });
  if (isSecret) io.out(question);
  try {
    // A question stays open for good if the input ends.
    const closed = new Promise<undefined>((resolve) =>
      prompt.once('close', () => resolve(undefined)),
    );
    return await Promise.race([prompt.question(question, { signal: io.interrupt }), closed]);
  } catch {
    return undefined;
  } finally {
    prompt.close();
    if (isSecret) io.out('\n');
  }
}
