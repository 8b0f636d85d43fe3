// The name of the page that is shown, for the top bar and the title of the window.

import type { Page } from '../lib/router.svelte.ts';

class Breadcrumb {
  title = $state('');
  parent = $state<Page>();

  show(title: string, parent: Page | undefined): void {
    this.title = title;
    this.parent = parent;
  }
}

export const breadcrumb = new Breadcrumb();
