<!-- The report of a move, below its verdict. -->
<script lang="ts">
  import type { MoveReport } from '../../proto/gen/syncer/control/v1/move.ts';
  import { callerObstacles, obstacleText, sideName } from '../../proto/text/move-text.ts';
  import Button from '../components/Button.svelte';
  import Sign from '../components/Sign.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import Places from './Places.svelte';
  import ServiceTable from './ServiceTable.svelte';
  import SummaryCard from './SummaryCard.svelte';
  import { endsOf } from './view.ts';

  interface Props {
    report: MoveReport;
    onmore: (() => void) | undefined;
    onrecorded: () => void;
  }
  const { report, onmore, onrecorded }: Props = $props();
  const { t } = language;
  const { daemon } = getHost();
  const from = $derived(report.from?.site?.name ?? '');
  const to = $derived(report.to?.site?.name ?? '');
  const isOurs = $derived(report.from?.site?.own === true || report.to?.site?.own === true);
  /** The first obstacle is in the headline, and the checks name those about callers. */
  const further = $derived(
    report.obstacles.slice(1).filter(({ code }) => code !== 'asked' && code !== 'may-ask'),
  );
  const listOf = (names: readonly string[]): string => names.join(t('ui.app.list-separator'));

  async function record(): Promise<void> {
    const order = daemon.startMove({
      from,
      to,
      registry: '',
      kind: '',
      settings: [],
      dryRun: false,
    });
    if (await carryOut(order, t, () => t('ui.move.record.done'))) onrecorded();
  }
</script>

{#if !report.recorded}
  <div class="tools note">
    <p class="grow">{t(isOurs ? 'ui.move.record.about' : 'ui.move.record.elsewhere', { from })}</p>
    {#if isOurs}
      <Button size="low" does="startMove" onclick={() => void record()}>
        {t('ui.move.start.do')}
      </Button>
    {/if}
  </div>
{/if}
<SummaryCard {report} />
{#if further.length > 0}
  <ul aria-label={t('ui.move.obstacles')}>
    {#each further as obstacle, index (index)}
      <li class="second">
        <Sign
          tone={callerObstacles(report).includes(obstacle) ? 'warn' : 'unknown'}
        />{obstacleText(obstacle, report, t)}
      </li>
    {/each}
  </ul>
{/if}
<Places {report} />
<ServiceTable {report} {onmore} />
{#if report.otherCallers.length > 0}
  <p class="second">
    {t('move.other-callers', {
      old: sideName(report, 'from', t),
      names: listOf(report.otherCallers),
    })}
  </p>
{/if}
{#if report.leftOut.length > 0}
  <p class="small quiet">{t('move.left-out', { names: listOf(report.leftOut) })}</p>
{/if}
{#if report.recorded && !endsOf(report).finish}
  <p class="small quiet">{t('ui.move.ends-elsewhere', { from })}</p>
{:else if !access.may('finishMove')}
  <p class="small quiet">{t('ui.move.read-only')}</p>
{/if}

<style>
  .grow {
    flex: 1 1 300px;
  }
  ul {
    padding: 0 var(--space-4);
    overflow-wrap: anywhere;
  }
  li {
    display: flex;
    gap: 10px;
  }
  li :global(svg) {
    margin-top: 4px;
  }
</style>
