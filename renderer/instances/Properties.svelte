<!--
  The properties of an instance. The stamps of a copy are listed separately. If a copy differs from
  its origin, the different fields are named.
-->
<script lang="ts">
  import { language } from '../lib/language.svelte.ts';

  interface Props {
    state: string;
    properties: Readonly<Record<string, string>>;
    /** Fields that a planned write will change; undefined: none is planned, or not known. */
    changes: readonly string[] | undefined;
  }
  const { state, properties, changes }: Props = $props();
  const { t } = language;

  /** The stamps of a copy. */
  const stampPrefix = 'syncer-';
  const entries = $derived(Object.entries(properties).sort(([a], [b]) => (a < b ? -1 : 1)));
  const stamps = $derived(entries.filter(([name]) => name.startsWith(stampPrefix)));
  const own = $derived(entries.filter(([name]) => !name.startsWith(stampPrefix)));
  const verdict = $derived.by(() => {
    switch (state) {
      case 'native':
        return t('ui.properties.native');
      case 'in-sync':
        return t('ui.properties.equal');
      case 'left-out':
        return t('ui.properties.left-out');
      case 'pending':
        return changes === undefined || changes.length === 0
          ? t('ui.properties.pending')
          : t('ui.properties.differs', { fields: changes.join(', ') });
      default:
        return t('ui.properties.last-known');
    }
  });
</script>

<section class="section">
  <h3>{t('ui.properties.title')}</h3>
  <p class="quiet">{verdict}</p>
  {#if own.length > 0}
    <dl class="pairs">
      {#each own as [name, value] (name)}
        <dt>{name}</dt>
        <dd><code>{value}</code></dd>
      {/each}
    </dl>
  {/if}
  {#if stamps.length > 0}
    <h4>{t('ui.properties.stamps')}</h4>
    <dl class="pairs added">
      {#each stamps as [name, value] (name)}
        <dt><span aria-hidden="true">+ </span>{name}</dt>
        <dd><code>{value}</code></dd>
      {/each}
    </dl>
  {/if}
</section>

<style>
  h4 {
    margin: var(--space-1) 0 0;
    color: var(--text-quiet);
    font: var(--type-small);
    font-weight: 600;
  }
  .added {
    padding: var(--space-1) var(--space-2);
    border-radius: var(--radius-small);
    background: var(--state-good-soft);
  }
  .added dt {
    color: var(--state-good);
  }
</style>
