<!-- Language and theme, as in the side bar. They take effect at once. -->
<script lang="ts">
  import { locales, type Locale } from '../../proto/text/translator.ts';
  import Card from '../components/Card.svelte';
  import Choice from '../components/Choice.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { preferences, themes, type Theme } from '../lib/preferences.svelte.ts';
  import SettingRow from './SettingRow.svelte';

  const { t } = language;
  const lockedBy = (source: string | undefined) => source && t('ui.settings.locked', { source });
</script>

<Card title={t('ui.section.appearance')}>
  <SettingRow label={t('ui.settings.language')} help={lockedBy(preferences.locked.language)}>
    {#snippet children(attributes)}
      <Choice
        {...attributes}
        value={language.locale}
        disabled={'language' in preferences.locked}
        options={locales.map((name) => ({ value: name, text: t(`ui.language.${name}`) }))}
        onchange={(locale: Locale) => preferences.setLanguage(locale)}
      />
    {/snippet}
  </SettingRow>
  <SettingRow label={t('ui.settings.theme')} help={lockedBy(preferences.locked.theme)}>
    {#snippet children(attributes)}
      <Choice
        {...attributes}
        value={preferences.theme}
        disabled={'theme' in preferences.locked}
        options={themes.map((name) => ({ value: name, text: t(`ui.theme.${name}`) }))}
        onchange={(theme: Theme) => preferences.setTheme(theme)}
      />
    {/snippet}
  </SettingRow>
</Card>
