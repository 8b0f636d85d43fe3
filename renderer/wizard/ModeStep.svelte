<!-- One machine, or three that stand in for each other. -->
<script lang="ts">
  import { language } from '../lib/language.svelte.ts';
  import { draft } from './draft.svelte.ts';
  import Field from './Field.svelte';
  import Option from './Option.svelte';

  const { t } = language;
</script>

<div class="options" role="radiogroup" aria-label={t('ui.wizard.step.mode')}>
  {#each ['single', 'cluster'] as const as mode (mode)}
    <Option
      group="mode"
      title={t(`ui.wizard.mode.${mode}`)}
      about={t(`ui.wizard.mode.${mode}-about`)}
      checked={draft.mode === mode}
      disabled={draft.lockOf('mode') !== undefined}
      onchoose={() => (draft.mode = mode)}
    />
  {/each}
</div>
{#if draft.mode === 'cluster'}
  <Field
    key="node"
    label={t('ui.wizard.mode.node')}
    hint={t('ui.wizard.mode.node-hint')}
    value={draft.node}
    onchange={(value: string) => (draft.node = value)}
  />
  <Field
    key="cluster.port"
    label={t('ui.wizard.mode.port')}
    hint={t('ui.wizard.mode.port-hint')}
    value={draft.clusterPort}
    onchange={(value: string) => (draft.clusterPort = value)}
  />
  <Field
    key="cluster.etcd"
    label={t('ui.wizard.mode.etcd')}
    hint={t('ui.wizard.mode.etcd-hint')}
    value={draft.etcd}
    onchange={(value: string) => (draft.etcd = value)}
  />
  {#if draft.etcd.trim() === ''}
    <Field
      key="cluster.etcdBinary"
      label={t('ui.wizard.mode.etcd-program')}
      hint={t('ui.wizard.mode.etcd-program-hint')}
      value={draft.etcdBinary}
      onchange={(value: string) => (draft.etcdBinary = value)}
    />
  {/if}
{/if}

<style>
  .options {
    display: grid;
    gap: var(--space-3);
  }
</style>
