<!-- Removes a site from a closed pool, and asks what happens to its copies. -->
<script lang="ts">
  import { expel } from '../../proto/actions/expel.ts';
  import type { ExpelResponse } from '../../proto/gen/syncer/control/v1/control.ts';
  import ActionDialog from '../actions/ActionDialog.svelte';
  import { wholeFleet } from '../actions/sites.ts';
  import Choice from '../components/Choice.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { toasts } from '../lib/toasts.svelte.ts';

  interface Props {
    site: string;
    onclose: () => void;
  }
  const { site, onclose }: Props = $props();
  const { t } = language;
  let fate = $state<'stay' | 'go'>('go');

  /** Sites that it has invited stay in the pool, and the dialog stays open to say so. */
  function ondone({ told, present, invited }: ExpelResponse): boolean {
    toasts.done(t('ui.expel.done', { site, told, present }));
    return invited.length > 0;
  }
</script>

<ActionDialog action={expel(site, fate === 'go', wholeFleet)} {ondone} {onclose}>
  <div class="tools">
    <Choice
      label={t('ui.expel.copies')}
      value={fate}
      options={(['go', 'stay'] as const).map((value) => ({ value, text: t(`ui.expel.${value}`) }))}
      onchange={(value: typeof fate) => (fate = value)}
      shown
    />
  </div>
</ActionDialog>
