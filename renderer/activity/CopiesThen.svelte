<!-- The copies of a service at an earlier time, as far as the log proves them. -->
<script lang="ts">
  import { shownAction } from '../../proto/text/shown-action.ts';
  import Button from '../components/Button.svelte';
  import Failed from '../components/Failed.svelte';
  import Loading from '../components/Loading.svelte';
  import SortButton from '../components/table/SortButton.svelte';
  import { sorted } from '../components/table/sorting.ts';
  import Time from '../components/Time.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { actionLabel, addressOf } from '../lib/labels.ts';
  import { copiesThen } from './copies-then.ts';

  interface Props {
    /** Its exact name. */
    service: string;
    /** Empty: of all. */
    cluster: string;
    atMs: number;
  }
  const { service, cluster, atMs }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();

  /** More rows are drawn on demand. */
  const step = 100;
  let drawn = $state(step);
  /** Wrapped in an object, because `copies` is undefined if the log does not go back far enough. */
  const then = new Resource(async () => ({
    copies: await copiesThen(daemon, { service, cluster, atMs }),
  }));
  const copies = $derived(then.value?.copies);
  const rows = $derived(
    sorted(copies?.there ?? [], {
      instance: ({ proof }) => addressOf(proof),
      site: (copy) => copy.cluster,
      proof: ({ proof }) => proof.timeMs,
    }),
  );

  $effect(() => {
    then.clear();
    void then.refresh();
  });
</script>

<section class="section" aria-labelledby="then">
  <h2 id="then">{t('ui.then.title', { service })} <Time timeMs={atMs} /></h2>
  {#if then.error !== undefined}
    <Failed what={t('ui.then.what')} error={then.error} onretry={() => void then.refresh()} />
  {:else if then.value === undefined}
    <p class="quiet"><Loading text={t('ui.loading.activity')} brief /></p>
  {:else if copies === undefined}
    <p>{t('ui.then.too-far')}</p>
  {:else}
    <p>
      {t('ui.then.sentence', { count: copies.there.length })}
      {#if copies.unknown > 0}{t('ui.then.unknown', { count: copies.unknown })}{/if}
      <span class="quiet">{t('ui.then.about')}</span>
    </p>
    {#if copies.there.length > 0}
      <div class="scroll-x">
        <table>
          <thead>
            <tr>
              <th scope="col"><SortButton by="instance" text={t('ui.column.instance')} /></th>
              <th scope="col"><SortButton by="site" text={t('ui.column.cluster')} /></th>
              <th scope="col"><SortButton by="proof" text={t('ui.then.proof')} /></th>
            </tr>
          </thead>
          <tbody>
            {#each rows.slice(0, drawn) as { instance, cluster: from, proof } (instance)}
              <tr>
                <td>
                  <a
                    href={formatRoute({
                      page: 'instances',
                      query: { text: instance, row: instance },
                    })}
                  >
                    <code title={instance}>{addressOf(proof)}</code>
                  </a>
                </td>
                <td>{from}</td>
                <td>{actionLabel(shownAction(proof))} <Time timeMs={proof.timeMs} /></td>
              </tr>
            {/each}
          </tbody>
        </table>
      </div>
      {#if copies.there.length > drawn}
        <div>
          <Button onclick={() => (drawn += step)}>
            {t('ui.table.more', { count: copies.there.length - drawn })}
          </Button>
        </div>
      {/if}
    {/if}
  {/if}
</section>
