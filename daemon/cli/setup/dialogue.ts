// The questions and the progress of `syncer setup`.

import { describeError, SyncerError, type ErrorCode } from '../../../proto/errors.ts';
import { canAsk, readAnswer } from '../confirm.ts';
import type { Session } from '../session.ts';
import { markOf } from '../style.ts';
import { hasCode, retry } from './local-daemon.ts';

type Question = 'invitation' | 'name' | 'registry' | 'account' | 'password' | 'token';

/** What may pass while a machine and its network are starting. */
const passing: readonly ErrorCode[] = [
  'setup.no-registry',
  'invite.unreachable',
  'recovery.unreachable',
  'invite.unconfirmed',
  'invite.clock',
  'invite.clocks-apart',
];
const retryIntervalMs = 3_000;

export class Dialogue {
  readonly session: Session;
  readonly canAsk: boolean;
  readonly #waitMs: number;
  readonly #said = new Set<string>();

  constructor(session: Session, waitMs = 0) {
    this.session = session;
    this.canAsk = canAsk(session);
    this.#waitMs = waitMs;
  }

  /** Prints a line of progress, unless it was printed before. */
  say(state: 'ok' | 'pending' | 'fail' | 'info', text: string, remedy = ''): void {
    const { session } = this;
    if (session.json || this.#said.has(text)) return;
    this.#said.add(text);
    const { mark, tone } = markOf(state);
    session.paragraph(text, '  ', `${session.style.paint(mark, tone)} `);
    if (remedy !== '') session.paragraph(remedy, '    ', '  → ');
  }

  /** Asks until `take` accepts the answer. */
  async ask<Result>(
    question: Question,
    proposal: string,
    take: (answer: string) => Promise<Result>,
  ): Promise<Result> {
    const { t } = this.session;
    const prompt = `${t(`cli.setup.ask.${question}`)}${proposal && ` [${proposal}]`}: `;
    const isSecret = question === 'password' || question === 'token';
    for (;;) {
      const answer = await readAnswer(this.session, prompt, isSecret);
      if (answer === undefined) throw new SyncerError('setup.interrupted');
      try {
        return await take((isSecret ? answer : answer.trim()) || proposal);
      } catch (error) {
        if (!(error instanceof SyncerError) || error.code === 'setup.interrupted') throw error;
        const { text, remedy } = describeError(error, t);
        this.#said.delete(text);
        this.say('fail', text, remedy);
      }
    }
  }

  /** With `--wait`, repeats an attempt that has found nobody. */
  patiently<Result>(attempt: () => Promise<Result>): Promise<Result> {
    const { io, t } = this.session;
    return retry(io, { forMs: this.#waitMs, everyMs: retryIntervalMs, on: passing }, () =>
      attempt().catch((error: unknown) => {
        if (this.#waitMs > 0 && hasCode(error, ...passing))
          this.say('pending', describeError(error, t).text);
        throw error;
      }),
    );
  }
}
