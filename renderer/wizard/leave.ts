import type { Host } from '../lib/host.ts';
import { router, type Page } from '../lib/router.svelte.ts';

/** Ends the wizard. The desktop program then replaces its window with the main one (main/window/window.ts). */
export async function leave({ desktop }: Host, page: Page): Promise<void> {
  await desktop?.changeSettings({ changes: { wizardDone: true } }).catch(() => undefined);
  router.go(page);
}
