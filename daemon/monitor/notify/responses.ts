// Reads a receiver's answer: delivered, busy or refused. Chat tools report most errors with status 200.

import * as z from 'zod';
import type { WebhookFormat } from '../../model/webhook-format.ts';

export type Delivery =
  | { readonly ok: true }
  | {
      readonly ok: false;
      readonly why: string;
      /** The receiver is busy or away, as opposed to refusing this message. */
      readonly retry: boolean;
      /** How long the receiver wants us to wait, if it says so. */
      readonly retryAfterMs?: number;
    };

/** "Too fast" and "busy" of DingTalk, WeCom and Feishu. */
const busyCodes = new Set([-1, 130_101, 410_100, 45_009, 45_033, 11_232, 11_233, 99_991_400]);
const busyWords = /too (fast|many)|frequen|rate.?limit|busy|try again|繁忙|频繁|限流/i;
const successWords = /^$|\bok\b|(?<!not )\b(success|accepted|queued|received|sent\b)|成功/i;

const lenient = <T extends z.ZodType>(schema: T) => schema.optional().catch(undefined);
const code = lenient(
  z.union([
    z.number(),
    z
      .string()
      .regex(/^-?\d+$/)
      .transform(Number),
  ]),
);
const bodyShape = z.object({
  errcode: code,
  code,
  errmsg: lenient(z.string()),
  msg: lenient(z.string()),
  message: lenient(z.string()),
  ok: lenient(z.boolean()),
  success: lenient(z.boolean()),
  status: lenient(z.string()),
  error: z.unknown().optional(),
});

export function interpretResponse(form: WebhookFormat, status: number, answer: string): Delivery {
  const text = answer.trim();
  if (status < 200 || status >= 300) {
    const isBusy = isBusyStatus(status) || errorIn(form, text)?.isBusy === true;
    return { ok: false, why: `${status} ${text}`.trim(), retry: isBusy };
  }
  const error = errorIn(form, text);
  return error === undefined ? { ok: true } : { ok: false, why: error.why, retry: error.isBusy };
}

/** Reads `Retry-After`, which is a number of seconds or a date. */
export function retryAfterMsOf(header: string, nowMs: number): number | undefined {
  const ms = /^\d+(\.\d+)?$/.test(header) ? Number(header) * 1_000 : Date.parse(header) - nowMs;
  return ms > 0 ? ms : undefined;
}

function errorIn(
  form: WebhookFormat,
  text: string,
): { readonly why: string; readonly isBusy: boolean } | undefined {
  const isRobot = form === 'feishu' || form === 'dingtalk' || form === 'wecom';
  const body = bodyShape.safeParse(parsed(text)).data;
  if (body === undefined) {
    // The connectors of Teams wrap the real status in a sentence.
    if (/^Webhook message delivery failed|Teams endpoint returned HTTP error/.test(text)) {
      const [, status = '503'] = /HTTP error (\d+)/.exec(text) ?? [];
      return { why: text, isBusy: isBusyStatus(Number(status)) };
    }
    // Anything else from a chat tool is an error, or the page of a proxy. Other programs may answer what they like.
    const isError =
      isRobot ||
      (form === 'teams' && text !== '1' && !successWords.test(text)) ||
      (form !== 'json' && text.startsWith('<')) ||
      /^(error|failed)\b/i.test(text);
    return isError ? { why: text || 'empty answer', isBusy: busyWords.test(text) } : undefined;
  }
  const number = body.errcode ?? body.code ?? 0;
  const words = body.errmsg ?? body.msg ?? body.message ?? '';
  // Other programs also use 1, 200 or 10000 for success.
  const isErrorCode =
    isRobot || body.errcode !== undefined || number < 0 || (number >= 400 && number < 600)
      ? number !== 0
      : number > 1 && (number < 200 || number >= 300) && !successWords.test(words);
  if (isErrorCode) {
    const isBusy = busyCodes.has(number) || isBusyStatus(number) || busyWords.test(words);
    return { why: `${number} ${words}`.trim(), isBusy };
  }
  const isError =
    (body.ok ?? body.success) === false ||
    /^(error|fail)/i.test(body.status ?? '') ||
    (typeof body.error === 'string' && !successWords.test(body.error)) ||
    (typeof body.error === 'object' && Object.keys(body.error ?? {}).length > 0);
  return isError ? { why: text, isBusy: busyWords.test(text) } : undefined;
}

function isBusyStatus(status: number): boolean {
  return status === 408 || status === 429 || (status >= 500 && status < 600);
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
