// The log. Each line of pino is redacted, then written for people or machines, kept in the ring and, if configured,
// in a file.
// pino's transports are not used, because they run in worker threads: secrets must be removed before a line leaves this
// thread, and the ring needs the lines here.

import { pino } from 'pino';
import { prettyFactory } from 'pino-pretty';
import { redact } from '../../../proto/text/redact.ts';
import type { Logger } from '../../support/logger.ts';
import { parseLogLine, type LogRing } from '../../../proto/log/log-ring.ts';
import type { RotatingFile } from '../../../proto/log/rotating-file.ts';

export interface LogSettings {
  readonly level: 'debug' | 'info' | 'warn' | 'error';
  /** `auto`: readable if `output` is a terminal, otherwise JSON. */
  readonly format: 'auto' | 'pretty' | 'json';
  readonly output: { readonly isTTY?: boolean; write(text: string): unknown };
  readonly ring: LogRing;
  /** Always gets JSON lines. */
  readonly file?: RotatingFile;
  /** Values that must never appear: passwords, tokens, keys. */
  readonly secrets: readonly string[];
}

/** A logger whose level also applies to its existing children. */
export interface LeveledLogger extends Logger {
  setLevel(level: LogSettings['level']): void;
  /** Adds to the values that must never appear. */
  hide(secrets: readonly string[]): void;
}

/**
 * Returns the daemon's logger. Parts take a child with `{ part: 'gossip' }`, which is shown in front
 * of the message.
 */
export function createLogger(settings: LogSettings): LeveledLogger {
  const children = new Set<WeakRef<{ level: string }>>();
  let secrets = settings.secrets.map(asInJson);
  const terminal = settings.output.isTTY === true;
  const readable =
    settings.format === 'pretty' || (settings.format === 'auto' && terminal)
      ? prettyFactory({
          colorize: terminal,
          translateTime: 'SYS:HH:MM:ss.l',
          messageFormat: '{if part}{part}: {end}{msg}',
          ignore: 'part',
          singleLine: true,
        })
      : undefined;
  const logger = pino(
    {
      level: settings.level,
      base: null,
      formatters: { level: (label) => ({ level: label }) },
      onChild: (child) => void children.add(new WeakRef(child)),
    },
    {
      write(raw: string) {
        const line = redact(raw, secrets);
        settings.output.write(readable === undefined ? line : readable(line));
        settings.file?.write(line);
        // If redaction has broken the JSON, the line is only missing in the ring.
        const entry = parseLogLine(line);
        if (entry !== undefined) settings.ring.push(entry);
      },
    },
  );
  return Object.assign(logger, {
    hide(more: readonly string[]): void {
      secrets = [...new Set([...secrets, ...more.map(asInJson)])];
    },
    setLevel(level: LogSettings['level']): void {
      logger.level = level;
      for (const child of children) {
        const living = child.deref();
        if (living === undefined) children.delete(child);
        else living.level = level;
      }
    },
  });
}

function asInJson(text: string): string {
  return JSON.stringify(text).slice(1, -1);
}
