<!-- Asks for one rule to add at many sites, or to remove from them. -->
<script lang="ts">
  import { tick } from 'svelte';
  import type { AnyAction } from '../../proto/actions/action.ts';
  import { changeRule } from '../../proto/actions/rules.ts';
  import { runAtSites } from '../../proto/actions/run.ts';
  import { fingerprint } from '../../proto/rules/pairing.ts';
  import { directions, readRules, type Direction } from '../../proto/rules/rules-text.ts';
  import type { FleetSite } from '../../proto/status/fleet-site.ts';
  import { oneOfMany } from '../actions/sites.ts';
  import Choice from '../components/Choice.svelte';
  import Dialog from '../components/Dialog.svelte';
  import Loading from '../components/Loading.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { Resource } from '../lib/resource.svelte.ts';
  import { newRules } from '../rules/additions.ts';
  import RuleSentence from '../rules/RuleSentence.svelte';
  import { buildSentence, isIncomplete, plainText } from '../rules/sentence.ts';
  import type { TypedRule } from '../rules/slots.ts';

  interface Props {
    kind: 'add' | 'remove';
    sites: readonly FleetSite[];
    onchoose: (action: AnyAction) => void;
    oncancel: () => void;
  }
  const { kind, sites, onchoose, oncancel }: Props = $props();
  const { t } = language;
  const id = $props.id();

  interface Offer {
    readonly direction: Direction;
    readonly rule: TypedRule;
    readonly text: string;
  }
  const wordsOf = ({ rule, direction }: Omit<Offer, 'text'>): string =>
    plainText(buildSentence(rule, direction, t));

  /** The rules of the sites that answer, the most common first. The plan names the others. */
  const present = new Resource(async (): Promise<readonly Offer[]> => {
    const found: Omit<Offer, 'text'>[] = [];
    const rows = sites.map((site) => ({ site: oneOfMany(site, 'getRules') }));
    await runAtSites(rows, async ({ site: { daemon, obstacle } }) => {
      const answer = obstacle ? undefined : await daemon.rules({}).catch(() => undefined);
      const rules = readRules(answer?.rules ?? '');
      for (const direction of directions)
        found.push(...(rules?.[direction] ?? []).map((rule) => ({ direction, rule })));
    });
    return [...Map.groupBy(found, fingerprint).values()]
      .sort((a, b) => b.length - a.length)
      .flatMap(([one, ...same]) =>
        one
          ? { ...one, text: t('ui.many.rule.at', { rule: wordsOf(one), count: same.length + 1 }) }
          : [],
      );
  });
  $effect(() => void (kind === 'remove' && present.refresh()));

  const templates = directions.flatMap((direction) =>
    newRules[direction].map(({ key, rule }) => ({ direction, rule, text: t(key) })),
  );
  const offers = $derived(kind === 'add' ? templates : (present.value ?? []));
  let chosen = $state(0);
  const direction = $derived(offers[chosen]?.direction ?? 'export');
  let rule = $derived(offers[chosen]?.rule);
  /** In front, a rule that includes could publish what a site's own rule hides. */
  let place = $derived<'first' | 'last'>(
    offers[chosen]?.rule.action === 'exclude' ? 'first' : 'last',
  );
  let sentence = $state<{ ask(): Promise<void> }>();

  async function choose(value: string): Promise<void> {
    chosen = Number(value);
    await tick();
    await sentence?.ask();
  }

  function next(): void {
    if (rule === undefined) return;
    const change = { direction, rule, sentence: wordsOf({ rule, direction }) };
    onchoose(changeRule({ ...change, kind: kind === 'add' ? place : kind }));
  }
</script>

<Dialog
  ofSeveralSites
  title={t('ui.many.rule.title', { kind, count: sites.length })}
  verb={t('ui.many.setting.next')}
  blocked={rule === undefined || (kind === 'add' && isIncomplete(rule, direction, t))}
  onconfirm={next}
  {oncancel}
>
  {#if kind === 'remove' && present.value === undefined}
    <Loading text={t('ui.many.rule.loading')} brief />
  {:else if rule === undefined}
    <p>{t('ui.many.rule.none')}</p>
  {:else}
    <div class="section">
      <label class="medium" for={id}>{t('ui.many.rule.rule')}</label>
      <Choice
        {id}
        value={String(chosen)}
        options={offers.map((one, at) => ({
          value: String(at),
          text: `${t(`ui.rules.${one.direction}.title`)} › ${one.text}`,
        }))}
        onchange={(value: string) => void choose(value)}
      />
    </div>
    {#if kind === 'add'}
      <RuleSentence
        bind:this={sentence}
        {rule}
        {direction}
        onchange={(edited: TypedRule) => (rule = edited)}
      />
      <div class="section">
        <label class="medium" for="{id}-place">{t('ui.many.rule.place')}</label>
        <Choice
          id="{id}-place"
          value={place}
          options={(['first', 'last'] as const).map((value) => ({
            value,
            text: t(`ui.many.rule.${value}`),
          }))}
          onchange={(value: typeof place) => (place = value)}
        />
      </div>
    {:else}
      <RuleSentence {rule} {direction} />
    {/if}
  {/if}
</Dialog>
