// Validates JSON answers. An invalid value fails the whole answer, and the error names its place.

import type { StringMap } from '../../model/service.ts';
import { badAnswer, type Result } from '../result.ts';
import type { Answer, AnswerCheck } from './answer.ts';

/** Thrown for a JSON answer with wrong content. `message` names the place. */
export class AnswerError extends Error {
  override readonly name = 'AnswerError';
}

export type Json = Readonly<Record<string, unknown>>;

/** Returns the result of `decode`, or a bad answer if it throws an `AnswerError`. `call` is named in the message. */
export function decoded<T>(decode: () => T, call = ''): Result<T> {
  try {
    return { ok: true, value: decode() };
  } catch (error) {
    if (!(error instanceof AnswerError)) throw error;
    return { ok: false, error: badAnswer(`${call === '' ? '' : `${call}: `}${error.message}`) };
  }
}

/**
 * Sends a call and decodes its answer. `send` passes `check` on in its request, so that an answer that cannot be decoded
 * is a fault of the server that gave it.
 */
export async function decodedCall<T>(
  send: (check: AnswerCheck) => Promise<Answer>,
  decode: (body: unknown, answer: Parameters<AnswerCheck>[0]) => T,
  call = '',
): Promise<Result<T>> {
  let last: { readonly answer: Answer; readonly result: Result<T> } | undefined;
  const resultOf = (answer: Parameters<AnswerCheck>[0]): Result<T> => {
    if (last?.answer !== answer)
      last = { answer, result: decoded(() => decode(answer.body, answer), call) };
    return last.result;
  };
  const answer = await send((each) => {
    const result = resultOf(each);
    return result.ok ? undefined : result.error;
  });
  return answer.kind === 'ok' ? resultOf(answer) : { ok: false, error: answer };
}

/** Returns a number above 0; `undefined` for anything else. */
export function positive(value: unknown): number | undefined {
  return typeof value === 'number' && Number.isFinite(value) && value > 0 ? value : undefined;
}

export function objectOf(value: unknown, what: string): Json {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Json;
  throw new AnswerError(`${what} is no object but ${preview(value)}`);
}

export function listOf(value: unknown, what: string): readonly unknown[] {
  if (Array.isArray(value)) return value as readonly unknown[];
  throw new AnswerError(`${what} is no list but ${preview(value)}`);
}

// Servers leave out what is empty.

const emptyList: readonly never[] = Object.freeze([]);
const emptyMap: StringMap = Object.freeze({});

function isMissing(value: unknown): value is undefined | null {
  return value === undefined || value === null;
}

export function listIn(value: unknown, what: string): readonly unknown[] {
  return isMissing(value) ? emptyList : listOf(value, what);
}

export function stringsIn(value: unknown, what: string): readonly string[] {
  const list = listIn(value, what);
  const other = list.findIndex((each) => typeof each !== 'string');
  if (other < 0) return list as readonly string[];
  throw new AnswerError(`${what} has ${preview(list[other])}, which is no text`);
}

export function stringMapIn(value: unknown, what: string): StringMap {
  if (isMissing(value)) return emptyMap;
  const json = objectOf(value, what);
  for (const key in json) {
    if (typeof json[key] !== 'string') {
      throw new AnswerError(`${what}.${key} is no text but ${preview(json[key])}`);
    }
  }
  return json as StringMap;
}

/** Like `stringMapIn`, for servers that accept any value. What is no string becomes its JSON. */
export function stringifiedMapIn(value: unknown, what: string): StringMap {
  if (isMissing(value)) return emptyMap;
  const json = objectOf(value, what);
  if (Object.values(json).every((each) => typeof each === 'string')) return json as StringMap;
  return Object.fromEntries(
    Object.entries(json).map(([key, each]) => [
      key,
      typeof each === 'string' ? each : JSON.stringify(each),
    ]),
  );
}

export function stringAt(json: Json, key: string): string {
  const value = json[key] ?? '';
  if (typeof value === 'string') return value;
  throw new AnswerError(`${key} is no text but ${preview(value)}`);
}

export function numberAt(json: Json, key: string, min = -Infinity): number {
  const value = json[key] ?? 0;
  if (typeof value === 'number' && Number.isSafeInteger(value) && value >= min) return value;
  throw new AnswerError(`${key} is no whole number but ${preview(value)}`);
}

function preview(value: unknown): string {
  return ((JSON.stringify(value) as string | undefined) ?? 'nothing').slice(0, 60);
}
