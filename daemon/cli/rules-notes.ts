// What the status says about the rules of the site, for the commands that show settings and replicas.

import type { ControlClient } from '../../proto/control/client.ts';
import { renderText } from '../../proto/status/health.ts';
import type { Session } from './session.ts';

const aboutRules = /^config-(?:differs|doubted|unshared|withheld|old-replica|too-new)/;

/** Returns each condition with its remedy, in the language of the session. */
export async function rulesNotes(session: Session, client: ControlClient): Promise<string[]> {
  const { summary, nowMs } = await client.call('getState', {});
  return (summary?.conditions ?? [])
    .filter(({ code }) => aboutRules.test(code))
    .map(({ text, remedy }) =>
      [text, remedy].flatMap((one) => (one ? renderText(one, session.t, nowMs) : [])).join(' '),
    );
}
