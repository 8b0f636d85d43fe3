// The role of the person using this page, which decides which buttons are shown. The daemon also checks.

import { requests, type ControlMethod } from '../../proto/control/requests.ts';
import { suffices } from '../../proto/control/roles.ts';
import type { Person } from '../../proto/gen/syncer/control/v1/control.ts';
import type { Host } from './host.ts';
import { target } from './target.ts';

const everything: Person = { name: '', via: 'local', role: 'administrator' };

class Access {
  /** Undefined until the daemon has said it. */
  person = $state.raw<Person | undefined>();

  /** Asks the daemon. In the desktop shell it need not run: its user may do everything here. */
  async ask({ daemon, desktop }: Host): Promise<void> {
    if (desktop !== undefined) this.person = everything;
    else this.person = await daemon.whoAmI({}).catch(() => this.person);
  }

  may(method: ControlMethod): boolean {
    const { role, allowsManagers } = requests[method];
    // `leave` stops the syncer, and nobody could start it from here.
    if (target !== undefined && (!allowsManagers || method === 'leave')) return false;
    return suffices(this.person?.role ?? '', role);
  }
}

export const access = new Access();
