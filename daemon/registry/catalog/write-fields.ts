// Writes the tables of all fields into registry/fields.md, between its two marks.

import { readFileSync, writeFileSync } from 'node:fs';
import { fieldsPage } from './fields.ts';

const file = new URL('../fields.md', import.meta.url);
const page = readFileSync(file, 'utf8');
writeFileSync(
  file,
  page.replace(
    /(<!-- fields -->\n)[\s\S]*(<!-- end of fields -->)/,
    (_, start: string, end: string) => `${start}\n${fieldsPage()}\n\n${end}`,
  ),
);
