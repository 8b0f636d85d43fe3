// Answers `explain`: the answer of `why`, and the steps that led to it.

import type { ExplainRequest, Explanation } from '../../../proto/gen/syncer/control/v1/control.ts';
import { whyNotes } from '../../../proto/text/why-notes.ts';
import { because } from '../../model/reason.ts';
import { serviceKeyText } from '../../model/service.ts';
import { viewActivity } from './row-view.ts';
import { atOnce, inSlices, type InTurn } from './scheduler.ts';
import { decisionsAbout, findSubject, rowsWithId } from './why-subject.ts';
import { why, type WhySources } from './why.ts';

const maxInstances = 20;
const maxHistory = 50;

export async function explain(
  sources: WhySources,
  { subject: typed, withoutVerdict = false }: ExplainRequest,
  inTurn: InTurn = atOnce,
): Promise<Explanation> {
  const { engine } = sources;
  const answer = withoutVerdict ? undefined : await why(sources, typed, {}, inTurn);
  const subject = await inSlices(findSubject(engine, typed), inTurn);
  const { name, address } = subject.question;
  const rows = address === undefined ? rowsWithId(subject) : subject.rows;
  const keys = new Set(subject.rows.map(({ key }) => serviceKeyText(key)));
  const steps =
    rows.length > 0
      ? rows.slice(0, maxInstances).flatMap((row) => engine.instanceSteps(row))
      : engine.serviceSteps(
          (key, id) => id === name || subject.names(key) || keys.has(serviceKeyText(key)),
        );
  const count = rows.length - maxInstances;
  const more = { timeMs: undefined, code: 'more', text: because('more-of-id', { count }) };
  return {
    subject: typed,
    found: rows.length > 0 ? 'instance' : steps.length > 0 ? 'service' : 'nothing',
    verdict: answer?.sentence === undefined ? [] : [answer.sentence, ...whyNotes(answer)],
    action: answer?.action,
    steps: [...steps, ...(count > 0 ? [more] : []), ...engine.refusedSteps(name)],
    history: (await decisionsAbout(sources.audit, subject, maxHistory)).map(viewActivity),
  };
}
