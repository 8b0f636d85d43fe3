// Checks single fields of a peer's frames against their limits. Throws `FrameError`.

import { FrameError } from './frame-error.ts';
import { maxNameLength, maxReasonLength } from './limits.ts';

export function name(field: string, value: string): string {
  if (value === '') throw new FrameError(`'${field}' is empty`);
  return optionalName(field, value);
}

export function optionalName(field: string, value: string): string {
  if (value.length > maxNameLength) {
    throw new FrameError(`'${field}' of ${value.length} characters; ${maxNameLength} are allowed`);
  }
  return value;
}

export function shorten(reason: string): string {
  return reason.length > maxReasonLength ? `${reason.slice(0, maxReasonLength)}…` : reason;
}

export function time(field: string, value: number): number {
  if (!Number.isFinite(value)) throw new FrameError(`'${field}' is ${value}`);
  return value;
}

export function optionalTime(field: string, value: number | undefined): number | undefined {
  return value === undefined ? undefined : time(field, value);
}
