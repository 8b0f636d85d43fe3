<!-- Explains the marks that the picture has at the moment. -->
<script lang="ts">
  import ArrowUpFromDot from '@lucide/svelte/icons/arrow-up-from-dot';
  import type { SiteState, Syncer } from '../../proto/status/site-state.ts';
  import SyncerDots from '../components/SyncerDots.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { lookOf } from './line-look.ts';
  import LineSample from './LineSample.svelte';
  import type { Layout } from './placement.ts';
  import { ageText } from './site-words.ts';

  interface Props {
    own: string;
    ownSyncers: readonly Syncer[];
    sites: readonly SiteState[];
    kind: Layout['kind'];
  }
  const { own, ownSyncers, sites, kind }: Props = $props();
  const { t } = language;
  const heads = $derived(
    new Set(
      sites
        .map((site) => lookOf([site]))
        .map(({ arrivesHere, arrivesThere }) => Number(arrivesHere) + Number(arrivesThere)),
    ),
  );
  const oldTimes = $derived(
    sites.flatMap(({ inward, outward }) =>
      [inward, outward].flatMap(({ lastDelay }) => lastDelay?.atMs ?? []),
    ),
  );
  const syncers = $derived([...ownSyncers, ...sites.flatMap((site) => site.syncers)]);
</script>

{#snippet dot(leads: boolean, answers: boolean, text: string)}
  <span class="row tight">
    <SyncerDots syncers={[{ name: '', leads, answers }]} decorative />{text}
  </span>
{/snippet}

{#if heads.has(2)}
  <LineSample heads={2} text={t('ui.topology.legend.both')} />
{:else if heads.has(1)}
  <LineSample heads={1} text={t('ui.topology.legend.one')} />
{/if}
{#if heads.has(0)}
  <LineSample heads={0} text={t('ui.topology.legend.none')} />
{/if}
{#if syncers.some(({ leads }) => leads)}
  {@render dot(true, true, t('ui.topology.legend.leader'))}
{/if}
{@render dot(false, true, t('ui.topology.legend.syncer'))}
{#if syncers.some(({ answers }) => !answers)}
  {@render dot(false, false, t('ui.topology.legend.silent'))}
{/if}
{#if kind === 'lists'}
  {#if sites.some(({ peer }) => peer?.dialsOut === true)}<span class="row tight">
      <ArrowUpFromDot size={12} />{t('ui.topology.dials-out')}
    </span>{/if}
  <span><span class="second">{t('ui.topology.in')}</span> {t('ui.topology.to', { own })}</span>
  <span><span class="second">{t('ui.topology.out')}</span> {t('ui.topology.from', { own })}</span>
{:else if kind === 'groups'}
  <span>{t('ui.topology.legend.square')}</span>
{:else if sites.length > 0}
  <span>{t('ui.topology.legend.delays', { own })}</span>
{/if}
{#if kind !== 'groups' && oldTimes.length > 0}
  <span>{t('ui.topology.legend.old', { age: ageText(Math.min(...oldTimes)) })}</span>
{/if}
