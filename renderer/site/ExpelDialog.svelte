<!-- Removes a site from a closed pool. Shows what happens to its copies, and asks for its name. -->
<script lang="ts">
  import type { ExpelResponse } from '../../proto/gen/syncer/control/v1/control.ts';
  import Choice from '../components/Choice.svelte';
  import Counts from '../components/Counts.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Failed from '../components/Failed.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { Resource } from '../lib/resource.svelte.ts';

  interface Props {
    site: string;
    /** Copies of its instances here. */
    copies: number;
    onclose: () => void;
  }
  const { site, copies, onclose }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();
  /** Services listed by name. The rest is only counted, to keep the dialog short. */
  const named = 8;
  const page = { offset: 0, limit: named, sortBy: 'foreign', descending: true };

  let fate = $state<'stay' | 'go'>('stay');
  let busy = $state(false);
  /** Sites that it invited stay in the pool. The dialog stays open to say so. */
  let outcome = $state.raw<ExpelResponse | undefined>();
  const services = new Resource(() => daemon.services({ page, text: '', cluster: site }));
  void services.refresh();
  const rows = $derived(
    (services.value?.rows ?? []).map(({ key, foreignInstances }) => ({
      name: `${key?.name} ${key?.version}`,
      count: foreignInstances[site] ?? 0,
    })),
  );
  const more = $derived((services.value?.total ?? 0) - rows.length);

  async function expel(): Promise<void> {
    busy = true;
    const order = daemon
      .expel({ site, removeCopies: fate === 'go' })
      .then((answer) => (outcome = answer));
    const isDone = await carryOut(order, t, ({ told, present }) =>
      t('ui.expel.done', { site, told, present }),
    );
    busy = false;
    if (isDone && outcome?.invited.length === 0) onclose();
  }
</script>

{#if outcome === undefined}
  <Dialog
    title={t('ui.expel.title', { site })}
    verb={t('ui.expel.do')}
    danger
    {busy}
    typed={site}
    typedLabel={t('ui.clusters.leave-type', { node: site })}
    onconfirm={() => void expel()}
    oncancel={onclose}
  >
    <p>{t('ui.expel.about', { site })}</p>
    {#if services.error !== undefined}
      <Failed
        inDialog
        what={t('ui.page.services')}
        error={services.error}
        onretry={() => void services.refresh()}
      />
    {:else if copies > 0}
      <Choice
        label={t('ui.expel.copies', { count: copies })}
        value={fate}
        options={[
          { value: 'stay', text: t('ui.expel.stay') },
          { value: 'go', text: t('ui.expel.go') },
        ]}
        onchange={(value: 'stay' | 'go') => (fate = value)}
        shown
      />
      <Counts {rows} />
      {#if more > 0}<p class="quiet">{t('ui.expel.more', { count: more })}</p>{/if}
    {/if}
  </Dialog>
{:else if outcome.invited.length > 0}
  <Dialog title={t('ui.expel.is-out', { site })} oncancel={onclose}>
    <p>
      {t('ui.expel.invited', {
        site,
        invited: outcome.invited.join(t('ui.app.list-separator')),
      })}
    </p>
  </Dialog>
{/if}
