// Prints who gains and who loses which copies, as the page shows it beside the rules.

import type { RuleEffects } from '../../proto/gen/syncer/control/v1/rules.ts';
import { planParts, warningText } from '../../proto/rules/plan-text.ts';
import type { Session } from './session.ts';

export function printEffects(session: Session, effects: RuleEffects): void {
  const { t } = session;
  for (const warning of effects.warnings) {
    const { direction, index, suggestion } = warning;
    const hint =
      suggestion === '' ? '' : ` ${t('errors.config.unknown-key.remedy', { nearest: suggestion })}`;
    const text = warningText(warning, t) + hint;
    session.paragraph(
      t('ui.rules.warning.at', { direction, position: index + 1, text }),
      '  ',
      '! ',
    );
  }
  for (const { title, aside, note, lines, total } of planParts(effects, t)) {
    session.line();
    session.paragraph(aside === '' ? title : `${title} (${aside})`);
    for (const line of lines) session.line(`  ${line.title}: ${line.before} → ${line.after}`);
    if (lines.length < total)
      session.line(`  ${t('ui.rules.plan.more', { count: total - lines.length })}`);
    if (note !== '') session.paragraph(note, '  ');
  }
  if (effects.unknownSites.length === 0) return;
  session.line();
  session.paragraph(
    t('ui.rules.plan.unknown', { sites: effects.unknownSites.join(', ') }),
    '  ',
    '! ',
  );
}
