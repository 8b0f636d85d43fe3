<!-- The top of a large box: the kind of the registry, the name, and one line about the site. -->
<script lang="ts">
  import KindMark from '../components/KindMark.svelte';
  import { language } from '../lib/language.svelte.ts';
  import SiteName from './SiteName.svelte';

  interface Props {
    name: string;
    kind: string;
    about: string;
    own?: boolean;
    tag?: string | undefined;
  }
  const { name, kind, about, own = false, tag }: Props = $props();
</script>

<div class="head row" class:own>
  <KindMark {kind} {own} />
  <div class="words">
    <div class="row tight">
      <b class="name"><SiteName {name} /></b>
      {#if own}
        <span class="here small medium">{language.t('ui.topology.here')}</span>
      {:else if tag !== undefined}<span class="tag">{tag}</span>{/if}
    </div>
    <div class="small quiet truncate" title={about}>{about}</div>
  </div>
</div>

<style>
  .head {
    flex: 1;
    gap: 10px;
    padding: 0 var(--space-3);
  }
  .own {
    background: var(--accent-soft);
  }
  .words,
  .name {
    flex: 1;
    min-width: 0;
  }
  .name {
    overflow: hidden;
    font: var(--type-heading);
  }
  .here {
    color: var(--accent);
  }
</style>
