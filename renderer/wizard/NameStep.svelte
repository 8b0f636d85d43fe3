<!-- The name of a workstation, which sites grant their roles to. -->
<script lang="ts">
  import Button from '../components/Button.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { router } from '../lib/router.svelte.ts';
  import ContinueButton from './ContinueButton.svelte';
  import { draft } from './draft.svelte.ts';
  import Field from './Field.svelte';
  import StepForm from './StepForm.svelte';

  const { t } = language;
  const next = (): void => router.go('wizard', { step: 'pool' });
  // Its sites usually have a pool already.
  if (!draft.isWorkstation) draft.pool = 'code';
  draft.isWorkstation = true;
</script>

<StepForm
  step="name"
  title={t('ui.wizard.workstation.question')}
  sentence={t('ui.wizard.workstation.about')}
  onsubmit={next}
>
  <Field
    key="clusterName"
    label={t('ui.wizard.workstation.name')}
    hint={t('ui.wizard.workstation.name-hint')}
    bind:value={draft.clusterName}
  />
  {#snippet footer()}
    <Button onclick={() => router.go('wizard', { step: 'welcome' })}>{t('ui.wizard.back')}</Button>
    <ContinueButton step="name" onclick={next} />
  {/snippet}
</StepForm>
