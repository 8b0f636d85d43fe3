// Describes what happens to each field of the common model at one kind of registry, and what a copy loses.

import {
  serviceContentFields,
  type Instance,
  type Service,
  type StringMap,
} from '../../model/service.ts';
import type { Loss } from '../driver.ts';

/**
 * What remains of a field in a copy. `exact`: all of it. `filled`: all of it, or a default if it was empty. `bounded`
 * and `room`: as much as fits. `registry`: the registry sets its own value.
 */
export type Survival = 'exact' | 'filled' | 'bounded' | 'room' | 'registry';

export interface FieldRow<Field extends string = string> {
  readonly field: Field;
  readonly survival: Survival;
  /** Where the registry stores the field, as Markdown. */
  readonly where: string;
}

/** The tables of one kind. */
export interface FieldRows {
  readonly instanceRows: readonly FieldRow<keyof Instance>[];
  readonly serviceRows: readonly FieldRow<keyof Service>[];
}

/**
 * Returns the rows of a service whose id is derived from `identity`. `key` describes where the parts of its key are,
 * and `content` all other fields.
 */
export function serviceRowsOf(
  content: Omit<FieldRow, 'field'>,
  key = 'see `serviceId` of an instance',
  identity = 'the identity',
): FieldRows['serviceRows'] {
  return [
    ...(['domain', 'project', 'environment', 'app', 'name', 'version'] as const).map((field) => ({
      field,
      survival: 'exact' as const,
      where: key,
    })),
    { field: 'serviceId', survival: 'registry', where: `written from ${identity}` },
    ...serviceContentFields.map((field) => ({ field, ...content })),
  ];
}

/**
 * Returns what `wanted` contains and `held` does not. `held` is the same instance or service as the registry will
 * return it. Fields that the registry sets or completes are never lost.
 */
export function lossesBetween<T extends Instance | Service>(
  of: Loss['of'],
  rows: readonly FieldRow<keyof T & string>[],
  wanted: T,
  held: T,
): readonly Loss[] {
  return rows.flatMap(({ field, survival }) => {
    if (survival === 'registry' || survival === 'filled') return [];
    const value = lostOf(wanted[field], held[field]);
    return value === undefined ? [] : [{ of, field, value }];
  });
}

/** Returns the lost value, or the lost entries of a map or list. `undefined` if nothing is lost. */
function lostOf(wanted: unknown, held: unknown): string | undefined {
  if (JSON.stringify(wanted) === JSON.stringify(held)) return undefined;
  if (Array.isArray(wanted)) {
    const there = new Set((Array.isArray(held) ? held : []).map((each) => JSON.stringify(each)));
    const lost = wanted.map((each) => JSON.stringify(each)).filter((each) => !there.has(each));
    return lost.length === 0 ? undefined : lost.join(', ');
  }
  if (typeof wanted === 'object' && wanted !== null) {
    const there = (held ?? {}) as StringMap;
    const lost = Object.entries(wanted as StringMap).filter(([key, value]) => there[key] !== value);
    return lost.length === 0 ? undefined : lost.map(([key, value]) => `${key}=${value}`).join(', ');
  }
  return typeof wanted === 'string' ? wanted : JSON.stringify(wanted);
}
