// The things that a person can try in the window. They happen at a third site, so that the measured steps go on.

import type { DemoAction } from '../../../proto/control/demo.ts';
import type { Demo } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { DemoAccess } from '../../api/control/demo.ts';
import type { DemoInstances } from './instances.ts';
import type { DemoSite } from './site.ts';

/** Only the third site has these. */
export const ownServices = ['search', 'reviews', 'shipping'] as const;

/** Long enough for the syncer to notice that its registry was away. */
const registryDownMs = 1_500;

interface Subject {
  readonly site: DemoSite;
  readonly instances: DemoInstances;
}

export class Experiments implements DemoAccess {
  #subject: Subject | undefined;
  #lastInstance = '';
  #pending: Promise<unknown> = Promise.resolve();

  begin(subject: Subject): void {
    this.#subject = subject;
  }

  /** Takes no further action, and waits for the running one. */
  async end(): Promise<void> {
    this.#subject = undefined;
    await this.#pending;
  }

  view(): Demo | undefined {
    if (this.#subject === undefined) return undefined;
    const { site, instances } = this.#subject;
    return {
      site: site.cluster,
      stopped: !site.isRunning,
      dataLost: instances.mostStayAway,
      lastInstance: this.#lastInstance,
    };
  }

  /** Actions run one after the other, because several pages may be open. */
  change(action: DemoAction): Promise<void> {
    const done = this.#pending.then(() => this.#subject && this.#run(action, this.#subject));
    this.#pending = done.catch(() => undefined);
    return done;
  }

  async #run(action: DemoAction, { site, instances }: Subject): Promise<void> {
    this.#lastInstance = '';
    switch (action) {
      case 'start-instance':
        this.#lastInstance = (await instances.start(ownServices[0])).instance;
        return;
      case 'stop-site':
        return site.stopSyncer();
      case 'start-site':
        return site.startSyncer();
      case 'lose-data':
        instances.mostStayAway = true;
        await site.lab.faults.set({ restart: { data: 'lose', downMs: registryDownMs } });
        return;
      case 'register-again':
        // They do so with their next heartbeat.
        instances.mostStayAway = false;
        return;
    }
  }
}
