// Opens the manual at the page that explains what is shown.

import { manualPageOf } from '../../proto/text/manual-pages.ts';
import type { Host } from './host.ts';
import { language } from './language.svelte.ts';

export function openHelp({ shell }: Host): void {
  if (shell !== undefined) void shell.openHelp({});
  else open(`help/${manualPageOf(location.hash.slice('#/'.length), language.locale)}`, 'help');
}
