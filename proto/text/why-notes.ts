// The sentences that follow the answer of `why`, on the command line and on the page.

import type { Text, WhyAnswer } from '../gen/syncer/control/v1/control.ts';
import { textOf } from '../status/health.ts';

/** Returns what the sentence does not say: what hinders frameworks, other differences, the name to ask for, and whether the address was tried. */
export function whyNotes({
  sentence,
  view,
  probe,
  instances,
  frameworks,
}: WhyAnswer): readonly Text[] {
  const said = JSON.stringify(sentence);
  const notes = (view?.differences ?? []).flatMap(({ reason }) => {
    if (reason === undefined || said.includes(JSON.stringify(reason))) return [];
    if (reason.key === 'reason.view-renamed' && sentence?.key === 'why.other-name-here') return [];
    return [textOf('why.also', { reason })];
  });
  const { name = '', differences = [] } = view ?? {};
  const isAsExpected = name === '' || name.toLowerCase() === instances[0]?.key?.name.toLowerCase();
  // Such as a name with its namespace or group, which nobody takes for another name.
  if (!isAsExpected && !differences.some(({ kind }) => kind === 'renamed')) {
    notes.push(textOf('why.asked-as', { name }));
  }
  notes.unshift(
    ...frameworks
      .toSorted((one, other) => Number(other.blocking) - Number(one.blocking))
      .flatMap(({ text, remedy }, index) =>
        index === 0 && sentence?.key === 'why.text.framework' ? [remedy] : [text, remedy],
      )
      .filter((text) => text !== undefined),
  );
  return probe?.text === undefined ? notes : [...notes, probe.text];
}
