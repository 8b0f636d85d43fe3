// One attempt to connect to the addresses of some services. Its result only counts as the present for a minute.

import type {
  TriedAddress,
  TriedAddresses,
  TryAddressesRequest,
} from '../../proto/gen/syncer/control/v1/service.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import type { Tone } from '../components/tone.ts';
import { clock } from '../lib/daemon-state.svelte.ts';
import { language } from '../lib/language.svelte.ts';
import { Resource } from '../lib/resource.svelte.ts';

const freshMs = 60_000;

export class Trial {
  isRunning = $state(false);
  readonly answer: Resource<TriedAddresses>;

  constructor(daemon: Pick<DaemonClient, 'tryAddresses'>, request: () => TryAddressesRequest) {
    this.answer = new Resource(() => daemon.tryAddresses(request()));
  }

  async run(): Promise<void> {
    if (this.isRunning) return;
    this.isRunning = true;
    this.answer.clear();
    await this.answer.refresh();
    this.isRunning = false;
  }

  /** Returns the outcome for some of the addresses; `undefined` before an answer. */
  outcomeOf(
    isMeant: (address: TriedAddress) => boolean,
  ): { readonly tone: Tone; readonly word: string } | undefined {
    const { value } = this.answer;
    if (value === undefined) return undefined;
    const tried = value.addresses.filter((each) => each.result !== 'never' && isMeant(each));
    const open = tried.filter(({ result }) => result === 'open').length;
    const word = language.t('ui.service.trial.outcome', {
      count: tried.length,
      open,
      result: tried[0]?.result ?? '',
    });
    if (tried.length === 0 || clock.daemonMs - value.atMs > freshMs)
      return { tone: 'unknown', word };
    return { tone: open === 0 ? 'bad' : open < tried.length ? 'warn' : 'good', word };
  }
}
