<!-- The plan for another compatibility level: which changes concern this site, and who gains or loses copies. -->
<script lang="ts">
  import { levelPlanText } from '../../proto/text/compatibility-text.ts';
  import { levelKey } from '../../proto/compatibility.ts';
  import { confirmationOf } from '../../proto/rules/plan-text.ts';
  import Dialog from '../components/Dialog.svelte';
  import Failed from '../components/Failed.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { applyChange } from './apply-change.ts';
  import PlanEffects from '../rules/PlanEffects.svelte';

  interface Props {
    target: string;
    /** The flag or variable that sets the level; empty if it can be changed here. */
    lockedBy: string;
    onclose: () => void;
  }
  const { target, lockedBy, onclose }: Props = $props();
  const { daemon } = getHost();
  const { t } = language;
  let busy = $state(false);

  const proposal = new Resource(async () => {
    const { version } = await daemon.config({});
    return { version, plan: await daemon.compatibility({ level: target }) };
  });
  $effect(() => void proposal.refresh());

  const plan = $derived(proposal.value?.plan);
  const text = $derived(plan && levelPlanText(plan, t, language.locale));
  const concerning = $derived(text?.lines.filter(({ concerns }) => concerns !== '') ?? []);
  const others = $derived(text?.lines.filter(({ concerns }) => concerns === '') ?? []);
  const site = $derived(daemonState.state?.identity?.cluster ?? '');
  const confirmation = $derived(
    plan?.effects && confirmationOf(plan.effects, { site, changesImport: true }, t),
  );
  const mayApply = $derived(lockedBy === '' && access.may('applyConfig'));

  async function apply(): Promise<void> {
    const expectedVersion = proposal.value?.version ?? '';
    const changes = [{ key: levelKey, valueJson: JSON.stringify(target) }];
    busy = true;
    if (await applyChange(daemon.applyConfig({ expectedVersion, changes }))) onclose();
    else await proposal.refresh();
    busy = false;
  }
</script>

<Dialog
  title={t('compatibility.title', { target })}
  verb={t('compatibility.verb', { target })}
  danger={confirmation !== undefined}
  typed={mayApply ? (confirmation?.word ?? '') : ''}
  typedLabel={confirmation?.label ?? ''}
  blocked={plan === undefined || proposal.error !== undefined || !mayApply}
  {busy}
  onconfirm={() => void apply()}
  oncancel={onclose}
>
  {#if proposal.error !== undefined}
    <Failed
      what={t('ui.rules.what-plan')}
      error={proposal.error}
      inDialog
      onretry={() => void proposal.refresh()}
    />
  {:else if text === undefined}
    <p class="quiet" role="status">{t('ui.rules.planning')}</p>
  {:else}
    <p>{text.summary}</p>
    {#if concerning.length > 0}
      <ul>
        {#each concerning as line (line.name)}
          <li>
            <p>{line.text}</p>
            <p class="small second">{line.concerns}</p>
          </li>
        {/each}
      </ul>
    {/if}
    {#if others.length > 0}
      <details>
        <summary class="second">{t('compatibility.others', { count: others.length })}</summary>
        <ul>
          {#each others as line (line.name)}<li class="second">{line.text}</li>{/each}
        </ul>
      </details>
    {/if}
    {#if plan?.effects && (plan.effects.changes.length + plan.effects.unknownSites.length > 0 || concerning.length === 0)}
      <PlanEffects effects={plan.effects} />
    {/if}
    <p class="second">
      {#if lockedBy !== ''}
        {t('ui.settings.locked', { source: lockedBy })}
      {:else}
        {t(mayApply ? 'compatibility.restarts' : 'ui.settings.read-only')}
      {/if}
    </p>
  {/if}
</Dialog>

<style>
  ul {
    padding: 0;
    border: 1px solid var(--line);
    border-radius: var(--radius-large);
    list-style: none;
  }
  li {
    padding: 10px var(--space-3);
    overflow-wrap: anywhere;
  }
  li + li {
    border-top: 1px solid var(--line);
  }
  details > ul {
    margin-top: var(--space-2);
  }
  summary {
    cursor: pointer;
  }
</style>
