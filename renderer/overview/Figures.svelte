<!-- How much is shared and copied, in one line; what is as it should be is not counted there. -->
<script lang="ts">
  import Figure from '../components/Figure.svelte';
  import Sparkline from '../components/Sparkline.svelte';
  import { countedHere } from '../lib/counted-here.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { keeping } from '../lib/keep-equal.ts';
  import { formatCount, formatShare, formatTime } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { samples } from '../lib/samples.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';

  const { t } = language;
  const figures = $derived(daemonState.state?.figures);
  const own = $derived(daemonState.state?.identity?.cluster ?? '');
  const age = $derived(
    daemonState.heardMs === 0
      ? ''
      : t('ui.figure.as-of', {
          time: formatTime(daemonState.heardMs, Date.now(), language.locale),
        }),
  );
  /** Apart from the figures, which come more often: a course is drawn when a sample is added. */
  const times = $derived(samples.list.map(({ timeMs }) => timeMs / 1_000));
  const courses = $derived({
    exported: samples.list.map(({ exported }) => exported ?? null),
    imported: samples.list.map(({ imported }) => imported ?? null),
    leases: samples.list.map(({ leasesInTime }) =>
      leasesInTime === undefined ? null : leasesInTime * 100,
    ),
  });
  /** A level line says nothing that the number does not. */
  const isMoving = (values: readonly (number | null)[]): boolean =>
    new Set(values.filter((value) => value !== null)).size > 1;
  function count(value: number | undefined): string | undefined {
    const counted = countedHere(value);
    return counted === undefined ? undefined : formatCount(counted, language.locale);
  }

  const shown = $derived.by(
    keeping(() => [
      {
        id: 'exported' as const,
        name: t('ui.figure.exported'),
        value: count(figures?.exportedInstances),
        explanation: t('ui.figure.exported-about'),
        href: formatRoute({ page: 'instances', query: { cluster: own } }),
      },
      {
        id: 'imported' as const,
        name: t('ui.figure.imported'),
        value: count(figures?.foreignInstances),
        explanation: t('ui.figure.imported-about', { services: figures?.foreignServices ?? 0 }),
        href: formatRoute({ page: 'instances', query: {} }),
      },
      ...(figures?.leasesInTimeShare === undefined || figures.leasesInTimeShare === 1
        ? []
        : [
            {
              id: 'leases' as const,
              name: t('ui.figure.leases'),
              value: formatShare(figures.leasesInTimeShare, language.locale),
              explanation: t('ui.figure.leases-about', { kept: figures.leasesKept }),
              href: undefined,
            },
          ]),
    ]),
  );
</script>

<section class="figures" aria-label={t('ui.overview.figures')}>
  {#each shown as { id, name, value, explanation, href } (id)}
    <Figure
      {name}
      {value}
      stale={daemonState.connection.state !== 'connected'}
      unknown={stateLabel('unknown')}
      explanation={`${explanation} ${age}`}
      {...href === undefined ? {} : { href }}
    >
      {#snippet extra()}
        {#if isMoving(courses[id])}
          <div class="course">
            <Sparkline
              {times}
              values={courses[id]}
              label={t('ui.figure.course', { name })}
              height={20}
            />
          </div>
        {/if}
      {/snippet}
    </Figure>
  {/each}
</section>

<style>
  .figures {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-1) var(--space-8);
  }
  .course {
    width: 96px;
  }
</style>
