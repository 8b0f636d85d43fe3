// Language and theme as the reader wants them. The desktop shell keeps them with its settings, so
// that the tray speaks the same language; a browser keeps them itself.

import type { Settings, SettingsState } from '../../proto/ipc/settings.ts';
import type { Locale } from '../../proto/text/translate.ts';
import type { Host } from './host.ts';
import { language } from './language.svelte.ts';
import { noteFailure } from './order.ts';
import { recall, remember } from './remember.ts';

export type Theme = Settings['theme'];
export const themes = ['system', 'light', 'dark'] as const satisfies readonly Theme[];

class Preferences {
  theme = $state<Theme>('system');
  /** Keys of the shell's settings that an administrator fixes, with the file that does. */
  locked = $state.raw<SettingsState['locked']>({});
  #host: Host | undefined;

  /** Takes what was kept, and follows the shell's settings where there is a shell. Resolves when the language is loaded. */
  async start(host: Host): Promise<void> {
    this.#host = host;
    const theme = recall('theme');
    this.#showTheme(themes.find((known) => known === theme) ?? 'system');
    const kept = recall('language');
    const chosen = language.choose(kept === 'en' || kept === 'zh-CN' ? kept : 'system');
    host.shell?.watchSettings(
      {},
      (settings) => {
        this.#showTheme(settings.theme);
        remember('theme', settings.theme);
        void language.choose(settings.language);
        remember('language', settings.language);
      },
      // The shell is gone, and this page with it.
      () => undefined,
    );
    host.shell?.settings({}).then(
      ({ locked }) => (this.locked = locked),
      () => undefined,
    );
    await chosen;
  }

  setTheme(theme: Theme): void {
    if (this.#notifyShell({ theme })) return;
    this.#showTheme(theme);
    remember('theme', theme);
  }

  setLanguage(locale: Locale): void {
    if (this.#notifyShell({ language: locale })) return;
    void language.choose(locale);
    remember('language', locale);
  }

  /** Changes the shell's settings, which then update the page. Returns false without a shell. */
  #notifyShell(changes: Partial<Pick<Settings, 'language' | 'theme'>>): boolean {
    const shell = this.#host?.shell;
    shell?.changeSettings({ changes }).catch((error: unknown) => noteFailure(error, language.t));
    return shell !== undefined;
  }

  #showTheme(theme: Theme): void {
    this.theme = theme;
    if (theme === 'system') delete document.documentElement.dataset.theme;
    else document.documentElement.dataset.theme = theme;
  }
}

export const preferences = new Preferences();
