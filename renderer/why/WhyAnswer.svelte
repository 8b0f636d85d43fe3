<!-- The answer about an address, an application or an unknown name. A service has a page instead. -->
<script lang="ts">
  import type { WhyAction, WhyAnswer } from '../../proto/gen/syncer/control/v1/control.ts';
  import { renderText } from '../../proto/status/health.ts';
  import { whyNotes } from '../../proto/text/why-notes.ts';
  import Chain from '../calls/Chain.svelte';
  import Button from '../components/Button.svelte';
  import { clock } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { serviceRoute } from '../service/service-route.ts';
  import FoundHere from '../services/FoundHere.svelte';
  import { methodOf } from './take-action.ts';
  import { whyBox } from './why-box.svelte.ts';

  interface Props {
    answer: WhyAnswer;
    onact: (action: WhyAction) => void;
  }
  const { answer, onact }: Props = $props();
  const { t } = language;
  const { sentence, action, sites, instances } = $derived(answer);
  const services = $derived([
    ...new Map(
      instances.flatMap(({ key }) =>
        key === undefined ? [] : [[formatRoute(serviceRoute(key)), key] as const],
      ),
    ),
  ]);
</script>

<div class="said" role="status">
  <p class="sentence">{sentence === undefined ? '' : renderText(sentence, t, clock.daemonMs)}</p>
  {#if answer.chain !== undefined}<Chain chain={answer.chain} />{/if}
  {#each whyNotes(answer) as note, index (index)}
    <p class="quiet">{renderText(note, t, clock.daemonMs)}</p>
  {/each}
</div>
{#if action !== undefined}
  <div class="tools">
    <Button does={methodOf(action)} kind="main" onclick={() => onact(action)}>
      {action.label === undefined ? action.verb : renderText(action.label, t, 0)}
    </Button>
    {#if action.command !== ''}
      <span class="quiet">{t('ui.why.command')} <code>{action.command}</code></span>
    {/if}
  </div>
{/if}

{#if answer.state !== undefined}
  <p class="row tight">{t('ui.services.found-here')} <FoundHere row={answer.state} /></p>
{/if}

{#if sites.length > 0}
  <section class="section">
    <h3>{t('ui.why.sites')}</h3>
    <dl class="pairs">
      {#each sites as { cluster, text, route } (cluster)}
        <dt>{cluster === '' ? t('ui.why.all-others') : cluster}</dt>
        <dd>
          {text === undefined ? '' : renderText(text, t, clock.daemonMs)}
          {#if route !== undefined}<span class="quiet">· {renderText(route, t, 0)}</span>{/if}
        </dd>
      {/each}
    </dl>
  </section>
{/if}

{#if services.length > 0}
  <section class="section">
    <h3>{t('ui.page.services')}</h3>
    <div class="tools">
      {#each services as [href, { app, name, environment }] (href)}
        <a {href} onclick={() => whyBox.close()}>{app}/{name} {environment}</a>
      {/each}
    </div>
  </section>
{/if}

<style>
  .said {
    display: grid;
    gap: var(--space-1);
    overflow-wrap: anywhere;
  }
  .sentence {
    font: var(--type-heading);
  }
</style>
