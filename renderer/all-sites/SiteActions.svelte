<!-- What can be done at the given sites together. Each entry opens a plan first. -->
<script lang="ts">
  import Pause from '@lucide/svelte/icons/pause';
  import Play from '@lucide/svelte/icons/play';
  import { pauseChoices } from '../../proto/control/pause-choices.ts';
  import { presentReport, type FleetSite } from '../../proto/status/fleet.ts';
  import Button from '../components/Button.svelte';
  import Menu from '../components/Menu.svelte';
  import type { MenuItem } from '../components/menu.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import { loadPart } from '../lib/load-part.ts';
  import type { Decision } from './batch.svelte.ts';
  import { pauseDecision, restartDecision, resumeDecision } from './decisions.ts';
  import { retireOffer, type Propose } from './offers.ts';

  const { sites, propose }: { sites: readonly FleetSite[]; propose: Propose } = $props();
  const { t } = language;
  let isChoosing = $state(false);
  const reports = $derived(sites.flatMap(({ managed }) => presentReport(managed) ?? []));
  const peers = $derived(reports.flatMap((report) => report.peers));
  const hasPause = $derived(
    reports.some(({ paused }) => paused) || peers.some(({ state }) => state === 'paused'),
  );
  const goneStates: ReadonlySet<string> = new Set(['silent', 'stopped', 'left', 'expelled']);
  const gone = $derived(
    new Set(peers.flatMap(({ site, state }) => (goneStates.has(state) ? site : []))),
  );

  function begin(decision: Decision): void {
    isChoosing = false;
    propose({ decision, sites });
  }
  const pauses: readonly MenuItem[] = $derived(
    pauseChoices.map((choice) => ({
      text: t('health.pause.choice', { direction: choice.direction, end: choice.end }),
      divided: choice.end === 'hour',
      does: 'pause',
      onselect: () => begin(pauseDecision(choice, t)),
    })),
  );
  const others: readonly MenuItem[] = $derived([
    {
      text: `${t('desktop.tray.restart')} …`,
      does: 'restart',
      onselect: () => begin(restartDecision(t)),
    },
    ...[...gone].map((site) => retireOffer(site, propose)),
  ]);
</script>

<Menu label={t('ui.pause.pause')} icon={Pause} items={pauses} />
{#if hasPause}
  <Button does="resume" icon={Play} onclick={() => begin(resumeDecision(t))}>
    {t('ui.pause.resume')} …
  </Button>
{/if}
<Button does="validateConfig" onclick={() => (isChoosing = true)}>
  {t('ui.many.setting.open')}
</Button>
<Menu compact label={t('desktop.tray.more-menu')} items={others} />

{#if isChoosing}
  {#await loadPart(import('./SettingDialog.svelte')) then { default: SettingDialog }}
    <SettingDialog count={sites.length} onchoose={begin} oncancel={() => (isChoosing = false)} />
  {:catch error}
    <p role="alert">{describeFailure(error, t).text}</p>
  {/await}
{/if}
