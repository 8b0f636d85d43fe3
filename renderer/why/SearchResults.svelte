<!-- What the search offers for a text: questions about services and addresses, and places to go. -->
<script lang="ts">
  import { Command } from 'bits-ui';
  import { tick, untrack } from 'svelte';
  import type { Subject } from '../../proto/gen/syncer/control/v1/control.ts';
  import { getHost } from '../lib/context.ts';
  import { daemonState } from '../lib/daemon-state.svelte.ts';
  import { dependOn } from '../lib/depend-on.ts';
  import { language } from '../lib/language.svelte.ts';
  import type { Route } from '../lib/router.svelte.ts';
  import { findPlaces, idOf, isMeant } from './places.ts';

  interface Props {
    text: string;
    subjects: readonly Subject[];
    /** Called with the result that Enter should take for a new text. */
    onfirst: (id: string) => void;
    onask: (subject: string) => void;
    ongo: (route: Route) => void;
  }
  const { text, subjects, onfirst, onask, ongo }: Props = $props();
  const { t } = language;
  const isDesktop = getHost().desktop !== undefined;

  // Read once, as soon as there is a state: the results must not move while somebody chooses.
  const hasState = $derived(daemonState.state !== undefined);
  const sites = $derived.by(() => {
    if (!hasState) return [];
    const { identity, peers } = untrack(() => daemonState.state) ?? {};
    return [identity, ...(peers?.peers ?? [])].flatMap((site) => site?.cluster ?? []);
  });
  const groups = $derived(findPlaces(text, { sites, isDesktop }, t));
  const meant = $derived(
    groups.flatMap(({ places }) => places).find((place) => text === '' || isMeant(place, text)),
  );
  $effect(() => {
    dependOn(text);
    const id = meant === undefined ? 'ask' : idOf(meant);
    // After the list has chosen its own first entry.
    void tick().then(() => onfirst(id));
  });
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
      <span class="tag end">
        {t(`ui.why.kind.${subject.kind as 'service' | 'application' | 'address'}`)}
      </span>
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

{#if meant === undefined}{@render questions()}{/if}
{#each groups as { kind, places } (kind)}
  <Command.Group value={kind}>
    <Command.GroupHeading>
      <div class="heading small medium quiet">
        {t(`ui.search.${kind}`)}
      </div>
    </Command.GroupHeading>
    <Command.GroupItems>
      {#each places as place (idOf(place))}
        {@const { label, hint, route } = place}
        <Command.Item class="option" value={idOf(place)} onSelect={() => ongo(route)}>
          {label}
          <span class="end small second">{hint}</span>
        </Command.Item>
      {/each}
    </Command.GroupItems>
  </Command.Group>
{/each}
{#if text !== '' && meant !== undefined}{@render questions()}{/if}

<style>
  .heading {
    padding: var(--space-2) var(--space-2) var(--space-1);
  }
  b {
    flex: none;
    max-width: 60%;
  }
</style>
