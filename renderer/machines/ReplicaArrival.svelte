<!-- The line for the machine that replaces one of three syncers, until it has joined. -->
<script lang="ts">
  import { onMount } from 'svelte';
  import type { Invited } from '../../proto/actions/replace-machine.ts';
  import LineToPaste from '../add-machine/LineToPaste.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Loading from '../components/Loading.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { repeatWhileVisible } from '../lib/visibility.ts';
  import type { OpenedProgram } from '../program/opened-program.ts';

  interface Props {
    site: string;
    node: string;
    made: Invited;
    answers: Invited['answers'];
    onclose: () => void;
  }
  const { site, node, made, answers, onclose }: Props = $props();
  const { invitation, inviter, withheld: keys } = $derived(made);
  const { t } = language;
  let program = $state.raw<OpenedProgram>();
  let installs = $state(getHost().shell !== undefined);
  const cluster = new Resource(() => inviter.daemon.cluster({}));
  onMount(() => repeatWhileVisible(3_000, () => cluster.refresh()));
  const running = $derived(cluster.value?.replicas.filter(({ status }) => status === 'alive'));
</script>

<Dialog ofSeveralSites title={t('ui.machines.replacing', { name: node })} oncancel={onclose}>
  {#if running?.length === 3}
    <p role="status">{t('ui.machines.three-again', { site })}</p>
  {:else}
    <LineToPaste
      {answers}
      {invitation}
      inviter={inviter.daemon}
      site={inviter.name}
      bind:installs
      bind:program
    />
    <Loading text={t('ui.add.tick.waiting')} brief />
  {/if}
  {#if keys !== undefined}<p class="note" data-tone="warn">{t('remote.withheld', { keys })}</p>{/if}
</Dialog>
