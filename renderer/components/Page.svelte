<!-- The frame of a page: a headline that says what is so, one sentence, the actions, and the content. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { Page } from '../lib/router.svelte.ts';
  import { breadcrumb } from '../shell/breadcrumb.svelte.ts';
  import DaemonNotice from '../shell/DaemonNotice.svelte';
  import NewVersion from '../shell/NewVersion.svelte';
  import OpenPool from '../shell/OpenPool.svelte';
  import PinnedConditions from '../shell/PinnedConditions.svelte';

  interface Props {
    /** The name of the page, in the top bar. */
    title: string;
    /** The page before it in the top bar. */
    parent?: Page | undefined;
    /** By default the title. */
    headline?: string;
    /** Sets the headline in the largest type. */
    verdict?: boolean;
    /** Before the headline, 44 pixels wide. */
    sign?: Snippet | undefined;
    /** After the headline, such as a chip. */
    badge?: Snippet;
    sentence?: Snippet;
    actions?: Snippet;
    children: Snippet;
    /** The content takes the window's height and scrolls inside (tables), rather than the page. */
    fill?: boolean;
    /** Leaves out pauses and pending restarts, for a page that lists them itself. */
    withoutPinned?: boolean;
  }
  const {
    title,
    parent,
    headline = title,
    verdict = false,
    sign,
    badge,
    sentence,
    actions,
    children,
    fill = false,
    withoutPinned = false,
  }: Props = $props();

  $effect(() => breadcrumb.show(title, parent));
</script>

<div class="page" class:fill>
  <header>
    <div class="heading">
      {@render sign?.()}
      <div class="words">
        <div class="headline">
          <h1 class:verdict>{headline}</h1>
          {@render badge?.()}
        </div>
        {#if sentence}<div class="sentence second">{@render sentence()}</div>{/if}
      </div>
    </div>
    {#if actions}<div class="tools">{@render actions()}</div>{/if}
  </header>
  <DaemonNotice />
  <NewVersion />
  <PinnedConditions isListed={withoutPinned} />
  <OpenPool />
  {@render children()}
</div>

<style>
  .page {
    display: flex;
    flex-direction: column;
    gap: var(--space-4);
    max-width: 1680px;
    min-height: 100%;
    margin-inline: auto;
    padding: 20px var(--page-inset) var(--space-4);
  }
  .fill {
    height: 100%;
  }
  header {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-2) var(--space-4);
  }
  .heading {
    display: flex;
    flex: 1 1 360px;
    align-items: center;
    gap: 14px;
    min-width: 0;
  }
  .words {
    min-width: 0;
  }
  .headline {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 10px;
  }
  .verdict {
    font: var(--type-verdict);
    letter-spacing: -0.015em;
  }
</style>
