// Carries out the action of an answer, or opens the page where it can be done.

import type { ControlMethod } from '../../proto/control/requests.ts';
import type { WhyAction } from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { language } from '../lib/language.svelte.ts';
import { copyText } from '../lib/copy-text.ts';
import { resume } from '../actions/pause.ts';
import { router, type Page } from '../lib/router.svelte.ts';

/** The page for each action. Other actions need the command line, here or at another site. */
const places: Readonly<
  Record<string, (target: string) => readonly [Page, Readonly<Record<string, string>>]>
> = {
  'edit-rule': (rule) => ['rules', { rule }],
  'show-rules': () => ['rules', {}],
  'add-rule': (offer) => ['rules', { offer }],
  decide: (site) => ['held', { cluster: site }],
  'show-instances': (text) => ['instances', { text }],
  'show-services': (text) => ['services', { text }],
  'show-activity': (service) => ['activity', { service }],
  'show-site': (site) => (site === '' ? ['overview', {}] : ['site', { name: site }]),
  'show-differences': (name) => ['site', name === '' ? {} : { name }],
  'show-calls': (name) => ['site', { name }],
  check: () => ['diagnostics', {}],
  watch: () => ['overview', {}],
};

const methods: Readonly<Record<string, ControlMethod>> = {
  resume: 'resume',
  decide: 'approve',
  'edit-rule': 'applyRules',
  'add-rule': 'applyRules',
};

/** Returns what the daemon is asked for in the end, if the action leads to that. */
export function methodOf({ verb }: WhyAction): ControlMethod | undefined {
  return methods[verb];
}

/** Returns whether the answer should close. `ask` is handled by the caller. */
export function takeAction({ verb, target, command }: WhyAction, daemon: DaemonClient): boolean {
  const place = places[verb]?.(target);
  if (place !== undefined) {
    router.go(...place);
    return true;
  }
  if (verb === 'resume') {
    resume(daemon, target);
    return true;
  }
  if (command === '') return false;
  const { t } = language;
  const site = verb.endsWith('-there') ? target : 'none';
  void copyText(command, t, t('ui.why.copied', { command, place: site }));
  return false;
}
