<!-- Asks for confirmation if changed rules in the file would remove many copies. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import Counts from '../components/Counts.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Failed from '../components/Failed.svelte';
  import Notice from '../components/Notice.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { lossRows } from '../settings/losses.ts';
  import { describeProblem } from '../settings/problem.ts';

  const { t } = language;
  const { daemon } = getHost();
  let asking = $state(false);
  /** With the version of the file, so that only what was shown is applied. */
  const verdict = new Resource(async () => {
    const { version } = await daemon.config({});
    return { ...(await daemon.validateConfig({ changes: [] })), version };
  });
  const losses = $derived(verdict.value?.losses ?? []);
  const problems = $derived(verdict.value?.problems ?? []);
  const word = $derived(daemonState.state?.identity?.cluster ?? '');
  const going = $derived(losses.reduce((sum, { count }) => sum + count, 0));

  function look(): void {
    asking = true;
    verdict.clear();
    void verdict.refresh();
  }

  async function apply(expectedVersion: string): Promise<void> {
    asking = false;
    await carryOut(daemon.applyConfig({ expectedVersion, changes: [] }), t, () =>
      t('ui.settings.saved'),
    );
  }
</script>

<Button does="applyConfig" onclick={look}>{t('ui.pinned.look')}</Button>
{#if asking}
  <Dialog
    title={t('ui.settings.loses-title')}
    verb={t('ui.settings.apply')}
    danger
    typed={going > 0 ? word : ''}
    typedLabel={t('ui.rules.plan.confirm', { count: going, word })}
    blocked={verdict.value === undefined || problems.length > 0}
    onconfirm={() => void apply(verdict.value?.version ?? '')}
    oncancel={() => (asking = false)}
  >
    {#if verdict.error !== undefined}
      <Failed
        inDialog
        what={t('ui.page.settings')}
        error={verdict.error}
        onretry={() => void verdict.refresh()}
      />
    {:else if verdict.value === undefined}
      <p class="quiet">{t('ui.settings.checking')}</p>
    {:else if problems.length > 0}
      {#each problems as problem, index (index)}
        <Notice tone="bad" word={stateLabel('error')} {...describeProblem(problem, t)} />
      {/each}
    {:else if going > 0}
      <Counts rows={lossRows(losses, t)} />
    {:else}
      <p>{t('ui.settings.loses-none')}</p>
    {/if}
  </Dialog>
{/if}
