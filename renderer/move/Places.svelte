<!-- What the old registry holds besides the services that move. The verdict is unknown until each is accepted. -->
<script lang="ts">
  import type { MoveReport } from '../../proto/gen/syncer/control/v1/move.ts';
  import { placeObstacles, sideName } from '../../proto/text/move-text.ts';
  import { language } from '../lib/language.svelte.ts';
  import { acceptedPlaces, setAccepted } from './accepted.ts';

  const { report }: { report: MoveReport } = $props();
  const { t } = language;
  const accepted = $derived(acceptedPlaces());
  const open = $derived(
    report.obstacles
      .filter(({ code }) => code in placeObstacles)
      .flatMap(({ code, names }) => names.map((name) => `${code}:${name}`)),
  );
  const places = $derived([...new Set([...accepted, ...open])].sort());

  function labelOf(place: string): string {
    const [code = '', ...name] = place.split(':');
    return t('ui.move.place', { kind: code.replace('other-', ''), name: name.join(':') });
  }
</script>

{#if places.length > 0}
  <fieldset>
    <legend class="medium">{t('ui.move.accept', { old: sideName(report, 'from', t) })}</legend>
    {#each places as place (place)}
      <label>
        <input
          type="checkbox"
          checked={accepted.includes(place)}
          onchange={({ currentTarget }) => setAccepted(place, currentTarget.checked)}
        />
        {labelOf(place)}
      </label>
    {/each}
  </fieldset>
{/if}

<style>
  fieldset {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2) var(--space-4);
    margin: 0;
    padding: var(--space-2) var(--space-4) 0;
    border: 0;
  }
  label {
    display: flex;
    align-items: center;
    gap: var(--space-2);
    overflow-wrap: anywhere;
  }
</style>
