// The state of the sample sites. It comes from the page's own daemon, because the site that is shown may be the one
// that a person stops.

import type { DemoAction } from '../../proto/control/demo.ts';
import type { Demo } from '../../proto/gen/syncer/control/v1/control.ts';
import { daemonState } from '../lib/daemon-state.svelte.ts';
import { daemonAt } from '../lib/host.ts';
import { target } from '../lib/target.ts';

class Samples {
  /** At a managed site, whose stream of states is not ours. `null`: these are no sample sites. */
  #asked = $state.raw<Demo | null>();

  /** Undefined unless these are sample sites. */
  get demo(): Demo | undefined {
    return target === undefined ? daemonState.state?.demo : (this.#asked ?? undefined);
  }

  async refresh(): Promise<void> {
    if (target === undefined || this.#asked === null) return;
    // The page says itself if its daemon does not answer.
    const state = await daemonAt(undefined)
      .state({})
      .catch(() => undefined);
    if (state !== undefined) this.#asked = state.demo ?? null;
  }

  async change(action: DemoAction): Promise<Demo | undefined> {
    return (this.#asked = (await daemonAt(undefined).changeDemo({ action })).demo);
  }
}

export const samples = new Samples();
