// Every page keeps to the accessibility rules. The tests of a page check its dialogs and other states.

import { expect } from 'vitest';
import { seriousFindings } from './flows/accessibility.ts';
import { addresses } from './support/every-page.ts';
import { it } from './support/open-page.ts';

// axe needs about a second of processor time for each page.
it(
  'has no serious finding of axe on any page in either theme',
  { timeout: 900_000 },
  async ({ open }) => {
    const { page } = await open('loaded', 'overview');
    expect(await seriousFindings(page, addresses)).toEqual([]);
  },
);
