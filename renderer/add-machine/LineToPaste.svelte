<!-- The line for a new machine: one that also installs the program, once the inviting site serves that, or the short one. -->
<script lang="ts" module>
  /** Several lines take turns, so that their site gets the file once. */
  let lastOffer: Promise<unknown> = Promise.resolve();
</script>

<script lang="ts">
  import Copy from '@lucide/svelte/icons/copy';
  import type { InviteResponse } from '../../proto/gen/syncer/control/v1/control.ts';
  import type { Daemon } from '../../proto/actions/action.ts';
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
    inviter: Daemon;
    /** The name of the inviting site. */
    site: string;
    installs: boolean;
    /** Shared by several lines, of which only the first shows the choices. */
    program: OpenedProgram | undefined;
    isFirst?: boolean;
  }
  let {
    answers,
    invitation,
    inviter,
    site,
    installs = $bindable(),
    program = $bindable(),
    isFirst = true,
  }: Props = $props();
  const { t } = language;
  const { shell } = getHost();
  let sending = $state.raw<{ percent?: number; download?: Download; error?: unknown }>({});

  const line = $derived.by(() => {
    const all = { ...answers, code: invitation.code };
    return installs ? sending.download && installLine(sending.download, all) : setupLine(all);
  });

  /** Changes only with the invitation itself. */
  const offered = $derived(invitation);
  $effect(() => {
    sending = {};
    if (program === undefined || !installs) return undefined;
    const [chosen, meant, leaving] = [program, offered, new AbortController()];
    const show = (next: typeof sending): void => {
      if (!leaving.signal.aborted) sending = next;
    };
    lastOffer = lastOffer
      .then(() =>
        offerInstaller({ daemon: inviter, interrupt: leaving.signal }, meant, chosen, (percent) =>
          show({ percent }),
        ),
      )
      .then(
        (download) => show({ download }),
        (error: unknown) => show({ error }),
      );
    return () => leaving.abort();
  });
</script>

{#if shell !== undefined && isFirst}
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
<p class="second" hidden={!isFirst}>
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
{#if shell !== undefined && isFirst}<div hidden={!installs}>
    <ProgramChoice {shell} bind:program />
  </div>{/if}
