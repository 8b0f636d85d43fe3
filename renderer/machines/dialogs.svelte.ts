// The open dialog that removes or replaces a machine. It belongs to no page, because the site's row or page ends with it.

import type { MenuItem } from '../components/menu.ts';
import { language } from '../lib/language.svelte.ts';

export const machineVerbs = ['replace', 'remove'] as const;
export type MachineVerb = (typeof machineVerbs)[number];
export const machineMethods = { replace: 'invite', remove: 'expel' } as const;

class MachineDialogs {
  /** Without a site, the dialog asks for one. */
  open = $state.raw<{ readonly verb: MachineVerb; readonly site?: string } | undefined>();
}

export const machineDialogs = new MachineDialogs();

export function machineOffers(site: string): readonly MenuItem[] {
  return machineVerbs.map((verb) => ({
    text: language.t('ui.machines.offer', { verb, site }),
    does: machineMethods[verb],
    danger: verb === 'remove',
    onselect: () => (machineDialogs.open = { verb, site }),
  }));
}
