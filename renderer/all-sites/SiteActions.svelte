<!-- What can be done at the given sites together. Each entry opens a plan first. -->
<script lang="ts">
  import Pause from '@lucide/svelte/icons/pause';
  import Play from '@lucide/svelte/icons/play';
  import type { AnyAction } from '../../proto/actions/action.ts';
  import { pause, resume } from '../../proto/actions/pause.ts';
  import { restart } from '../../proto/actions/restart.ts';
  import { pauseChoices } from '../../proto/control/pause-choices.ts';
  import { presentReport } from '../../proto/status/fleet.ts';
  import type { FleetSite } from '../../proto/status/fleet-site.ts';
  import Button from '../components/Button.svelte';
  import Menu from '../components/Menu.svelte';
  import type { MenuItem } from '../components/menu.ts';
  import { getHost } from '../lib/context.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { loadPart } from '../lib/load-part.ts';
  import type { Propose } from './offers.ts';

  const { sites, propose }: { sites: readonly FleetSite[]; propose: Propose } = $props();
  const { t } = language;
  const { shell } = getHost();
  let choosing = $state<'setting' | 'add' | 'remove' | 'upgrade' | 'go-back'>();
  const oncancel = (): void => (choosing = undefined);
  const reports = $derived(sites.flatMap(({ managed }) => presentReport(managed) ?? []));
  const peers = $derived(reports.flatMap((report) => report.peers));
  const hasPause = $derived(
    reports.some(({ paused }) => paused) || peers.some(({ state }) => state === 'paused'),
  );

  function begin(action: AnyAction): void {
    oncancel();
    propose({ action, sites });
  }
  const pauses: readonly MenuItem[] = $derived(
    pauseChoices.map((choice) => ({
      text: t('health.pause.choice', { direction: choice.direction, end: choice.end }),
      divided: choice.end === 'hour',
      does: 'pause',
      onselect: () =>
        begin(pause({ name: '', direction: choice.direction, untilMs: choice.untilMs() })),
    })),
  );
  const ruleItems: readonly MenuItem[] = $derived(
    (['add', 'remove'] as const).map((kind) => ({
      text: t('ui.many.rule.open', { kind }),
      does: 'applyRules',
      onselect: () => (choosing = kind),
    })),
  );
  const others: readonly MenuItem[] = $derived([
    {
      text: `${t('desktop.tray.restart')} …`,
      does: 'restart',
      onselect: () => begin(restart()),
    },
  ]);
</script>

<Menu label={t('ui.pause.pause')} icon={Pause} items={pauses} />
{#if hasPause}
  <Button does="resume" icon={Play} onclick={() => begin(resume())}>
    {t('ui.pause.resume')} …
  </Button>
{/if}
<Button does="validateConfig" onclick={() => (choosing = 'setting')}>
  {t('ui.many.setting.open')}
</Button>
<Menu label={t('ui.page.rules')} items={ruleItems} />
{#if shell !== undefined}
  <Button does="startUpgrade" onclick={() => (choosing = 'upgrade')}>
    {t('action.upgrade.verb')} …
  </Button>
  <Button does="startUpgrade" onclick={() => (choosing = 'go-back')}>
    {t('action.go-back.verb')} …
  </Button>
{/if}
<Menu compact label={t('desktop.tray.more-menu')} items={others} />

{#snippet failed(error: unknown)}<p role="alert">{describeFailure(error, t).text}</p>{/snippet}

<!-- They load later, so that All sites opens without the YAML parser. -->
{#if choosing === 'setting'}
  {#await loadPart(import('./SettingDialog.svelte')) then { default: SettingDialog }}
    <SettingDialog count={sites.length} onchoose={begin} {oncancel} />
  {:catch error}{@render failed(error)}{/await}
{:else if choosing === 'upgrade' && shell !== undefined}
  {#await loadPart(import('./UpgradeDialog.svelte')) then { default: UpgradeDialog }}
    <UpgradeDialog {shell} count={sites.length} onchoose={begin} {oncancel} />
  {:catch error}{@render failed(error)}{/await}
{:else if choosing === 'go-back' && shell !== undefined}
  {#await loadPart(import('./GoBackDialog.svelte')) then { default: GoBackDialog }}
    <GoBackDialog {shell} count={sites.length} onchoose={begin} {oncancel} />
  {:catch error}{@render failed(error)}{/await}
{:else if choosing === 'add' || choosing === 'remove'}
  {#await loadPart(import('./RuleDialog.svelte')) then { default: RuleDialog }}
    <RuleDialog kind={choosing} {sites} onchoose={begin} {oncancel} />
  {:catch error}{@render failed(error)}{/await}
{/if}
