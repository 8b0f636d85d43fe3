<!--
  Asks every cluster of the pool for its instances of a service. Clusters that do not answer are listed,
  because they may have some.
-->
<script lang="ts">
  import { unansweredNotes } from '../../proto/text/query-notes.ts';
  import { plainReason } from '../../proto/text/system-reason.ts';
  import Button from '../components/Button.svelte';
  import Card from '../components/Card.svelte';
  import Failed from '../components/Failed.svelte';
  import Notice from '../components/Notice.svelte';
  import { getHost } from '../lib/context.ts';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { stateLabel } from '../lib/labels.ts';

  const { t } = language;
  const { daemon } = getHost();
  let service = $state('');
  let asked = $state('');
  let busy = $state(false);
  const answer = new Resource(() => daemon.query({ service: asked, instance: '' }));

  async function ask(): Promise<void> {
    const wanted = service.trim();
    // The answer that is on its way belongs to the name before.
    if (wanted === '' || busy) return;
    asked = wanted;
    busy = true;
    answer.clear();
    await answer.refresh();
    busy = false;
  }
</script>

<Card title={t('ui.lookup.title')} padded>
  <form
    class="tools"
    onsubmit={(event) => {
      event.preventDefault();
      void ask();
    }}
  >
    <label>
      <span class="spoken">{t('ui.lookup.service')}</span>
      <input
        bind:value={service}
        placeholder={t('ui.lookup.service')}
        spellcheck="false"
        size="24"
      />
    </label>
    <Button disabled={service.trim() === '' || busy} onclick={() => void ask()}>
      {busy ? t('ui.lookup.asking') : t('ui.lookup.ask')}
    </Button>
  </form>
  {#if answer.error !== undefined}
    <Failed what={t('ui.lookup.title')} error={answer.error} onretry={() => void ask()} />
  {:else if answer.value !== undefined}
    {@const { answers, answered, lastKnown } = answer.value}
    <p>
      {t('ui.lookup.outcome', { sites: answered.length, holding: answers.length, service: asked })}
    </p>
    {#each unansweredNotes(answer.value, t) as text (text)}
      <Notice tone="unknown" word={stateLabel('unknown')} {text} />
    {/each}
    {#each answers as one (one.cluster)}
      {@const isOutdated = lastKnown.some(({ cluster }) => cluster === one.cluster)}
      <h3>{t('ui.lookup.cluster', { cluster: one.cluster, total: one.instances })}</h3>
      {#if one.truncated && one.error === ''}<p class="quiet">{t('ui.lookup.first')}</p>{/if}
      {#if one.error !== ''}<p class="quiet">{plainReason(one.error, t)}</p>{/if}
      <ul>
        {#each one.hits as hit (hit.serviceId)}
          {#each hit.instances as { instanceId, endpoints, hostName, status } (instanceId)}
            <li>
              {hit.service?.app}/{hit.service?.name}
              {hit.service?.version}
              <code>{endpoints[0]}</code>
              <span class="quiet">
                {hostName}
                {isOutdated ? t('cli.say.query-status-then', { status }) : status}
              </span>
            </li>
          {/each}
        {/each}
      </ul>
    {/each}
  {/if}
</Card>

<style>
  ul {
    padding-inline-start: 20px;
  }
  li {
    overflow-wrap: anywhere;
  }
</style>
