// Says why a list is empty. A mistyped site must not look like good news: “No removal waits for a decision.”

import type { MessageKey } from '../../proto/text/translate.ts';
import { textOption, type OptionValues } from './command.ts';
import type { Session } from './session.ts';

/** Prints `text`, or that no site has the name given with `--site`. */
export async function printEmpty(
  session: Session,
  text: MessageKey,
  options: OptionValues,
): Promise<void> {
  session.line((await unknownSite(session, options)) ?? session.t(text));
}

/** Returns a sentence if `--site` names a site that the daemon has never heard of. */
export async function unknownSite(
  session: Session,
  options: OptionValues,
): Promise<string | undefined> {
  const name = textOption(options, 'site');
  if (name === undefined) return undefined;
  const { clusters } = await (await session.connect()).call('getTopology', {});
  const known = clusters.map((cluster) => cluster.name);
  return known.includes(name)
    ? undefined
    : session.t('cli.empty.site', { name, known: known.join(', ') });
}
