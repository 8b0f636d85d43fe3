<!-- The median of one link since its page was opened: the daemon keeps no history of it. -->
<script lang="ts">
  import { untrack } from 'svelte';
  import Sparkline from '../components/Sparkline.svelte';
  import { language } from '../lib/language.svelte.ts';

  interface Props {
    /** Names the link; another one begins anew. */
    id: string;
    medianMs: number | undefined;
    /** Changes with each state that is heard. */
    nowMs: number;
  }
  const { id, medianMs, nowMs }: Props = $props();
  const { t } = language;
  /** Ten minutes at one a second. */
  const maxKept = 600;

  let of = '';
  let points = $state.raw<readonly { readonly at: number; readonly ms: number | null }[]>([]);
  $effect(() => {
    const point = { at: Math.floor(nowMs / 1_000), ms: medianMs ?? null };
    const before = of === id ? untrack(() => points) : [];
    of = id;
    if (before.at(-1)?.at !== point.at) points = [...before, point].slice(-maxKept);
  });
</script>

<Sparkline
  times={points.map(({ at }) => at)}
  values={points.map(({ ms }) => ms)}
  label={t('ui.link.course')}
  height={56}
/>
