import { expect, it } from 'vitest';
import { joinFailureReason } from './join-failure.ts';
import { AnswerError, RemoteError } from './push-pull.ts';

it.each([
  ['No installed keys could decrypt the message', 'key'],
  ['protocol version 9 is not supported', 'refused-merge'],
  ['too busy', 'bad-answer'],
])('a refusal is passed on in the words of the peer alone: %s', (detail, reason) => {
  const error = new AnswerError(new RemoteError(detail), new Uint8Array(), undefined);
  expect(joinFailureReason(error)).toEqual({ reason, detail });
});
