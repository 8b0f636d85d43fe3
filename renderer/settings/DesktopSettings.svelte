<!-- What only a desktop has: start at login, what closing means, which notes are shown. -->
<script lang="ts">
  import type { DesktopClient } from '../../proto/ipc/contract.ts';
  import type { Settings, SettingsState, SystemSupport } from '../../proto/ipc/settings.ts';
  import { RemoteError } from '../../proto/ipc/verbs.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Choice from '../components/Choice.svelte';
  import Failed from '../components/Failed.svelte';
  import Notice from '../components/Notice.svelte';
  import Switch from '../components/Switch.svelte';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { updates } from '../lib/update-state.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';
  import SettingRow from './SettingRow.svelte';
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
  const lockedBy = (source: string | undefined) => source && t('ui.settings.locked', { source });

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
    <Card title={t('desktop.update.title')} padded>
      <UpdateNotice {desktop} update={updates.now} />
    </Card>
  {/if}
  {#if settings.startAtLogin && startsAtLogin === false}
    <Notice
      tone="warn"
      word={stateLabel('warning')}
      text={t('desktop.login.inactive')}
      remedy={t('desktop.login.remedy')}
    />
  {/if}
  <Card title={t('ui.desktop.running')}>
    <SettingRow
      label={t('ui.desktop.startAtLogin')}
      help={lockedBy(locked.startAtLogin) ??
        (startsAtLogin === undefined ? t('ui.desktop.login-installed-only') : '')}
    >
      {#snippet children(attributes)}
        <!-- Only shown as on if the system confirms it. A switch has no third state, so this is a checkbox. -->
        <Switch
          {...attributes}
          role="checkbox"
          checked={settings.startAtLogin || startsAtLogin === true}
          indeterminate={settings.startAtLogin && startsAtLogin !== true}
          disabled={'startAtLogin' in locked || startsAtLogin === undefined}
          onchange={(startAtLogin: boolean) => change({ startAtLogin })}
        />
      {/snippet}
    </SettingRow>
    {#each switches as name (name)}
      <SettingRow label={t(`ui.desktop.${name}`)} help={lockedBy(locked[name])}>
        {#snippet children(attributes)}
          <Switch
            {...attributes}
            checked={settings[name]}
            disabled={name in locked}
            onchange={(isOn: boolean) => change({ [name]: isOn })}
          />
        {/snippet}
      </SettingRow>
    {/each}
    <SettingRow label={t('ui.desktop.onClose')} help={lockedBy(locked.onClose)}>
      {#snippet children(attributes)}
        <Choice
          {...attributes}
          value={settings.onClose}
          disabled={'onClose' in locked}
          options={(['hide', 'quit'] as const).map((value) => ({
            value,
            text: t(`ui.desktop.close.${value}`),
          }))}
          onchange={(onClose: Settings['onClose']) => change({ onClose })}
        />
      {/snippet}
    </SettingRow>
  </Card>
  {#if refusesNotifications}
    <Notice
      tone="warn"
      word={stateLabel('warning')}
      text={t('ui.desktop.notifications-failed')}
      remedy={t('ui.desktop.notifications-remedy')}
    />
  {/if}
  <Card title={t('ui.desktop.notifications')} hint={lockedBy(locked.notifications) ?? ''}>
    {#each categories as name (name)}
      <SettingRow label={t(`ui.desktop.notify.${name}`)}>
        {#snippet children(attributes)}
          <Switch
            {...attributes}
            checked={settings.notifications[name]}
            disabled={'notifications' in locked}
            onchange={(isOn: boolean) => notify(name, isOn)}
          />
        {/snippet}
      </SettingRow>
    {/each}
  </Card>
  <Card title={t('ui.desktop.file')} padded>
    <div class="tools">
      <Button
        onclick={() =>
          void carryOut(desktop.exportSettings({}), t, ({ path }) =>
            t('ui.desktop.exported', { path }),
          )}
      >
        {t('ui.desktop.export')}
      </Button>
      <Button onclick={() => void save(desktop.importSettings({}))}>
        {t('ui.desktop.import')}
      </Button>
    </div>
  </Card>
{/if}
