<!-- One service of a move, or all moved services together. In a narrow window, the last two columns become one. -->
<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { MoveReport, MoveService } from '../../proto/gen/syncer/control/v1/move.ts';
  import { asksText, newNameText, nextStepText, sideName } from '../../proto/text/move-text.ts';
  import { harmless } from '../../proto/text/harmless.ts';
  import Sign from '../components/Sign.svelte';
  import { formatCount } from '../lib/format.ts';
  import { language } from '../lib/language.svelte.ts';
  import StateChip from './StateChip.svelte';
  import { tones } from './view.ts';

  interface Props {
    service: MoveService;
    report: MoveReport;
    /** The heading of the row. */
    children: Snippet;
  }
  const { service, report, children }: Props = $props();
  const { t } = language;
  /** More dots could not be counted at a glance. */
  const maxDots = 6;
  const asks = $derived(asksText(service, report, t));
  const next = $derived(nextStepText(service, report, t));
  const newName = $derived(harmless(newNameText(service, t)));
  const breaksCallers = $derived(service.stepNames.length > 0);
</script>

{#snippet instances(count: number)}
  <span class="row">
    <span class="num" class:quiet={count === 0}>{formatCount(count, language.locale)}</span>
    {#if count <= maxDots}
      <span class="dots ample">
        {#each { length: count }, index (index)}<i></i>{/each}
      </span>
    {/if}
  </span>
{/snippet}

{#snippet step()}
  {#if breaksCallers}<span class="row tight"><Sign tone="bad" />{next}</span>{:else}{next}{/if}
{/snippet}

<tr>
  <th scope="row">
    {@render children()}
    {#if newName !== ''}
      <span class="name small quiet">
        {t('move.new-name', { new: sideName(report, 'to', t), names: newName })}
      </span>
    {/if}
  </th>
  <td><StateChip state={service.state} /></td>
  <td class="old wide">{@render instances(service.atOld)}</td>
  <td class="new wide">{@render instances(service.atNew)}</td>
  <td class="words">
    <span class="asks">
      <span class="row tight">
        <Sign tone={tones[asks.state]} muted={asks.state === 'ok'} />{asks.answer}
      </span>
      <span class="small quiet roomy">{asks.basis}</span>
    </span>
    {#if service.nextStep !== 'none'}<span class="narrow small second">{@render step()}</span>{/if}
  </td>
  <td class={['words roomy', service.nextStep === 'none' ? 'quiet' : 'second']}>
    {@render step()}
  </td>
</tr>

<style>
  th,
  td {
    height: 40px;
  }
  .old .row {
    flex-direction: row-reverse;
  }
  .new {
    border-inline-start: 1px solid var(--line);
  }
  i {
    display: inline-block;
    width: 8px;
    height: 8px;
    margin-inline: 1px;
    border-radius: 50%;
    background: var(--line-strong);
  }
  .new i {
    background: var(--accent);
  }
  .asks {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 6px;
  }
  .name,
  .narrow {
    display: block;
  }
  @media (width > 820px) {
    .narrow {
      display: none;
    }
  }
</style>
