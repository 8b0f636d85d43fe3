<!-- The rules of this site that decide where a service goes, and from where it comes. -->
<script lang="ts">
  import type { RuleDecision } from '../../proto/gen/syncer/control/v1/service_matrix.ts';
  import Card from '../components/Card.svelte';
  import { language } from '../lib/language.svelte.ts';
  import { formatRoute } from '../lib/router.svelte.ts';
  import { placeOfRule } from '../rules/rule-number.ts';

  const { decisions }: { decisions: readonly RuleDecision[] } = $props();
  const { t } = language;
  /** More sites are only counted. The table above names them. */
  const maxNamed = 4;

  const list = (names: readonly string[]): string => names.join(t('ui.app.list-separator'));
  const sitesText = (sites: readonly string[]): string =>
    sites.length > maxNamed
      ? t('ui.service.rules.sites', { count: sites.length })
      : list(sites.toSorted());
</script>

<Card title={t('ui.page.rules')} hint={t('ui.service.rules.hint')} divided>
  <ul>
    {#each decisions as { direction, rule, allowed, denied, leftOut, versions } (`${direction} ${rule}`)}
      <li>
        <div>
          {#if denied.length > 0}
            <p class="medium">
              {t('ui.service.rules.denied', { direction, sites: sitesText(denied) })}
            </p>
          {/if}
          {#if allowed.length > 0}
            <p>{t('ui.service.rules.allowed', { direction, sites: sitesText(allowed) })}</p>
          {:else if denied.length === 0}
            <p>{t('doctor.text.peers-none')}</p>
          {/if}
          {#if leftOut > 0}<p>{t('ui.service.rules.left-out', { count: leftOut })}</p>{/if}
          {#if decisions.some((other) => other.direction === direction && other.versions.join() !== versions.join())}
            <p class="small quiet">
              {t('ui.service.versions', { count: versions.length, versions: list(versions) })}
            </p>
          {/if}
        </div>
        {#if rule === ''}
          <span class="quiet">{t('ui.service.rules.default')}</span>
        {:else}
          {@const place = placeOfRule(rule)}
          <a href={formatRoute({ page: 'rules', query: { rule } })}>
            {place === undefined
              ? t('ui.services.rule', { rule })
              : t('ui.service.rules.numbered', place)}
          </a>
        {/if}
      </li>
    {/each}
  </ul>
</Card>

<style>
  ul {
    padding: 0;
  }
  li {
    display: grid;
    grid-template-columns: minmax(0, 1fr) fit-content(45%);
    align-items: start;
    gap: var(--space-4);
    padding: var(--space-2) var(--space-4);
    overflow-wrap: anywhere;
  }
  li + li {
    border-top: 1px solid var(--line);
  }
</style>
