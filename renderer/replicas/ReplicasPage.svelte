<!-- The syncers of this site, and the guided way from one to three: invitations, checks, and the switch last. -->
<script lang="ts">
  import { failureText } from '../../proto/status/replica-checks.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Notice from '../components/Notice.svelte';
  import Page from '../components/Page.svelte';
  import Sign from '../components/Sign.svelte';
  import { getHost } from '../lib/context.ts';
  import { stateLabel } from '../lib/labels.ts';
  import { language } from '../lib/language.svelte.ts';
  import { carryOut } from '../lib/order.ts';
  import { unsaved } from '../lib/unsaved.svelte.ts';
  import { changeWatch } from '../settings/change-watch.svelte.ts';
  import BackToOne from './BackToOne.svelte';
  import ChecksCard from './ChecksCard.svelte';
  import InviteCard from './InviteCard.svelte';
  import { followSyncers } from './site-syncers.svelte.ts';
  import SitePicture from './SitePicture.svelte';
  import SyncerList from './SyncerList.svelte';
  import {
    awaitedSingle,
    missingMachines,
    siteSize,
    judgeReplicas,
    verdictTones,
    withPlaces,
  } from './view.ts';

  const { t } = language;
  const { daemon } = getHost();
  const syncers = followSyncers();
  const { resource } = syncers;
  const refresh = (): Promise<void> => resource.refresh();

  let isBusy = $state(false);
  let isCancelling = $state(false);
  let isGoingBack = $state(false);
  /** The machines that did not hear of the cancellation. */
  let unreached = $state.raw<readonly string[]>([]);

  const cluster = $derived(resource.value?.cluster);
  const setup = $derived(resource.value?.setup);
  const phase = $derived(setup?.phase);
  const isGuiding = $derived(phase === 'alone' || phase === 'preparing' || phase === 'ready');
  // The daemon does not answer while it restarts for the switch.
  const verdict = $derived(
    resource.value && (syncers.isCurrent || phase === 'switching')
      ? judgeReplicas(resource.value)
      : 'unknown',
  );
  const values = $derived({
    site: cluster?.cluster ?? '',
    leader: cluster?.leader ?? '',
    single: (cluster && awaitedSingle(cluster)) ?? '',
    allRun: cluster?.replicas.filter(({ status }) => status === 'alive').length === siteSize,
    count: setup === undefined ? 0 : missingMachines(setup),
  });

  // While this machine restarts for the switch, another one would be shown in its place.
  const switching = $derived(
    phase === 'ready' || phase === 'switching' ? cluster?.node : undefined,
  );
  $effect(() => {
    unsaved.switching = switching;
    return () => void (unsaved.switching = undefined);
  });

  async function send<Answer>(order: Promise<Answer>, said: string): Promise<void> {
    isBusy = true;
    await carryOut(order, t, () => said);
    await refresh();
    isBusy = false;
    isCancelling = false;
  }

  function cancel(): Promise<void> {
    const order = daemon.cancelReplicas({}).then((outcome) => (unreached = outcome.unreached));
    return send(order, t('ui.replicas.cancelled'));
  }

  function switchMode(): Promise<void> {
    // Its Undo would now revert the mode instead of the change that it watched.
    changeWatch.end();
    const order = daemon.switchToCluster({}).then(() => {
      if (cluster && setup) resource.value = { cluster, setup: { ...setup, phase: 'switching' } };
    });
    return send(order, t('ui.replicas.switched'));
  }
</script>

<Page
  title={t('ui.replicas.title')}
  parent="clusters"
  headline={t(`ui.replicas.headline.${verdict}`, values)}
>
  {#snippet sign()}
    <span class="sign" data-tone={verdictTones[verdict]}>
      <Sign tone={verdictTones[verdict]} size={20} />
    </span>
  {/snippet}
  {#snippet sentence()}<p role="status">{t(`ui.replicas.sentence.${verdict}`, values)}</p>{/snippet}
  {#snippet actions()}
    {#if phase === 'preparing' || phase === 'ready'}
      <Button does="cancelReplicas" onclick={() => (isCancelling = true)}>
        {t('ui.replicas.cancel')}
      </Button>
    {:else if setup?.stranded === true}
      <Button kind="main" does="cancelReplicas" disabled={isBusy} onclick={() => void cancel()}>
        {t('ui.replicas.back-to-one')}
      </Button>
    {:else if cluster && (verdict === 'safe' || verdict === 'fragile')}
      <!-- Without a quorum this machine may be the one that is cut off, and must not write by itself. -->
      <Button does="applyConfig" onclick={() => (isGoingBack = true)}>
        {t('ui.replicas.back-to-one')} …
      </Button>
    {/if}
  {/snippet}

  {#if isGuiding && setup?.failure !== undefined}
    <Notice tone="warn" word={stateLabel('warning')} text={failureText(setup.failure, t)} />
  {/if}
  {#if unreached.length > 0}
    {@const nodes = unreached.join(t('ui.app.list-separator'))}
    <Notice tone="warn" word={stateLabel('warning')} text={t('ui.replicas.unreached', { nodes })} />
  {/if}

  {#if cluster}
    <SitePicture
      site={cluster.cluster}
      rows={withPlaces(syncers.rows, setup?.openInvitations.length ?? 0)}
    />
  {/if}

  {#if setup && isGuiding}
    <div class="steps">
      <div class="invite">
        <InviteCard title={t('ui.replicas.step.invite')} {setup} onchange={refresh} />
      </div>
      <div class="checks"><ChecksCard checks={syncers.isCurrent ? setup.checks : []} /></div>
      <div class="switch">
        <Card title={t('ui.replicas.step.switch')} padded>
          <div class="section">
            <p class="second">{t('ui.replicas.switch-about')}</p>
            <div class="tools">
              <Button
                kind={verdict === 'ready' ? 'main' : 'plain'}
                does="switchToCluster"
                disabled={isBusy || verdict !== 'ready'}
                onclick={() => void switchMode()}
              >
                {t('ui.replicas.switch')}
              </Button>
            </div>
          </div>
        </Card>
      </div>
    </div>
  {:else if phase !== 'switching'}
    <SyncerList {syncers} />
    {#if setup && verdict !== 'standby' && syncers.rows.length < siteSize && cluster?.etcd}
      <InviteCard title={t('ui.replicas.step.invite-more')} {setup} onchange={refresh} />
    {/if}
  {/if}
</Page>

{#if isGoingBack && resource.value !== undefined}
  <BackToOne syncers={resource.value} onclose={() => (isGoingBack = false)} />
{/if}
{#if isCancelling}
  <Dialog
    title={t('ui.replicas.cancel-title')}
    verb={t('ui.replicas.cancel-verb')}
    busy={isBusy}
    onconfirm={() => void cancel()}
    oncancel={() => (isCancelling = false)}
  >
    <p>{t('ui.replicas.cancel-about')}</p>
  </Dialog>
{/if}

<style>
  .sign {
    display: grid;
    flex: none;
    place-items: center;
    width: 44px;
    height: 44px;
    border-radius: 50%;
    background: var(--tone-soft);
  }
  .steps {
    display: grid;
    grid-template: 'invite checks' auto 'switch checks' 1fr / minmax(0, 1fr) minmax(0, 1fr);
    align-items: start;
    gap: var(--space-4);
  }
  .invite {
    grid-area: invite;
  }
  .checks {
    grid-area: checks;
  }
  .switch {
    grid-area: switch;
  }
  @media (width <= 900px) {
    .steps {
      grid-template: 'invite' 'checks' 'switch' / minmax(0, 1fr);
    }
  }
</style>
