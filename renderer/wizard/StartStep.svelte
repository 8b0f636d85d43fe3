<!-- The start, as a list that is ticked off while the syncer reports what works. -->
<script lang="ts">
  import { formatDuration, renderText } from '../../proto/status/health.ts';
  import { connectedNames } from '../../proto/status/workstation.ts';
  import { exitErrorOf } from '../../proto/ipc/exit-error.ts';
  import type { MessageKey } from '../../proto/text/translate.ts';
  import { withVersion } from '../../proto/status/registry-name.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { describeFailure, isSessionOver, type Failure } from '../lib/failure.ts';
  import { registryLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { processState } from '../lib/process-state.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import InviteDialog from '../sites/InviteDialog.svelte';
  import Checked from './Checked.svelte';
  import {
    checklist,
    connectedSites,
    judgeChecklist,
    type ChecklistFacts,
  } from '../../proto/setup/checklist.ts';
  import CopyCommands from './CopyCommands.svelte';
  import { draft } from './draft.svelte.ts';
  import GrantCommand from './GrantCommand.svelte';
  import { leave } from './leave.ts';
  import SitePair from './SitePair.svelte';
  import { start } from './start.svelte.ts';
  import StartAtLogin from './StartAtLogin.svelte';
  import StepForm from './StepForm.svelte';
  import TickList from './TickList.svelte';

  const { t } = language;
  const host = getHost();
  const restartWithinMs = 30_000;
  let isInviting = $state(false);

  const isIdle = $derived(start.phase === 'idle');
  /** The state of the daemon that runs with these answers. */
  const reported = $derived.by(() => {
    const { state, connection } = daemonState;
    const isOutdated = start.outdated.includes(state?.identity?.startedMs ?? 0);
    const isStarted = start.phase === 'joining' || start.phase === 'done';
    return isStarted && !isOutdated && connection.state === 'connected' ? state : undefined;
  });
  const crash = $derived(!isIdle && start.hasProcessFailed ? processState.process : undefined);
  /** The first invitation restarts the daemon with TLS. What was ticked off stays so, unless it does not come back. */
  let beforeInvite = $state.raw<typeof reported>();
  const isUp = $derived(reported !== undefined && reported.summary?.overall !== 'starting');
  const current = $derived(isUp || crash !== undefined ? reported : (beforeInvite ?? reported));
  $effect(() => {
    if (beforeInvite === undefined) return undefined;
    const timer = setTimeout(() => (beforeInvite = undefined), restartWithinMs);
    return () => clearTimeout(timer);
  });

  function invite(): void {
    beforeInvite = current;
    isInviting = true;
  }

  const crashFailure = $derived(
    crash && {
      text: exitErrorOf(crash) ?? t(`desktop.reason.${crash.reason}` as MessageKey),
      remedy: t('ui.wizard.failed-remedy'),
    },
  );
  /** The exit code does not tell a port from other resources, but the error names its port. */
  const isOfPort = $derived(
    [draft.bind, draft.rpc].some((address) =>
      crashFailure?.text.includes(address.trim().replace(/^.*:/, ':')),
    ),
  );
  /** What belongs to no line of the list. */
  const failure = $derived.by((): Failure | undefined => {
    const { connection } = daemonState;
    if (connection.state === 'lost' && isSessionOver(connection.error))
      return describeFailure(connection.error, t);
    if (start.phase === 'starting' && start.error !== undefined)
      return describeFailure(start.error, t);
    return isOfPort ? undefined : crashFailure;
  });

  const page = { offset: 0, limit: 1, sortBy: '', descending: false };
  const sample = new Resource(() =>
    host.daemon.instances({ page, text: '', cluster: '', state: 'in-sync' }),
  );
  const hasCopies = $derived((current?.figures?.foreignInstances ?? 0) > 0);
  $effect(() => {
    dependOn(daemonState.pulse);
    if (hasCopies) void sample.refresh();
  });

  const facts = $derived.by((): ChecklistFacts => {
    const copy = sample.value?.rows[0];
    return {
      state: current,
      role: draft.isReplica ? 'replica' : draft.pool === 'new' ? 'founder' : 'joiner',
      isWorkstation: draft.isWorkstation,
      isBusy: start.phase === 'joining',
      portFailure: isOfPort ? crashFailure : undefined,
      joinFailure:
        start.phase === 'joining' && start.error !== undefined
          ? describeFailure(start.error, t)
          : undefined,
      registryName: withVersion(
        registryLabel(current?.registry?.kind ?? ''),
        current?.registry?.version,
      ),
      sample: copy?.key && { service: copy.key.name, site: copy.originCluster },
    };
  });
  const ticks = $derived(checklist(facts, t));
  const verdict = $derived(
    isIdle ? 'ready' : failure === undefined ? judgeChecklist(ticks, facts) : 'problem',
  );
  const peers = $derived(current === undefined ? [] : connectedSites(current));
  const peer = $derived(
    peers.find(({ cluster }) => cluster === draft.invitation?.detail.site) ?? peers[0],
  );
  const names = $derived(current === undefined ? [] : connectedNames(current));
  const olderSites = $derived(
    current?.summary?.conditions.find(({ code }) => code === 'peer-too-old')?.text,
  );
  const needsStart = $derived(isIdle || start.error !== undefined || crash !== undefined);
  const nextPage = $derived(
    draft.isReplica || (draft.syncers === 'three' && !draft.isWorkstation)
      ? 'replicas'
      : 'overview',
  );

  $effect(() => {
    for (const { id, tone } of ticks) {
      if (id !== 'copy' && id !== 'replica' && (tone === 'good' || tone === 'bad'))
        draft.checks[id] = tone === 'good' ? 'passed' : 'failed';
      // The first copy of a new pool waits for people, not for the start.
      if (tone !== 'good' || (id === 'copy' && facts.role === 'founder')) continue;
      start.tookMs[id] ??= Date.now() - start.beganMs;
    }
  });

  const title = $derived(
    t(`ui.wizard.verdict.${verdict}`, {
      site:
        (draft.isReplica ? draft.invitation?.detail.site : current?.identity?.cluster) ??
        draft.site,
      peer: peer?.cluster ?? names[0] ?? '',
      more: names.length - 1,
    }),
  );
  const sentence = $derived.by(() => {
    if (verdict === 'ready' || verdict === 'starting' || verdict === 'problem')
      return t(`ui.wizard.about.${verdict}`);
    const took = formatDuration(Math.max(0, ...Object.values(start.tookMs)), t);
    return t(host.desktop === undefined ? 'ui.wizard.about.done' : 'ui.wizard.about.done-tray', {
      took,
    });
  });
</script>

<StepForm step="start" {title} {sentence}>
  <p class="spoken" role="status">{title}</p>
  {#if failure !== undefined}<div role="alert"><Checked tone="bad" {...failure} /></div>{/if}
  <Card>
    {#if current !== undefined && peer !== undefined}<SitePair state={current} {peer} />{/if}
    <TickList {ticks} oninvite={verdict === 'alone' ? invite : undefined} />
  </Card>
  {#if draft.isWorkstation && current !== undefined && start.phase === 'done'}
    {#if olderSites !== undefined}<Checked
        tone="warn"
        text={renderText(olderSites, t, current.nowMs)}
      />{/if}
    <GrantCommand name={current.identity?.cluster ?? draft.site} />
  {/if}
  {#if crash !== undefined && crash.lastLines.length > 0}
    <details>
      <summary class="small quiet">{t('ui.process.last-lines')}</summary>
      <pre class="mono">{crash.lastLines.join('\n')}</pre>
    </details>
  {/if}
  {#if host.desktop !== undefined && processState.process?.service === undefined}
    <StartAtLogin desktop={host.desktop} />
  {/if}
  {#snippet footer()}
    <CopyCommands />
    <span class="end">
      {#if needsStart}
        <Button kind="main" onclick={() => start.begin(host)}>
          {t(isIdle ? 'ui.wizard.start' : 'ui.do.retry')}
        </Button>
      {:else}
        <Button kind="main" disabled={start.isBusy} onclick={() => void leave(host, nextPage)}>
          {t(
            nextPage === 'overview'
              ? `ui.wizard.open.${draft.isWorkstation ? 'all-sites' : 'overview'}`
              : draft.addsSyncers
                ? 'ui.wizard.open.add'
                : 'ui.wizard.open.replicas',
          )}
        </Button>
      {/if}
    </span>
  {/snippet}
</StepForm>
{#if isInviting}<InviteDialog address="" onclose={() => (isInviting = false)} />{/if}

<style>
  pre {
    margin: var(--space-2) 0 0;
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
</style>
