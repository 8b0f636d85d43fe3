// The sentences that follow the answer of `why`, on the command line and on the page.

import type { Text, WhyAnswer } from './gen/syncer/control/v1/control.ts';
import { textOf } from './health.ts';

/** Returns the differences that the sentence does not name, and whether the address was tried. */
export function whyNotes({ sentence, view, probe }: WhyAnswer): readonly Text[] {
  const said = JSON.stringify(sentence);
  const notes = (view?.differences ?? []).flatMap(({ kind, reason }) => {
    if (reason === undefined || said.includes(JSON.stringify(reason))) return [];
    if (kind === 'renamed' && sentence?.key === 'why.other-name-here') return [];
    return [textOf('why.also', { reason })];
  });
  return probe?.text === undefined ? notes : [...notes, probe.text];
}
