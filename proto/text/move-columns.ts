// The columns of the saved list of a move, shared by the page and the command line. Scripts read the CSV, so its titles and
// words stay as they were released.

import type { ExportColumn } from './csv.ts';
import type { MoveReport, MoveService } from '../gen/syncer/control/v1/move.ts';
import { asksText, moveStateText, nextStepText, sideName } from './move-text.ts';
import type { Translate } from './translate.ts';

export function moveColumns(
  report: MoveReport,
  t: Translate,
): readonly ExportColumn<MoveService>[] {
  const old = { registry: sideName(report, 'from', t) };
  const fresh = { registry: sideName(report, 'to', t) };
  return [
    { id: 'service', title: t('move.column.service'), value: (row) => row.name },
    { id: 'app', title: t('move.column.app'), value: (row) => row.app },
    { id: 'environment', title: t('move.column.environment'), value: (row) => row.environment },
    {
      id: 'state',
      title: t('move.column.state'),
      value: (row) => moveStateText(row.state, t),
      json: (row) => row.state,
    },
    { id: 'atOld', title: t('move.column.at', old), value: (row) => row.atOld },
    { id: 'atNew', title: t('move.column.at', fresh), value: (row) => row.atNew },
    { id: 'onlyOld', title: t('move.column.only-at', old), value: (row) => row.onlyOld },
    {
      id: 'asks',
      title: t('move.column.asks', old),
      value: (row) => asksText(row, report, t).answer,
      json: (row) => row.asks,
    },
    {
      id: 'asksBasis',
      title: t('move.column.basis'),
      value: (row) => asksText(row, report, t).basis,
      json: (row) => row.asksBasis,
    },
    {
      id: 'callers',
      title: t('move.column.callers', old),
      value: (row) => callersText(row, t),
      json: (row) => row.callers?.names,
    },
    { id: 'nextStep', title: t('move.column.next'), value: (row) => nextStepText(row, report, t) },
  ];
}

export function callersText({ callers }: MoveService, t: Translate): string {
  if (callers === undefined) return t('cli.say.unknown');
  const more = callers.total > callers.names.length ? ['…'] : [];
  return [...callers.names, ...more].join(t('ui.app.list-separator')) || '–';
}
