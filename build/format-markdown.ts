// Formats a generated page as `npm run format` would.

import { format } from 'oxfmt';
import style from '../.oxfmtrc.json' with { type: 'json' };

export async function formatMarkdown(text: string): Promise<string> {
  const { code, errors } = await format('page.md', text, style);
  if (errors[0] !== undefined) throw new Error(errors[0].message);
  return code;
}
