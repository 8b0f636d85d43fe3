// `syncer move grant`: gives the successor of a site the services, and on request the calls, that export rules give to that site by name.

import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import { textArgument } from '../../../proto/status/health.ts';
import { exportKey, parseRuleValues } from '../../config/rule-values.ts';
import { awaitsCalls, awaitsGrant, callersOf } from '../../sync/rules/audience.ts';
import type { OptionValues } from '../command.ts';
import { settingsSite } from '../config/settings-site.ts';
import { errorsJson, printErrors } from '../problem-list.ts';
import { changesOf, errorsFrom } from '../running-config.ts';
import type { Session } from '../session.ts';

export async function runGrant(
  session: Session,
  [site = '']: readonly string[],
  options: OptionValues,
): Promise<number> {
  const client = await session.connect();
  const [{ summary }, { version, entries }] = await Promise.all([
    client.call('getState', {}),
    client.call('getConfig', {}),
  ]);
  const withCalls = options.calls === true;
  const awaitingCodes = ['successor-not-granted', ...(withCalls ? ['successor-cannot-call'] : [])];
  const predecessors = (summary?.conditions ?? [])
    .filter(({ code, subject }) => awaitingCodes.includes(code) && subject === site)
    .flatMap(({ text }) => textArgument(text, 'predecessor') ?? []);
  if (predecessors.length === 0) throw new SyncerError('move.nothing-to-grant', { site });

  const written = JSON.parse(
    entries.find(({ key }) => key === exportKey)?.valueJson ?? '[]',
  ) as readonly object[];
  const parsed = parseRuleValues({ [exportKey]: written })?.rules.export ?? [];
  const rules = parsed.map((rule, at) => {
    const granted = {
      ...(awaitsGrant(rule, site, predecessors) !== undefined && {
        to: [...(rule.to ?? []), site],
        // Calls need a consent of their own.
        ...(rule.calls === true && { calls: rule.to }),
      }),
      ...(withCalls &&
        awaitsCalls(rule, site, predecessors) !== undefined && {
          calls: [...(callersOf(rule) ?? []), site],
        }),
    };
    return Object.keys(granted).length === 0 ? written[at] : { ...written[at], ...granted };
  });
  const changed = rules.filter((rule, at) => rule !== written[at]);
  const isDry = options.dryRun === true;
  const request = {
    expectedVersion: version,
    changes: changesOf([{ key: exportKey, value: rules }]),
  };
  const { daemon } = (await settingsSite(session, {})).site;
  const problems = isDry ? [] : errorsFrom(session, (await daemon.applyConfig(request)).problems);
  const ok = problems.length === 0;
  if (session.json)
    session.printJson({ ok, rules: changed, problems: errorsJson(session, problems) });
  else if (ok) {
    session.line(session.t('cli.say.move-granted', { site, isDry }));
    for (const rule of changed) session.line(`  ${JSON.stringify(rule)}`);
  } else printErrors(session, problems);
  return ok ? exitCodes.ok : exitCodes.config;
}
