// The sites that this machine manages, whichever site the page shows.

import type { ManagedSite } from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { asAway } from '../../proto/status/site-report.ts';
import { daemonState } from './daemon-state.svelte.ts';
import { isOfConnection, isOfManagement } from './failure.ts';
import { keepEqual } from './keep-equal.ts';
import { whileVisible } from './visibility.ts';

const retryMs = 1_000;
/** A daemon that has refused the request will hardly accept it a moment later. */
const refusedRetryMs = 30_000;

/** Only changes are sent, so a connected site was seen for as long as the daemon was heard. */
function lost(site: ManagedSite): ManagedSite {
  const seenMs = Math.max(site.seenMs, daemonState.heardMs + daemonState.offsetMs);
  return site.connected ? asAway({ ...site, seenMs }) : site;
}

class ManagedSites {
  /** Whether the daemon has answered once. */
  isLoaded = $state(false);
  #heard = $state.raw<readonly ManagedSite[]>([]);
  #unheard = $state.raw<readonly string[]>([]);
  #hasEnded = $state(false);
  /** Only the stream of the state notices a daemon that hangs. */
  readonly #isLost = $derived(
    this.#hasEnded ||
      (daemonState.connection.state === 'lost' &&
        isOfConnection(daemonState.connection.error) &&
        !isOfManagement(daemonState.connection.error)),
  );
  /** By name. All are away while our own daemon does not answer. */
  readonly sites = $derived(this.#isLost ? this.#heard.map(lost) : this.#heard);

  get(name: string): ManagedSite | undefined {
    return this.sites.find((site) => site.name === name);
  }

  /** Whether a site has said nothing since a takeover. It may be a managed one, so actions for all sites name it. */
  isUnheard(name: string): boolean {
    return this.#unheard.includes(name);
  }

  /** Keeps them up to date while the page is seen. `daemon` is that of this machine. Returns what ends it. */
  follow(daemon: DaemonClient): () => void {
    return whileVisible(() => {
      let timer: ReturnType<typeof setTimeout>;
      const listen = (): (() => void) =>
        daemon.watchManagedSites(
          {},
          ({ sites, unheard }) => {
            this.#unheard = keepEqual(this.#unheard, unheard?.names ?? []);
            this.#heard = keepEqual(this.#heard, sites);
            this.#hasEnded = false;
            this.isLoaded = true;
          },
          (error) => {
            const isRefused =
              error !== undefined && !isOfConnection(error) && this.#heard.length === 0;
            this.#hasEnded = true;
            this.isLoaded ||= isRefused;
            timer = setTimeout(() => (stop = listen()), isRefused ? refusedRetryMs : retryMs);
          },
        );
      let stop = listen();
      return () => {
        clearTimeout(timer);
        stop();
      };
    });
  }
}

export const managedSites = new ManagedSites();
