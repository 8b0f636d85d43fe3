// Stores what has been reported and what still waits, so that a restart neither repeats nor loses a message.

import { readFileSync } from 'node:fs';
import * as z from 'zod';
import { replaceFile } from '../../../proto/replace-file.ts';
import type { Notification, Alert } from './alerts.ts';

export interface Notified {
  /** The problems that have been reported, or wait for that, and are not over. */
  readonly told: readonly Alert[];
  /** By the id of the receiver. Missing in the files of earlier versions. */
  readonly waiting?: Readonly<Record<string, readonly Notification[]>>;
}

const text = z.object({ key: z.string(), arguments: z.array(z.looseObject({})) });
const alertShape = z.object({ code: z.string(), subject: z.string(), text, remedy: text });
const alerts = z.array(z.custom<Alert>((value) => alertShape.safeParse(value).success));
const notification = z.object({ begun: alerts, over: alerts, standing: alerts, atMs: z.number() });
const fileShape = z.object({
  told: alerts,
  waiting: z.record(z.string(), z.array(notification)).exactOptional(),
});

export function readNotified(file: string): Notified {
  try {
    return fileShape.parse(JSON.parse(readFileSync(file, 'utf8')));
  } catch {
    // The first start, or a damaged file. Problems that still last are reported again.
    return { told: [] };
  }
}

/** Throws the system's error. */
export function writeNotified(file: string, notified: Notified): void {
  replaceFile(file, JSON.stringify(notified));
}
