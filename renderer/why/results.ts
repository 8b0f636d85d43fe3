// Everything that the search offers for a text: sites, services, actions, settings, and the question about it.

import { flagsOf } from '../../proto/flags.ts';
import type { State, Subject } from '../../proto/gen/syncer/control/v1/control.ts';
import type { Host } from '../lib/host.ts';
import { language } from '../lib/language.svelte.ts';
import { router } from '../lib/router.svelte.ts';
import { english, findSettings } from '../settings/search.ts';
import { actionsOf } from './actions.ts';
import { bestFirst, ranks, type Result } from './ranking.ts';
import { isShown } from '../lib/target.ts';
import { siteChoices, switchTo } from '../manage/choices.ts';
import { hasAllSites, isOffered, offeredPages } from '../shell/navigation.ts';

interface Known {
  readonly host: Host;
  readonly state: State | undefined;
  readonly subjects: readonly Subject[];
  readonly ask: (subject: string) => void;
}

/** Without a text, that is all pages. */
export function findResults(
  text: string,
  { host, state, subjects, ask }: Known,
): readonly Result[] {
  const { t } = language;
  const ofPages = offeredPages().map((page): Result => ({
    kind: 'page',
    label: t(`ui.page.${page}`),
    names: [english(`ui.page.${page}`)],
    choose: () => router.go(page),
  }));
  if (hasAllSites()) {
    const [label, names] = [t('ui.page.all-sites'), [english('ui.page.all-sites')]];
    ofPages.unshift({ kind: 'page', label, names, choose: () => router.visit('#/all-sites') });
  }
  if (text === '') return ofPages;

  const managed = siteChoices()
    .filter(({ at }) => !isShown(at))
    .map(({ at, name, hint }): Result => ({
      kind: 'managed',
      label: t('ui.manage.switch-to', { site: name }),
      hint,
      names: [name],
      choose: () => switchTo(at),
    }));
  const sites = [state?.identity, ...(state?.peers?.peers ?? [])]
    .flatMap((site) => site?.cluster ?? [])
    .map((name): Result => ({
      kind: 'site',
      label: name,
      choose: () => router.go('site', { name }),
    }));
  const suggested = subjects.map(({ kind, text: name, about }): Result => ({
    kind: kind === 'service' || kind === 'application' ? kind : 'address',
    label: name,
    hint: about,
    // 10.0.0.1 is no misspelt 10.0.0.12:80.
    ...(kind === 'address' && { names: [name], needsWholeWord: true }),
    choose: (typed = name) =>
      kind === 'service'
        ? router.go('service', { name, typed: typed === name ? '' : typed })
        : ask(name),
  }));
  const settings = findSettings(text, t, { isDesktop: host.desktop !== undefined }).map(
    ({ label, names, section, route: { page, query } }): Result => ({
      kind: 'setting',
      label,
      hint: [section, ...flagsOf(query.key ?? '')].join(' · '),
      names: [query.key ?? '', section, ...names],
      fallback: ranks.mention,
      choose: () => router.go(page, query),
    }),
  );
  const question: Result = {
    kind: 'question',
    label: t('ui.search.ask', { text }),
    choose: () => ask(text),
  };
  const found = bestFirst(text, [
    ...managed,
    ...(isOffered('site') ? sites : []),
    ...ofPages,
    ...suggested,
    ...actionsOf(host, state),
    ...settings,
    question,
  ]);
  if (subjects.every(({ kind }) => kind === 'address')) return found;
  const label = t('ui.search.services', { text });
  return [...found, { kind: 'page', label, choose: () => router.go('services', { text }) }];
}
