// The switch of a single syncer to cluster mode. A file in the data directory records that it is under way, so that the
// syncer goes back to single mode if it does not become a working replica, even after a crash.

import { errorMessage } from '../../../proto/error-message.ts';
import type { SwitchFailure } from '../../../proto/gen/syncer/control/v1/replicas.ts';
import { applyEdits } from '../../config/live/edit.ts';
import type { ConfigAccess } from '../../config/live/types.ts';
import { removeDataFile } from '../../store/data-dir/files.ts';
import { readJson, writeJson, type ContentOf } from '../../store/data-dir/json.ts';
import { every, type Clock, type Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { ClusterView } from '../operations.ts';

const pollIntervalMs = 500;
/** Usually the two other replicas lead meanwhile, so waiting costs nothing. */
const joinTimeoutMs = 90_000;
/** Without both other machines, etcd has no quorum and nobody leads. A start finds them sooner than this. */
const machinesTimeoutMs = 10_000;

export interface SwitchOptions {
  readonly dataDir: string;
  readonly configAccess: Pick<ConfigAccess, 'view' | 'apply'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class ModeSwitch {
  readonly #options: SwitchOptions;
  #record: ContentOf<'switch.json'> | undefined;

  constructor(options: SwitchOptions) {
    this.#options = options;
    this.#record = readJson(options.dataDir, 'switch.json');
  }

  get isUnderWay(): boolean {
    return this.#record !== undefined && this.#record.failure === undefined;
  }

  /** Why the last switch was undone. */
  get failure(): SwitchFailure | undefined {
    return this.#record?.failure;
  }

  /** Sets `mode: cluster`, which takes effect with the next start. */
  async begin(): Promise<void> {
    this.#store({});
    try {
      await applyEdits(this.#options.configAccess, [{ key: 'mode', value: 'cluster' }]);
    } catch (error) {
      this.forget();
      throw error;
    }
  }

  /** Sets `mode: single`, which takes effect with the next start. */
  async goBack(): Promise<void> {
    await applyEdits(this.#options.configAccess, [{ key: 'mode', value: 'single' }]);
  }

  /** Undoes a switch that is under way. Returns whether it did. */
  async abandon(reason: 'start' | 'machines' | 'etcd', detail: string): Promise<boolean> {
    const { clock, logger } = this.#options;
    if (!this.isUnderWay) return false;
    logger.error({ reason, detail }, `the switch to cluster mode failed, and is undone: ${detail}`);
    try {
      await this.goBack();
      this.#store({ failure: { atMs: clock.nowMs(), reason, detail } });
      return true;
    } catch (error) {
      logger.error({ error: errorMessage(error) }, 'the switch could not be undone');
      return false;
    }
  }

  forget(): void {
    removeDataFile(this.#options.dataDir, 'switch.json');
    this.#record = undefined;
  }

  /** Follows the first start in cluster mode, and calls `ended` once the switch has succeeded or was undone. */
  watch(view: () => ClusterView | undefined, ended: (hasSucceeded: boolean) => void): Timer {
    const { clock, logger } = this.#options;
    let startedMs = clock.monotonicMs();
    let completeMs = startedMs;
    const timer = every(clock, pollIntervalMs, () => {
      const nowMs = clock.monotonicMs();
      const { leader, problem, etcd, replicas = [] } = view() ?? {};
      if (leader !== undefined && problem === undefined && etcd?.state === 'answering') {
        timer.cancel();
        this.forget();
        logger.info({ leader: leader.node }, 'the switch to cluster mode is complete');
        ended(true);
        return;
      }
      const alive = replicas.filter(({ status }) => status === 'alive').length;
      // Cut off from both others, one of which probably leads: working alone would make two writers.
      if (alive === 1) startedMs = completeMs = nowMs;
      if (alive >= 3) completeMs = nowMs;
      const isLost = nowMs - completeMs >= machinesTimeoutMs;
      if (!isLost && nowMs - startedMs < joinTimeoutMs) return;
      timer.cancel();
      const away = replicas.filter(({ status }) => status !== 'alive').map(({ node }) => node);
      const undone = isLost
        ? this.abandon('machines', away.join(', '))
        : this.abandon('etcd', etcd?.detail ?? '');
      void undone.then((isUndone) => isUndone && ended(false));
    });
    return timer;
  }

  #store(record: ContentOf<'switch.json'>): void {
    writeJson(this.#options.dataDir, 'switch.json', record);
    this.#record = record;
  }
}
