<!-- This site with its state, who is signed in, language and theme. -->
<script lang="ts">
  import Contrast from '@lucide/svelte/icons/contrast';
  import LogOut from '@lucide/svelte/icons/log-out';
  import Moon from '@lucide/svelte/icons/moon';
  import Sun from '@lucide/svelte/icons/sun';
  import type { Role } from '../../proto/control/roles.ts';
  import Sign from '../components/Sign.svelte';
  import { access } from '../lib/access.svelte.ts';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { noteFailure } from '../lib/order.ts';
  import { preferences, themes } from '../lib/preferences.svelte.ts';
  import { briefVerdict } from './overall-state.ts';
  import { isManaging } from '../manage/names.ts';

  const { t } = language;
  const { signOut } = getHost();
  const identity = $derived(daemonState.state?.identity);
  const { tone, word } = $derived(briefVerdict(t));
  const otherLocale = $derived(language.locale === 'en' ? 'zh-CN' : 'en');
  const nextTheme = $derived(
    themes[(themes.indexOf(preferences.theme) + 1) % themes.length] ?? 'system',
  );
  const ThemeIcon = $derived({ system: Contrast, light: Sun, dark: Moon }[preferences.theme]);

  /** Returns a note if an administrator has fixed the setting. */
  function lockOf(key: 'language' | 'theme'): string | undefined {
    const source = preferences.locked[key];
    return source === undefined ? undefined : t('ui.settings.locked', { source });
  }
</script>

<div class="footer">
  {#if !isManaging()}
    <div class="row">
      <b class="label truncate">{identity?.cluster ?? ''}</b>
      <span class="state row tight end small medium toned" data-tone={tone} title={word}>
        <Sign {tone} /><span class="label">{word}</span>
      </span>
    </div>
  {/if}
  {#if signOut !== undefined && access.person !== undefined}
    {@const role = t(`ui.role.${access.person.role as Role}`)}
    {@const person = [access.person.name, role].filter(Boolean).join(' · ')}
    <div class="person row small quiet">
      <span class="label truncate" title={person}>{person}</span>
      <button
        type="button"
        aria-label={t('ui.sign-in.out')}
        title={t('ui.sign-in.out')}
        onclick={() => void signOut().catch((error: unknown) => noteFailure(error, t))}
      >
        <LogOut size={14} />
      </button>
    </div>
  {/if}
  <div class="row small quiet">
    <span class="label truncate" title={identity?.node}>{identity?.node ?? ''}</span>
    <button
      type="button"
      lang={otherLocale}
      disabled={lockOf('language') !== undefined}
      title={lockOf('language')}
      onclick={() => preferences.setLanguage(otherLocale)}
    >
      {t(`ui.language.${otherLocale}`)}
    </button>
    <button
      type="button"
      disabled={lockOf('theme') !== undefined}
      aria-label={t(`ui.theme.${preferences.theme}`)}
      title={lockOf('theme') ?? t('ui.theme.next', { theme: t(`ui.theme.${nextTheme}`) })}
      onclick={() => preferences.setTheme(nextTheme)}
    >
      <ThemeIcon size={14} />
    </button>
  </div>
</div>

<style>
  .footer {
    padding: var(--space-3) var(--space-1) 0 var(--space-2);
    border-top: 1px solid var(--line);
  }
  .row.quiet {
    gap: 0;
  }
  .row.quiet > span {
    flex: 1;
  }
  .state {
    flex: none;
    padding-inline-end: var(--space-1);
  }
  button {
    display: grid;
    place-items: center;
    min-width: 24px;
    height: 24px;
    padding: 0 var(--space-1);
    border: 0;
    border-radius: var(--radius-small);
    background: none;
    white-space: nowrap;
  }
  button:hover:enabled {
    background: var(--line);
    color: var(--text);
    cursor: pointer;
  }
  @media (width < 1100px) {
    .footer {
      margin-inline: calc(-1 * var(--space-2));
      padding-inline: 0;
    }
    .footer > .row {
      flex-direction: column;
    }
    .state {
      margin: 0 0 var(--space-1);
      padding: 0;
    }
    button {
      padding: 0;
    }
  }
</style>
