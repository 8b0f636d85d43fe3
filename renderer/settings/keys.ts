// Converts between the values of the configuration and the texts of their fields.

import { stringify } from 'yaml';
import { parseLimited } from '../../proto/text/yaml-limits.ts';
import type { ConfigEntry } from '../../proto/gen/syncer/control/v1/control.ts';
import type { ConfigField } from '../../proto/gen/syncer/control/v1/settings.ts';
import { durationMs } from '../../proto/text/duration.ts';
import { parseQuantity } from '../../proto/text/quantity.ts';
import { withTypedDigits } from '../../proto/text/typed-yaml.ts';
import { isPreset } from '../../proto/setup/presets.ts';

/** The value of a secret that is set. */
export const hiddenJson = '"(hidden)"';

/** External drivers describe no field. Then the value shows what kind it is. */
export function kindOf({ key, valueJson, field }: ConfigEntry): ConfigField {
  const secret = valueJson === hiddenJson;
  if (field !== undefined) return { ...field, secret: field.secret || secret };
  return {
    type: typeOf(JSON.parse(valueJson)),
    secret: secret || /(password|token|secret|\.keys)$/i.test(key),
    choices: [],
    open: false,
    unit: '',
  };
}

function typeOf(value: unknown): string {
  if (Array.isArray(value)) return value.some(isGroup) ? 'structure' : 'list';
  if (isGroup(value)) return 'structure';
  return typeof value === 'boolean' || typeof value === 'number' ? typeof value : 'text';
}

/** A key may also be set to its default. */
export function isDefault(entry: ConfigEntry): boolean {
  return isPreset(entry) || entry.valueJson === entry.field?.defaultJson;
}

/** The value as shown in its field. A share is shown in percent. */
export function toText({ type, unit }: ConfigField, valueJson = 'null'): string {
  const value = JSON.parse(valueJson) as unknown;
  if (value === null || valueJson === hiddenJson) return '';
  if (type === 'structure') {
    // The field shows an example if it is empty.
    return Object.keys(value as object).length === 0 ? '' : stringify(value).trimEnd();
  }
  if (unit === 'share' && typeof value === 'number') return String(rounded(value * 100));
  if (Array.isArray(value)) return value.map(String).join('\n');
  return typeof value === 'string' ? value : JSON.stringify(value);
}

/** The parsed text of a field: a value as JSON, `undefined` for the default, or unreadable. */
export type Meaning = { readonly valueJson: string | undefined } | { readonly unreadable: true };

export function fromText({ type, unit }: ConfigField, text: string, key = ''): Meaning {
  const trimmed = text.trim();
  if (type === 'list') {
    const items = trimmed.split(/[\n,，]+/).map((item) => item.trim());
    return { valueJson: JSON.stringify(items.filter((item) => item !== '')) };
  }
  if (trimmed === '') return { valueJson: undefined };
  if (type === 'structure') return fromYaml(text, key);
  if (type === 'number') return fromNumber(trimmed, unit, key);
  if (type === 'absence' && lacksDuration(trimmed)) return { unreadable: true };
  return { valueJson: JSON.stringify(type === 'boolean' ? trimmed === 'true' : trimmed) };
}

function fromNumber(text: string, unit: string, key: string): Meaning {
  const number = parseQuantity(text, key);
  if (number === undefined) return { unreadable: true };
  if (unit !== 'share') return { valueJson: String(number) };
  // The field has a percent sign beside it, so a number without one is in percent, too.
  const share = /[%％]|percent|pct/i.test(text) ? number : number / 100;
  // The daemon would name the limits as 0 and 1.
  if (share < 0 || share > 1) return { unreadable: true };
  return { valueJson: String(rounded(share)) };
}

/** Splits the policy for a silent site, such as `grace 10m`. The duration stays as it is typed. */
export function absenceOf(text: string): { readonly kind: string; readonly duration: string } {
  const [, kind = '', duration = ''] = /^\s*(\S*) ?(.*)$/s.exec(text) ?? [];
  return { kind: kind.toLowerCase(), duration };
}

function lacksDuration(text: string): boolean {
  const { kind, duration } = absenceOf(text);
  return (kind === 'grace' || duration !== '') && durationMs(duration) === undefined;
}

/** Removes the error of binary fractions: 0.07 * 100 is 7.000000000000001. */
function rounded(value: number): number {
  return Number(value.toPrecision(12));
}

/** Parses YAML, with or without the names of the groups around the key. */
function fromYaml(text: string, key: string): Meaning {
  const document = parseLimited(text);
  if (document.errors.length > 0) return { unreadable: true };
  let value: unknown;
  try {
    value = withTypedDigits(document).toJS();
  } catch {
    return { unreadable: true };
  }
  for (const name of key.split('.')) {
    if (isGroup(value) && name in value) value = value[name];
  }
  return typeof value === 'object' && value !== null
    ? { valueJson: JSON.stringify(value) }
    : { unreadable: true };
}

function isGroup(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
