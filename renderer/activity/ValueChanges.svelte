<!-- The difference of a change: rules as sentences, and settings by their labels. -->
<script lang="ts">
  import type { ValueChange } from '../../proto/gen/syncer/control/v1/changes.ts';
  import { isRecord, textOf } from '../../proto/rules/pairing.ts';
  import { language } from '../lib/language.svelte.ts';
  import { plainText, buildSentence } from '../rules/sentence.ts';
  import { labelOf } from '../settings/layout.ts';

  const { values }: { values: readonly ValueChange[] } = $props();
  const { t } = language;

  function rowOf({ key, secret, beforeJson, afterJson, beforeIndex, afterIndex }: ValueChange) {
    const index = afterIndex ?? beforeIndex;
    const direction = key === 'rules.export' ? 'export' : 'import';
    const words = (json = 'null'): string => {
      const value: unknown = JSON.parse(json);
      if (index !== undefined)
        return isRecord(value) ? plainText(buildSentence(value, direction, t)) : '';
      const text = [value].flat().map(textOf).join(t('ui.app.list-separator'));
      if (text === '') return t('ui.settings.not-set');
      return secret ? t('ui.settings.hidden') : text;
    };
    const [before, after] = [words(beforeJson), words(afterJson)];
    if (index === undefined) return { title: labelOf(key, t), key, before, after };
    const isMoved = beforeJson === afterJson;
    const how = before === '' ? 'added' : after === '' ? 'removed' : isMoved ? 'moved' : 'changed';
    const title = t('ui.change.rule', {
      direction,
      how,
      position: index + 1,
      from: (beforeIndex ?? 0) + 1,
    });
    return { title, key: '', before: isMoved ? '' : before, after };
  }
</script>

<dl>
  {#each values.map(rowOf) as { title, key, before, after }, index (index)}
    <div>
      <dt>
        <span class="medium">{title}</span>
        {#if key !== ''}<code class="quiet">{key}</code>{/if}
      </dt>
      {#if before !== ''}
        <dd class="quiet">
          <span aria-hidden="true">−</span>
          <span><span class="spoken">{t('ui.settings.before')}</span>{before}</span>
        </dd>
      {/if}
      {#if after !== ''}
        <dd>
          <span aria-hidden="true">+</span>
          <span><span class="spoken">{t('ui.settings.after')}</span>{after}</span>
        </dd>
      {/if}
    </div>
  {/each}
</dl>

<style>
  dl {
    border: 1px solid var(--line);
    border-radius: var(--radius-large);
    background: var(--surface);
    overflow-wrap: anywhere;
  }
  div {
    padding: var(--space-2) var(--space-3);
  }
  div + div {
    border-top: 1px solid var(--line);
  }
  dd {
    position: relative;
    display: grid;
    grid-template-columns: 16px minmax(0, 1fr);
  }
</style>
