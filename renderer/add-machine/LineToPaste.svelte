<!-- The line for a new machine: one that also installs the program, once the inviting site serves that, or the short one. -->
<script lang="ts">
  import Copy from '@lucide/svelte/icons/copy';
  import { untrack } from 'svelte';
  import type { InviteResponse } from '../../proto/gen/syncer/control/v1/control.ts';
  import type { DaemonClient } from '../../proto/ipc/contract.ts';
  import {
    installLine,
    offerInstaller,
    setupLine,
    type Download,
    type SetupAnswers,
  } from '../../proto/setup/setup-line.ts';
  import Button from '../components/Button.svelte';
  import Loading from '../components/Loading.svelte';
  import Segmented from '../components/Segmented.svelte';
  import { getHost } from '../lib/context.ts';
  import { copyText } from '../lib/copy-text.ts';
  import { describeFailure } from '../lib/failure.ts';
  import { language } from '../lib/language.svelte.ts';
  import type { OpenedProgram } from '../program/opened-program.ts';
  import ProgramChoice from '../program/ProgramChoice.svelte';
  import SetupLine from './SetupLine.svelte';

  interface Props {
    answers: Omit<SetupAnswers, 'code'>;
    invitation: InviteResponse;
    inviter: DaemonClient;
    /** The name of the inviting site. */
    site: string;
    installs: boolean;
  }
  let { answers, invitation, inviter, site, installs = $bindable() }: Props = $props();
  const { t } = language;
  const { shell } = getHost();
  let program = $state.raw<OpenedProgram>();
  let sending = $state.raw<{ percent?: number; download?: Download; error?: unknown }>({});

  const line = $derived.by(() => {
    const all = { ...answers, code: invitation.code };
    return installs ? sending.download && installLine(sending.download, all) : setupLine(all);
  });

  $effect(() => {
    sending = {};
    if (program === undefined || !installs) return undefined;
    const [chosen, leaving] = [program, new AbortController()];
    const show = (next: typeof sending): void => {
      if (!leaving.signal.aborted) sending = next;
    };
    untrack(() =>
      offerInstaller(
        { daemon: inviter, interrupt: leaving.signal },
        invitation,
        chosen,
        (percent) => show({ percent }),
      ),
    ).then(
      (download) => show({ download }),
      (error: unknown) => show({ error }),
    );
    return () => leaving.abort();
  });
</script>

{#if shell !== undefined}
  <div class="tools">
    <Segmented
      label={t('ui.add.line')}
      value={installs ? 'install' : 'short'}
      options={(['install', 'short'] as const).map((value) => ({
        value,
        text: t(`ui.add.line-${value}`),
      }))}
      onchange={(value: string) => (installs = value === 'install')}
    />
  </div>
{/if}
<p class="second">
  {t('ui.add.paste', {
    how: shell === undefined ? 'browser' : installs ? 'install' : 'short',
    site,
  })}
</p>
{#if line !== undefined}
  <div class="note row">
    <SetupLine {line} />
    <Button kind="main" icon={Copy} onclick={() => void copyText(line, t)}>
      {t('ui.do.copy')}
    </Button>
  </div>
{:else if sending.error !== undefined}
  {@const { text, remedy } = describeFailure(sending.error, t)}
  <p class="note" data-tone="bad" role="alert">{text} {remedy}</p>
{:else if program !== undefined}
  <Loading text={t('ui.add.sending', { site, percent: sending.percent ?? 0 })} brief />
{/if}
{#if shell !== undefined}<div hidden={!installs}><ProgramChoice {shell} bind:program /></div>{/if}
