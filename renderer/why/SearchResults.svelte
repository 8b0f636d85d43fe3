<!-- What the search offers for a text: questions about services and addresses, and places to go. -->
<script lang="ts">
  import { Command } from 'bits-ui';
  import type { Subject } from '../../proto/gen/syncer/control/v1/control.ts';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute, type Route } from '../lib/router.svelte.ts';
  import { findPlaces } from './places.ts';

  interface Props {
    text: string;
    subjects: readonly Subject[];
    onask: (subject: string) => void;
    ongo: (route: Route) => void;
  }
  const { text, subjects, onask, ongo }: Props = $props();
  const { t } = language;
  const isDesktop = getHost().desktop !== undefined;

  const groups = $derived.by(() => {
    const { identity, peers } = daemonState.state ?? {};
    const sites = [identity, ...(peers?.peers ?? [])].flatMap((site) => site?.cluster ?? []);
    return findPlaces(text, { sites, isDesktop }, t);
  });
  /** Enter takes the first entry. That is the question, unless the text names only a place. */
  const asksFirst = $derived(subjects.length > 0 || groups.length === 0);
</script>

{#snippet questions()}
  <Command.Item class="option" value="ask" onSelect={() => onask(text)}>
    {t('ui.search.ask', { text })}
  </Command.Item>
  {#each subjects as subject (`${subject.kind} ${subject.text}`)}
    <Command.Item
      class="option"
      value="{subject.kind} {subject.text}"
      onSelect={() => onask(subject.text)}
    >
      <b>{subject.text}</b>
      <span class="second truncate">{subject.about}</span>
      <span class="tag end"
        >{t(`ui.why.kind.${subject.kind as 'service' | 'application' | 'address'}`)}</span
      >
    </Command.Item>
  {/each}
  {#if subjects.some(({ kind }) => kind !== 'address')}
    <Command.Item
      class="option"
      value="services"
      onSelect={() => ongo({ page: 'services', query: { text } })}
    >
      {t('ui.search.services', { text })}
    </Command.Item>
  {/if}
{/snippet}

{#key asksFirst}
  {#if text !== '' && asksFirst}{@render questions()}{/if}
  {#each groups as { kind, places } (kind)}
    <Command.Group value={kind}>
      <Command.GroupHeading
        ><div class="heading small medium quiet">
          {t(`ui.search.${kind}`)}
        </div></Command.GroupHeading
      >
      <Command.GroupItems>
        {#each places as { label, hint, route } (formatRoute(route) + label)}
          <Command.Item
            class="option"
            value={formatRoute(route) + label}
            onSelect={() => ongo(route)}
          >
            {label}
            <span class="end small second">{hint}</span>
          </Command.Item>
        {/each}
      </Command.GroupItems>
    </Command.Group>
  {/each}
  {#if text !== '' && !asksFirst}{@render questions()}{/if}
{/key}

<style>
  .heading {
    padding: var(--space-2) var(--space-2) var(--space-1);
  }
  b {
    flex: none;
    max-width: 60%;
  }
</style>
