// Validates the settings of a driver: the shared ones, and its own options with their defaults. The configuration is
// checked with the same schemas.

import * as z from 'zod';
import { shapeOfAccess, type Login, type RegistryAccess } from './access.ts';
import type {
  AddressFacts,
  DriverOption,
  DriverOptions,
  LocalText,
  OptionValuesOf,
} from './option-types.ts';

/** What is known of a kind without its driver. */
export interface KindDescription {
  readonly kind: string;
  readonly title: LocalText;
  readonly options: DriverOptions;
  readonly address: AddressFacts;
  readonly login: readonly Login[];
}

export type SettingsOf<Kind extends KindDescription> = RegistryAccess<Kind['login'][number]> &
  OptionValuesOf<Kind['options']>;

/** Throws an error that names the invalid setting. */
export function readSettings<const Kind extends KindDescription>(
  { kind, options, login }: Kind,
  given: unknown,
): SettingsOf<Kind> {
  const shape = z.strictObject({ ...shapeOfAccess(login), ...shapeOfOptions(options).shape });
  const parsed = shape.safeParse(given);
  if (parsed.success) return parsed.data as unknown as SettingsOf<Kind>;
  throw new Error(`options of the ${kind} driver: ${z.prettifyError(parsed.error)}`);
}

/** Returns the shape of `registry.options` for a driver that declares these. */
export function shapeOfOptions(options: DriverOptions): z.ZodObject {
  return z.strictObject(
    Object.fromEntries(Object.entries(options).map(([name, option]) => [name, shapeOf(option)])),
  );
}

function shapeOf(option: DriverOption): z.ZodType {
  const type = typeOf(option);
  if (option.default !== undefined) return type.prefault(option.default as never);
  return option.required === true ? type : type.exactOptional();
}

function typeOf(option: DriverOption): z.ZodType {
  const { type, words, minimum, maximum } = option;
  switch (type) {
    case 'text':
      return words === undefined || words.length === 0 ? z.string() : z.enum(words);
    case 'boolean':
      return z.boolean();
    case 'list':
      return z.array(option.onlyWords === true ? typeOf({ ...option, type: 'text' }) : z.string());
    case 'number':
    case 'whole-number':
      return (type === 'number' ? z.number() : z.int())
        .min(minimum ?? Number.NEGATIVE_INFINITY)
        .max(maximum ?? Number.POSITIVE_INFINITY);
  }
}
