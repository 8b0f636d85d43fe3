// One run of a command: its output, language, format and connection.

import { readdir } from 'node:fs/promises';
import { withCommandsAt } from '../../proto/text/commands-at.ts';
import { harmless } from '../../proto/text/harmless.ts';
import type { ControlClient } from '../../proto/control/client.ts';
import { controlLink, type ControlLink } from '../../proto/control/link.ts';
import { isDenial } from '../../proto/control/probe.ts';
import type { Target } from '../../proto/control/transport.ts';
import type { ConfigProblem, Text } from '../../proto/gen/syncer/control/v1/control.ts';
import { renderText } from '../../proto/status/health.ts';
import { describeConfigProblem } from '../../proto/text/config-problem.ts';
import type { Locale, Translate } from '../../proto/text/translate.ts';
import { withoutQuotes } from '../../proto/text/typed-text.ts';
import type { CliIo } from './io.ts';
import type { DaemonOptions } from './locate.ts';
import { createStyle, type Style } from './style.ts';
import { renderTable, type Column } from './table.ts';
import { wrap } from './width.ts';
import { createFormatter, type Formatter } from './format.ts';

export interface Session {
  readonly io: CliIo;
  readonly t: Translate;
  /** Translates a text. Returns an empty string for `undefined`. */
  readonly renderText: (text: Text | undefined) => string;
  readonly locale: Locale;
  readonly words: Formatter;
  readonly style: Style;
  readonly json: boolean;
  readonly wide: boolean;
  readonly version: string;
  /**
   * The daemon's files are out of reach: it is reached over its page, through a manager or, which is known once it is
   * connected, by an operator of the system service.
   */
  readonly isElsewhere: boolean;
  /** The managed site at which the command runs. */
  readonly target: Target | undefined;
  /** Returns a session for a managed site, or for the manager itself. It closes with this one. */
  at(target: Target | undefined, output?: Partial<CliIo>): Session;
  /** The time by the daemon's clock, once it is connected: that of another machine may differ. */
  nowMs(): number;
  /** Connects to the daemon on first use. Rejects with `SyncerError`. */
  connect(): Promise<ControlClient>;
  /** The same connection, for requests that go on after a restart of the daemon. */
  readonly link: ControlLink;
  line(text?: string): void;
  /** Returns the lines that `print` prints, instead of printing them. */
  linesOf(print: () => void): readonly string[];
  /**
   * Prints a paragraph, wrapped to the width of the terminal. `first` replaces the indent of the
   * first line.
   */
  paragraph(text: string, indent?: string, first?: string): void;
  table<Row>(rows: readonly Row[], columns: readonly Column<Row>[]): void;
  /** Prints one JSON document with rendered texts. Fields that are `undefined` are omitted. */
  printJson(value: unknown, compact?: boolean): void;
  close(): void;
}

export interface SessionOptions extends DaemonOptions {
  readonly json: boolean;
  readonly wide: boolean;
}

export function createSession(
  io: CliIo,
  language: { readonly t: Translate; readonly locale: Locale },
  options: SessionOptions,
  version: string,
): Session {
  const { locale } = language;
  const t = options.target ? withCommandsAt(language.t, options.target.site) : language.t;
  const style = createStyle(io);
  const page = pageOf(options, io.environment);
  const isRemote = page !== '' || options.target !== undefined;
  const others: Session[] = [];
  let isElsewhere = isRemote;
  let first: Promise<ControlClient> | undefined;
  let aheadMs = 0;
  const nowMs = (): number => io.clock.nowMs() + aheadMs;
  const open = async (): Promise<ControlClient> => {
    // Loaded here, because the messages of the control API are large, and help needs none.
    const { connect } = await import('./connect.ts');
    const connected = await connect(page, options, io.environment, version);
    if (isRemote) aheadMs = (await connected.call('getState', {})).nowMs - io.clock.nowMs();
    else isElsewhere = await isClosed(connected.daemon.dataDirectory);
    return connected;
  };
  // Later connections go to the same daemon, which a new search might not find.
  const link = controlLink(() => first?.then((client) => client.reconnect()) ?? (first = open()));
  let out = io.out;
  const line = (text = ''): void => out(`${text}\n`);
  return {
    io,
    t,
    renderText: (text) => (text === undefined ? '' : renderText(text, t, nowMs())),
    locale,
    words: createFormatter(t, locale),
    style,
    json: options.json,
    wide: options.wide,
    version,
    get isElsewhere() {
      return isElsewhere;
    },
    target: options.target,
    at(target, output) {
      // Any replica of the manager can pass a request on.
      const other = createSession(
        { ...io, ...output },
        language,
        { ...options, target, oneDaemon: false },
        version,
      );
      others.push(other);
      return other;
    },
    nowMs,
    connect: () => link.client(),
    link,
    line,
    linesOf(print) {
      const before = out;
      let printed = '';
      out = (text) => (printed += text);
      try {
        print();
      } finally {
        out = before;
      }
      return printed.trimEnd().split('\n');
    },
    paragraph(text, indent = '', first = indent) {
      const width = Math.max(40, Math.min(io.columns, 120) - indent.length);
      wrap(harmless(text), width).forEach((part, index) =>
        line(`${index === 0 ? first : indent}${part}`),
      );
    },
    table(rows, columns) {
      // Programs that read a pipe need whole names, however long the lines get.
      const width = io.isTerminal ? io.columns : Number.POSITIVE_INFINITY;
      const layout = { columns: width, wide: options.wide, style };
      line(renderTable(rows, columns, layout).join('\n'));
    },
    printJson(value, compact = false) {
      const plain = plainJson(value, t, nowMs());
      line(compact ? JSON.stringify(plain) : JSON.stringify(plain, undefined, 2));
    },
    close() {
      for (const other of others) other.close();
      link.drop();
    },
  };
}

/** Returns the address of the daemon's page, or an empty text for a daemon on this machine. */
function pageOf(
  { url, socket, dataDir }: DaemonOptions,
  { SYNCER_URL = '' }: CliIo['environment'],
): string {
  const isHere = socket !== undefined || dataDir !== undefined;
  return withoutQuotes(url ?? (isHere ? '' : SYNCER_URL));
}

function isClosed(directory: string): Promise<boolean> {
  return readdir(directory).then(() => false, isDenial);
}

/** Renders the translatable texts in a value. */
function plainJson(value: unknown, t: Translate, nowMs: number): unknown {
  if (Array.isArray(value)) return value.map((item) => plainJson(item, t, nowMs));
  if (typeof value !== 'object' || value === null) return value;
  if (isProblem(value)) return describeConfigProblem(value, t, nowMs).text;
  if (isText(value)) return renderText(value, t, nowMs);
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) => [name, plainJson(item, t, nowMs)]),
  );
}

function isText(value: object): value is Text {
  return 'key' in value && 'arguments' in value && Array.isArray(value.arguments);
}

/** Its `key` is that of a setting, not of a message. */
function isProblem(value: object): value is ConfigProblem {
  return isText(value) && 'code' in value;
}
