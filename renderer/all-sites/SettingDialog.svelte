<!-- Asks for a key and its value, for many sites. The fields are described by this machine, never by one of them. -->
<script lang="ts">
  import { changeSettings } from '../../proto/actions/settings.ts';
  import Choice from '../components/Choice.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Failed from '../components/Failed.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { buildSentence, plainText } from '../rules/sentence.ts';
  import type { TypedRule } from '../rules/slots.ts';
  import { fromText, kindOf, toText } from '../settings/keys.ts';
  import { helpOf, labelOf, places } from '../settings/layout.ts';
  import { describeUnreadable } from '../settings/problem.ts';
  import ValueControl from '../settings/ValueControl.svelte';
  import { valueWords } from '../settings/value-words.ts';
  import type { ChoiceProps } from './offers.ts';

  const { count, onchoose, oncancel }: ChoiceProps = $props();
  const { t } = language;
  const { daemon } = getHost();
  const id = $props.id();
  /** No two sites can have the same value of these, or their change has a page with its own plan. */
  const ofOneSite = /^(?:clusterName|node|mode|registry\.(?:kind|addresses))$|\.advertise$/;
  const config = new Resource(() => daemon.config({}));
  void config.refresh();

  const entries = $derived(new Map(config.value?.entries.map((one) => [one.key, one])));
  const options = $derived(
    places
      .filter(({ key }) => entries.has(key) && !ofOneSite.test(key))
      .filter(({ key }) => entries.get(key)?.field?.localOnly !== true)
      .map(({ key, section }) => ({
        value: key,
        text: `${t(`ui.section.${section}`)} › ${labelOf(key, t)} (${key})`,
      })),
  );
  let key = $state('log.level');
  const entry = $derived(entries.get(key));
  let text = $derived(entry === undefined ? '' : toText(kindOf(entry), entry.field?.defaultJson));
  const meaning = $derived(entry && fromText(kindOf(entry), text, key));
  const value = $derived(meaning !== undefined && 'valueJson' in meaning ? meaning : undefined);

  function next(): void {
    const described = entry;
    if (described === undefined) return;
    const format = (of: string, json: string | undefined): string => {
      if (json === undefined) return t('ui.settings.to-default');
      if (!of.endsWith('[]')) return valueWords(described, json, t);
      const direction = of === 'rules.export[]' ? 'export' : 'import';
      return plainText(buildSentence(JSON.parse(json) as TypedRule, direction, t));
    };
    const changes = [
      value?.valueJson === undefined ? { key } : { key, valueJson: value.valueJson },
    ];
    onchoose(
      changeSettings({
        changes,
        format,
        label: labelOf(key, t),
        withChecks: true,
        skipsSame: true,
      }),
    );
  }
</script>

<Dialog
  ofSeveralSites
  title={t('ui.many.setting.choose', { count })}
  verb={t('ui.many.setting.next')}
  blocked={value === undefined}
  onconfirm={next}
  {oncancel}
>
  {#if config.error !== undefined}
    <Failed
      inDialog
      what={t('ui.page.settings')}
      error={config.error}
      onretry={() => void config.refresh()}
    />
  {:else if entry !== undefined}
    <div class="section">
      <label class="medium" for="{id}-key">{t('ui.many.setting.key')}</label>
      <Choice id="{id}-key" value={key} {options} onchange={(chosen: string) => (key = chosen)} />
      <p id="{id}-help" class="small quiet">{helpOf(key, t)}</p>
    </div>
    <div class="section">
      <label class="medium" for={id}>{t('ui.many.setting.value')}</label>
      <ValueControl
        {id}
        {entry}
        {text}
        changed
        disabled={false}
        aria-describedby="{id}-help"
        aria-invalid={value === undefined}
        onwrite={(written: string) => (text = written)}
      />
      {#if value === undefined}
        <p class="small toned" data-tone="bad" role="alert">
          {describeUnreadable(kindOf(entry), t)}
        </p>
      {/if}
    </div>
  {/if}
</Dialog>
