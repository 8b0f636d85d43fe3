<!-- Starts or stops sharing one service with one site. The daemon writes the rule, and its plan is shown first. -->
<script lang="ts">
  import { confirmationOf } from '../../proto/rules/plan-text.ts';
  import Dialog from '../components/Dialog.svelte';
  import Failed from '../components/Failed.svelte';
  import Notice from '../components/Notice.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { describeProblem } from '../settings/problem.ts';
  import { applyRules, lockedText } from './apply.ts';
  import PlanEffects from './PlanEffects.svelte';
  import { formatRoute } from '../lib/router.svelte.ts';

  interface Props {
    /** By its names here. An absent part means all, for example all versions. */
    service: { name: string; app?: string; environment?: string; version?: string };
    site: string;
    share: boolean;
    /** `export`: this site's instances at `site`. `import`: the instances of `site` here. */
    direction?: 'export' | 'import';
    onclose: () => void;
  }
  const { service, site, share, direction = 'export', onclose }: Props = $props();
  const { daemon } = getHost();
  const { t } = language;
  let busy = $state(false);

  const proposal = new Resource(async () => {
    const { name, app, environment, version } = service;
    const sharing = { direction, site, share, name, app, environment, version };
    const present = await daemon.rules({});
    const waiting = await daemon.previewRules({ rules: present.rules });
    const preview = await daemon.previewRules({ rules: present.rules, sharing });
    return { present, preview, isWaiting: (waiting.effects?.changes.length ?? 0) > 0 };
  });
  $effect(() => void proposal.refresh());

  const effects = $derived(proposal.value?.preview.effects);
  /** Why the change cannot be made here; empty if it can. */
  const obstacle = $derived.by(() => {
    if (proposal.value === undefined) return '';
    const { present, preview, isWaiting } = proposal.value;
    const [problem] = preview.problems;
    if (present.lockedBy !== '') return lockedText(present.lockedBy);
    if (problem !== undefined) return describeProblem(problem, t).text;
    if (isWaiting) return t('ui.rules.sharing.waiting');
    return effects?.changes.length === 0 ? t('ui.rules.sharing.impossible') : '';
  });
  const confirmation = $derived.by(() => {
    if (effects === undefined || obstacle !== '') return undefined;
    const here = daemonState.state?.identity?.cluster ?? '';
    return confirmationOf(
      effects,
      { site: here, changesImport: direction === 'import' && !share },
      t,
    );
  });
  const words = $derived({ direction, share, site, service: service.name });

  async function apply(): Promise<void> {
    const { present, preview } = proposal.value ?? {};
    if (present === undefined || preview?.rules === undefined) return;
    busy = true;
    const isDone = await applyRules(daemon, present.version, preview.rules, preview.effects);
    if (isDone) onclose();
    else await proposal.refresh();
    busy = false;
  }
</script>

<Dialog
  title={t('ui.rules.sharing.title', words)}
  verb={t('ui.rules.sharing.verb', words)}
  danger={confirmation !== undefined}
  typed={confirmation?.word ?? ''}
  typedLabel={confirmation?.label ?? ''}
  blocked={effects === undefined || obstacle !== '' || proposal.error !== undefined}
  {busy}
  onconfirm={() => void apply()}
  oncancel={onclose}
>
  {#if proposal.error !== undefined}
    <Failed
      what={t('ui.rules.what-plan')}
      error={proposal.error}
      inDialog
      onretry={() => void proposal.refresh()}
    />
  {:else if obstacle !== ''}
    <Notice tone="warn" word={t('ui.state.warning')} text={obstacle}>
      <a href={formatRoute({ page: 'rules', query: {} })}>{t('ui.rules.sharing.open')}</a>
    </Notice>
  {:else if effects === undefined}
    <p class="quiet" role="status">{t('ui.rules.planning')}</p>
  {:else}
    <p class="second">{t('ui.rules.sharing.writes')}</p>
    <PlanEffects {effects} />
  {/if}
</Dialog>
