// The checks before the switch from one syncer to three, in words, for the page and the command line.

import type { NewMachine, SwitchCheck, SwitchFailure } from '../gen/syncer/control/v1/replicas.ts';
import type { MessageKey, Translate } from '../text/translate.ts';

export const checkNames = [
  'machines',
  'versions',
  'etcd',
  'ports',
  'registry',
  'sites',
  'settings',
] as const;

export type CheckName = (typeof checkNames)[number];
type Under<Key, Prefix extends string> = Key extends `${Prefix}${infer Rest}` ? Rest : never;
export type CheckReason = Under<MessageKey, 'ui.replicas.reason.'>;

/** Returns the role of a new machine, as `ui.replicas.role` words it. */
export function machineRole({ state }: NewMachine): 'waits' | 'joining' | 'away' {
  if (state === 'arrived') return 'waits';
  return state === 'joining' ? 'joining' : 'away';
}

export function checkTitle({ name }: SwitchCheck, t: Translate): string {
  return t(`ui.replicas.check.${name as CheckName}`);
}

/** Returns what a check has found, with the remedy if it has failed. */
export function checkText({ name, reason, node, detail }: SwitchCheck, t: Translate): string {
  return reason === ''
    ? t(`ui.replicas.passed.${name as CheckName}`)
    : t(`ui.replicas.reason.${reason as CheckReason}`, { node, detail });
}

export function failureText({ reason, detail }: SwitchFailure, t: Translate): string {
  return t('ui.replicas.undone', { reason, detail: detail === '' ? 'none' : detail });
}
