// `syncer impact`: which services would have no instance left here if a site failed.

import { exitCodes } from '../../../proto/errors.ts';
import type { Impact } from '../../../proto/gen/syncer/control/v1/impact.ts';
import {
  callersText,
  impactVerdict,
  remainderText,
  unaffectedText,
} from '../../../proto/text/impact-text.ts';
import type { CommandSpec } from '../command.ts';
import type { Session } from '../session.ts';
import { markOf } from '../style.ts';

export const impactCommand: CommandSpec = {
  name: 'impact',
  arguments: '<site>',
  about: 'cli.about.impact',
  examples: [
    'syncer impact shanghai',
    'syncer impact shanghai --json | jq -r ".services[].name"',
    'syncer impact shanghai --check && echo "shanghai may be switched off"',
  ],
  options: [{ flags: '--check', about: 'cli.option.impact-check' }],
  list: true,
  exits: ['notFound', 'failure', 'temporary'],
  async run(session, [cluster = ''], options) {
    const client = await session.connect();
    const impact = await client.call('getImpact', { cluster, limit: 0, strict: true });
    if (session.json) session.printJson(impact);
    else printImpact(session, impact);
    if (options.check !== true) return exitCodes.ok;
    const codes = { ok: exitCodes.ok, warn: exitCodes.failure, unknown: exitCodes.temporary };
    return codes[impactVerdict(impact, session.t).state];
  },
};

function printImpact(session: Session, impact: Impact): void {
  const { t, words } = session;
  const { state, text } = impactVerdict(impact, t);
  const { mark, tone } = markOf(state);
  const sentence = t('cli.say.impact', { site: impact.cluster, verdict: text });
  session.paragraph(sentence, '  ', `${session.style.paint(mark, tone)} `);
  session.paragraph(unaffectedText(impact, t), '  ');
  const { openCalls: count } = impact;
  if (count !== undefined) session.paragraph(t('cli.calls.would-end', { count }), '  ');
  if (impact.services.length === 0) return;
  session.line();
  session.table(impact.services, [
    { title: t('cli.column.service'), cell: ({ name }) => name },
    { title: t('cli.column.app'), cell: ({ app }) => app },
    { title: t('cli.column.environment'), wide: true, cell: ({ environment }) => environment },
    { title: t('cli.column.instances'), align: 'right', cell: (row) => words.count(row.instances) },
    { title: t('cli.column.left-here'), cell: (row) => remainderText(row, t) },
    { title: t('cli.column.callers'), cell: (row) => callersText(row, t) },
  ]);
}
