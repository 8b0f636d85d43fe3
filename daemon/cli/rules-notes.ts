// What the status says about the rules of the site, for the commands that show settings and replicas.

import type { ControlClient } from '../../proto/control/client.ts';
import { renderText } from '../../proto/status/health.ts';
import { having } from '../../proto/status/conditions.ts';
import type { Session } from './session.ts';

/** Returns each condition with its remedy, in the language of the session. */
export async function rulesNotes(session: Session, client: ControlClient): Promise<string[]> {
  const { summary, nowMs } = await client.call('getState', {});
  return (summary?.conditions ?? [])
    .filter(having('area', 'rules'))
    .map(({ text, remedy }) =>
      [text, remedy].flatMap((one) => (one ? renderText(one, session.t, nowMs) : [])).join(' '),
    );
}
