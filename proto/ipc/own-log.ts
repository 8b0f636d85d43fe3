import type { DaemonProcess } from './contract.ts';

/** Whether the desktop program starts this daemon, and so has its log also while it does not run. */
export function hasOwnLog({ service, state, reason, isSample = false }: DaemonProcess): boolean {
  return !isSample && service === undefined && state !== 'attached' && reason !== 'attached-ended';
}
