// Keeps what our own daemon prints in a rotated file. Unlike its `log.file`, that includes why it did not start or
// has crashed, and needs no change of its configuration.

import { readFileSync } from 'node:fs';
import {
  LogRing,
  parseLogLine,
  type LogEntry,
  type LogLevel,
  type LogSource,
} from '../../proto/log/log-ring.ts';
import { RotatingFile } from '../../proto/log/rotating-file.ts';
import { Emitter } from '../../proto/system/emitter.ts';
import { redact } from '../../proto/text/redact.ts';
import type { Launcher } from './launcher.ts';

/** All files are read whenever the page of the log opens, which takes longer with larger ones. */
const usualLimits = { maxBytes: 2 * 1024 * 1024, kept: 4 };
/** Output without a line end is written once it is this long. */
const longestLine = 1024 * 1024;
/** A line of `log.format: pretty`. */
const prettyLine = /^\[[\d:.]+\] (TRACE|DEBUG|INFO|WARN|ERROR|FATAL): (?:([\w-]+): )?(.*)$/;
const nodeWarning = /^\((?:node:\d+\)|Use `)/;

export interface LogFile extends LogSource {
  /** Returns a launcher whose daemons are logged here. */
  record(launcher: Launcher): Launcher;
}

export function openLogFile(file: string, nowMs: () => number, limits = usualLimits): LogFile {
  const files = new RotatingFile({ file, ...limits });
  /** What the disk has refused. A full disk is when the log is needed most. */
  const unsaved = new LogRing();
  const appended = new Emitter<[entry: LogEntry]>();

  const append = (entry: LogEntry): void => {
    const { level, timeMs: time, part, message: msg, fields } = entry;
    const { dropped } = files;
    files.write(`${JSON.stringify({ level, time, part, ...fields, msg })}\n`);
    if (files.dropped > dropped) unsaved.push(entry);
    appended.emit(entry);
  };
  const takeLine = (line: string): void => {
    if (line.trim() !== '') append(parseLogLine(line) ?? entryOfText(redact(line), nowMs()));
  };

  return {
    onLine: appended.on,
    recent() {
      const names = Array.from({ length: limits.kept }, (_, age) =>
        age === 0 ? file : `${file}.${age}`,
      );
      const stored = names.reverse().flatMap(entriesIn);
      if (files.dropped === 0) return stored;
      return [...stored, ...unsaved.recent()].sort((a, b) => a.timeMs - b.timeMs);
    },
    record: (launcher) => ({
      run: (args) => launcher.run(args),
      launch({ onOutput, onExit }) {
        let rest = '';
        return launcher.launch({
          onOutput(text) {
            const lines = (rest + text).split(/\r?\n/);
            rest = rest.length > longestLine ? '' : (lines.pop() ?? '');
            for (const line of lines) takeLine(line);
            onOutput(text);
          },
          onExit(code) {
            takeLine(rest);
            append({
              timeMs: nowMs(),
              level: code === 0 ? 'info' : 'error',
              part: 'desktop',
              message:
                code === null ? 'the daemon was killed' : `the daemon exited with code ${code}`,
              fields: {},
            });
            onExit(code);
          },
        });
      },
    }),
  };
}

/** Besides its log, the daemon only prints errors, and the warnings of Node. */
function entryOfText(text: string, timeMs: number): LogEntry {
  const usual = nodeWarning.test(text) ? 'warn' : 'error';
  const [, level = usual, part = '', message = text] = prettyLine.exec(text) ?? [];
  return { timeMs, level: level.toLowerCase() as LogLevel, part, message, fields: {} };
}

function entriesIn(file: string): readonly LogEntry[] {
  try {
    return readFileSync(file, 'utf8')
      .split('\n')
      .flatMap((line) => parseLogLine(line) ?? []);
  } catch {
    // The log has not been rotated so often yet.
    return [];
  }
}
