// Prints the result of an import: the files, what crosses, what differs, and the next commands. Never a secret.

import { shellWord } from '../../../proto/text/typed-text.ts';
import type { Session } from '../session.ts';
import { keyOfNote, type Note, type Setup } from '../../import/setup.ts';
import type { SiteFile } from './site-files.ts';

export function printReport(
  session: Session,
  setup: Setup,
  files: readonly SiteFile[],
  written: boolean,
): void {
  const { t } = session;
  const { tool } = setup;
  const transfers = setup.transfers.filter(({ inactive }) => inactive !== true);
  const used = new Set(setup.transfers.flatMap(({ from, to }) => [from, to]));
  const steps = written ? stepsFor(files.filter(({ site }) => used.has(site))) : [];
  const [differences, todos] = [
    notesOf(session, setup, 'differs'),
    notesOf(session, setup, 'todo'),
  ];
  if (session.json) {
    session.printJson({
      tool,
      written,
      sites: files.map(({ site: { name, kind, addresses }, file }) => ({
        name,
        kind,
        addresses,
        file,
      })),
      transfers: transfers.map(({ from, to, label, match, exceptApps, only, rename }) => ({
        from: from.name,
        to: to.name,
        task: label,
        match,
        exceptApps,
        only,
        rename,
      })),
      differences,
      todos,
      commands: steps.flatMap(({ commands }) => commands),
    });
    return;
  }
  const outcome = written ? 'written' : 'dry';
  session.paragraph(t(`cli.import.say.${files.length === 0 ? 'nothing' : outcome}`, { tool }));
  if (files.length > 0) {
    session.line();
    session.table(files, [
      { title: t('cli.import.column.site'), cell: ({ site }) => site.name },
      { title: t('cli.column.registry'), cell: ({ site }) => site.kind },
      { title: t('cli.import.column.file'), cell: ({ file }) => file },
    ]);
    session.line();
    const byDirection = Map.groupBy(transfers, ({ from, to }) => `${from.name} → ${to.name}`);
    for (const [direction, some] of byDirection) {
      session.paragraph(
        `${direction}: ${someOf(
          session,
          some.map(({ label }) => label),
        )}`,
        '  ',
        '',
      );
    }
  }
  for (const [kind, notes] of [
    ['differs', differences],
    ['todo', todos],
  ] as const) {
    if (notes.length === 0) continue;
    session.line();
    session.paragraph(t(`cli.import.say.${kind}`, { tool }));
    for (const { code, subjects, text } of notes) {
      const limit = code === 'not-used' || code === 'unknown-key' ? maxKeys : Infinity;
      session.paragraph(`${someOf(session, subjects, limit)}: ${text}`, '    ', '  - ');
    }
  }
  for (const [index, { step, commands }] of steps.entries()) {
    session.line();
    session.paragraph(t(`cli.import.step.${step}`, { tool }), '   ', `${index + 1}. `);
    for (const command of commands) session.line(`     ${command}`);
  }
}

/** Notes with the same text become one, so that a hundred paused tasks do not repeat it. */
function notesOf({ t }: Session, { notes, tool }: Setup, kind: Note['kind']) {
  // An input can have a note for each of its keys, and translating is slow.
  const texts = new Map<string, string>();
  const byText = Map.groupBy(
    notes.filter((note) => note.kind === kind),
    (note) => {
      const key = note.code + JSON.stringify(note.parameters);
      const text = texts.get(key) ?? t(keyOfNote(note), { tool, ...note.parameters });
      texts.set(key, text);
      return text;
    },
  );
  return Array.from(byText, ([text, same]) => ({
    code: same[0]?.code,
    subjects: [...new Set(same.map(({ subject }) => subject))],
    text,
  }));
}

const maxLabels = 20;
/** `--json` lists all unused keys. */
const maxKeys = 200;

function someOf({ t }: Session, labels: readonly string[], limit = maxLabels): string {
  const all = [...new Set(labels)];
  const names = all.slice(0, limit).join(', ');
  const count = all.length - limit;
  return count > 0 ? t('cli.import.say.more', { names, count }) : names;
}

function stepsFor(files: readonly SiteFile[]) {
  const config = ({ file }: SiteFile): string => `--config ${shellWord(file)}`;
  const data = ({ dataDir }: SiteFile): string => `--data-dir ${shellWord(dataDir)}`;
  const [first, ...others] = files;
  if (first === undefined) return [];
  return [
    { step: 'check', commands: files.map((file) => `syncer config check ${config(file)}`) },
    { step: 'start', commands: files.map((file) => `syncer daemon ${config(file)} ${data(file)}`) },
    {
      step: 'join',
      commands: others.flatMap((file) => [
        `syncer invite ${data(first)}`,
        `syncer join CODE ${data(file)}`,
      ]),
    },
    { step: 'switch', commands: files.map((file) => `syncer status ${data(file)}`) },
  ] as const;
}
