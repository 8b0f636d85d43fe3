// `npm run references`: updates every generated page.

import { writeFile } from 'node:fs/promises';
import { fileOf, generatedPages, renderPage } from './pages.ts';

for (const page of generatedPages) await writeFile(fileOf(page), await renderPage(page));
