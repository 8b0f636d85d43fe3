// The columns of an export of held copies.

import type { HeldCopy } from '../../proto/gen/syncer/control/v1/held.ts';
import type { Translate } from '../../proto/text/translate.ts';
import type { ExportColumn } from '../components/export-list.ts';

const answers = ['open', 'refused', 'silent'] as const;

export function answerLabel(answer: string, t: Translate): string {
  return t(`ui.held.answer.${answers.find((known) => known === answer) ?? 'unknown'}`);
}

export function copyColumns(t: Translate): readonly ExportColumn<HeldCopy>[] {
  return [
    { id: 'site', title: t('ui.column.cluster'), value: (row) => row.cluster },
    { id: 'service', title: t('ui.column.service'), value: (row) => row.service },
    { id: 'endpoint', title: t('ui.activity.column.address'), value: (row) => row.endpoint },
    { id: 'answer', title: t('ui.held.column.answered'), value: (row) => row.answer },
    { id: 'leftUp', title: t('ui.held.column.left'), value: (row) => row.leftUp },
    { id: 'decision', title: t('ui.held.column.decision'), value: (row) => row.decision },
    {
      id: 'heldSince',
      title: t('ui.held.column.since'),
      value: (row) => new Date(row.heldSinceMs),
    },
    { id: 'id', title: t('ui.column.instance'), value: (row) => row.id },
  ];
}
