// Reads numbers as people type them: `1_000`, `20%`, or with a unit if the name of the key contains one
// (`windowSeconds: 2m`, `fileMaxMb: 1 GB`).

import { durationMs } from './duration.ts';
import { withoutQuotes, withPlainSigns } from './typed-text.ts';

const megabytes: Readonly<Record<string, number>> = { k: 1 / 1_024, m: 1, g: 1_024, t: 1_048_576 };

/**
 * Returns the number that `typed` means as the value of the key `name`, or `undefined` if it is not
 * a number.
 */
export function parseQuantity(typed: string, name: string): number | undefined {
  const plain = withoutQuotes(withPlainSigns(typed));
  if (plain === '') return undefined;
  const number = Number(plain);
  if (Number.isFinite(number)) return number;
  // Groups of thousands. A comma after a 0 is a decimal one.
  if (/^[1-9]\d{0,2}(?:([_,' ])\d{3})(?:\1\d{3})*$/.test(plain)) {
    return Number(plain.replaceAll(/[_,' ]/g, ''));
  }
  if (/^0,\d+$/.test(plain)) return Number(plain.replace(',', '.'));
  const percent = /^(\d+(?:\.\d+)?) ?(?:%|percent|pct)$/i.exec(plain)?.[1];
  if (percent !== undefined) return Number(percent) / 100;
  if (/mb$/i.test(name)) {
    const [, count, unit = ''] =
      /^(\d+(?:\.\d+)?) ?([kmgt])(?:i?b|(?:ilo|ega|iga|era)bytes?)?$/i.exec(plain) ?? [];
    if (count === undefined) return undefined;
    return Math.max(1, Math.round(Number(count) * (megabytes[unit.toLowerCase()] ?? 1)));
  }
  const ms = durationMs(plain);
  if (ms === undefined) return undefined;
  if (/seconds$/i.test(name)) return ms / 1_000;
  return /ms$/i.test(name) ? ms : undefined;
}

/** Whether a person should be told how `typed` was read. Some write a thousand as 1.000. */
export function needsNotice(typed: string): boolean {
  return !Number.isFinite(Number(typed)) || typed.endsWith('.000');
}
