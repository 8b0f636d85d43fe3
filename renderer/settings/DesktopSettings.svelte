<!-- What only a desktop has: start at login, what closing means, which notes are shown. -->
<script lang="ts">
  import type { DesktopClient } from '../../proto/ipc/contract.ts';
  import type { Settings, SettingsState, SystemSupport } from '../../proto/ipc/settings.ts';
  import { RemoteError } from '../../proto/ipc/verbs.ts';
  import Button from '../components/Button.svelte';
  import Choice from '../components/Choice.svelte';
  import Failed from '../components/Failed.svelte';
  import Notice from '../components/Notice.svelte';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { updates } from '../lib/update-state.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import Appearance from './Appearance.svelte';
  import UpdateNotice from './UpdateNotice.svelte';

  const { desktop }: { desktop: DesktopClient } = $props();
  const { t } = language;
  const kept = new Resource<SettingsState & SystemSupport>(async () => ({
    ...(await desktop.settings({})),
    ...(await desktop.systemSupport({})),
  }));
  void kept.refresh();

  const switches = ['startHidden', 'startDaemon', 'keepDaemonOnQuit'] as const;
  const categories = ['peers', 'registry', 'held', 'daemon'] as const;

  function change(changes: Partial<Omit<Settings, 'notifications'>>): void {
    void save(desktop.changeSettings({ changes }));
  }

  function notify(category: (typeof categories)[number], wanted: boolean): void {
    void save(desktop.changeSettings({ changes: { notifications: { [category]: wanted } } }));
  }

  async function save(order: Promise<SettingsState>): Promise<void> {
    await carryOut(order, t, () => t('ui.settings.saved'));
    await kept.refresh();
  }
</script>

<!-- The user may come back from the system's settings. -->
<svelte:window onfocus={() => void kept.refresh()} />

{#snippet fixed(source: string | undefined)}
  {#if source !== undefined}
    <span class="quiet">{t('ui.settings.locked', { source })}</span>
  {/if}
{/snippet}

{#if kept.error !== undefined}
  <Failed what={t('ui.section.desktop')} error={kept.error} onretry={() => void kept.refresh()} />
{/if}
{#if kept.value !== undefined}
  {@const { settings, locked, setAside, policyProblems, startsAtLogin, refusesNotifications } =
    kept.value}
  {#each policyProblems as problem (problem.code)}
    <Notice
      tone="warn"
      word={stateLabel('warning')}
      {...describeFailure(new RemoteError(problem), t)}
    />
  {/each}
  {#if setAside !== ''}
    <Notice
      tone="warn"
      word={stateLabel('warning')}
      text={t('ui.desktop.set-aside', { file: setAside })}
    />
  {/if}
  {#if updates.now !== undefined}
    <section class="section">
      <h2>{t('desktop.update.title')}</h2>
      <UpdateNotice {desktop} update={updates.now} />
    </section>
  {/if}
  <section class="section">
    <h2>{t('ui.desktop.appearance')}</h2>
    <Appearance />
  </section>
  <section class="section">
    <h2>{t('ui.desktop.running')}</h2>
    <!-- Only shown as on if the system confirms it. -->
    <label>
      <input
        type="checkbox"
        checked={settings.startAtLogin || startsAtLogin === true}
        indeterminate={settings.startAtLogin && startsAtLogin !== true}
        onchange={(event) => change({ startAtLogin: event.currentTarget.checked })}
        disabled={'startAtLogin' in locked || startsAtLogin === undefined}
      />
      <span>
        {t('ui.desktop.startAtLogin')}
        {@render fixed(locked.startAtLogin)}
        {#if startsAtLogin === undefined}
          <span class="quiet">{t('ui.desktop.login-installed-only')}</span>
        {/if}
      </span>
    </label>
    {#if settings.startAtLogin && startsAtLogin === false}
      <Notice
        tone="warn"
        word={stateLabel('warning')}
        text={t('desktop.login.inactive')}
        remedy={t('desktop.login.remedy')}
      />
    {/if}
    {#each switches as name (name)}
      <label>
        <input
          type="checkbox"
          checked={settings[name]}
          disabled={name in locked}
          onchange={(event) => change({ [name]: event.currentTarget.checked })}
        />
        <span>
          {t(`ui.desktop.${name}`)}
          {@render fixed(locked[name])}
        </span>
      </label>
    {/each}
    <div>
      <Choice
        shown
        label={t('ui.desktop.onClose')}
        value={settings.onClose}
        disabled={'onClose' in locked}
        options={(['hide', 'quit'] as const).map((value) => ({
          value,
          text: t(`ui.desktop.close.${value}`),
        }))}
        onchange={(onClose: Settings['onClose']) => change({ onClose })}
      />
      {@render fixed(locked.onClose)}
    </div>
  </section>
  <section class="section">
    <h2>{t('ui.desktop.notifications')}</h2>
    {@render fixed(locked.notifications)}
    {#if refusesNotifications}
      <Notice
        tone="warn"
        word={stateLabel('warning')}
        text={t('ui.desktop.notifications-failed')}
        remedy={t('ui.desktop.notifications-remedy')}
      />
    {/if}
    {#each categories as name (name)}
      <label>
        <input
          type="checkbox"
          checked={settings.notifications[name]}
          disabled={'notifications' in locked}
          onchange={(event) => notify(name, event.currentTarget.checked)}
        />
        <span>{t(`ui.desktop.notify.${name}`)}</span>
      </label>
    {/each}
  </section>
  <section class="section">
    <h2>{t('ui.desktop.file')}</h2>
    <div class="tools">
      <Button
        onclick={() =>
          void carryOut(desktop.exportSettings({}), t, ({ path }) =>
            t('ui.desktop.exported', { path }),
          )}>{t('ui.desktop.export')}</Button
      >
      <Button onclick={() => void save(desktop.importSettings({}))}>{t('ui.desktop.import')}</Button
      >
    </div>
  </section>
{/if}

<style>
  label {
    display: flex;
    align-items: flex-start;
    gap: var(--space-2);
  }
  label input {
    margin-top: 2px;
  }
</style>
