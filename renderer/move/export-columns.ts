// The columns of the saved list of a move.

import type { MoveReport, MoveService } from '../../proto/gen/syncer/control/v1/move.ts';
import { nextStepText, sideName } from '../../proto/move-text.ts';
import type { Translate } from '../../proto/translate.ts';
import type { ExportColumn } from '../components/export-list.ts';

export function moveColumns(
  report: MoveReport,
  t: Translate,
): readonly ExportColumn<MoveService>[] {
  const [old, fresh] = [
    { registry: sideName(report, 'from', t) },
    { registry: sideName(report, 'to', t) },
  ];
  return [
    { id: 'service', title: t('move.column.service'), value: (row) => row.name },
    { id: 'app', title: t('move.column.app'), value: (row) => row.app },
    { id: 'environment', title: t('move.column.environment'), value: (row) => row.environment },
    { id: 'state', title: t('move.column.state'), value: (row) => row.state },
    { id: 'atOld', title: t('move.column.at', old), value: (row) => row.atOld },
    { id: 'atNew', title: t('move.column.at', fresh), value: (row) => row.atNew },
    { id: 'onlyOld', title: t('move.column.only-at', old), value: (row) => row.onlyOld },
    { id: 'asks', title: t('move.column.asks', old), value: (row) => row.asks },
    { id: 'callers', title: t('move.column.callers', old), value: (row) => row.callers?.names },
    { id: 'nextStep', title: t('move.column.next'), value: (row) => nextStepText(row, report, t) },
  ];
}
