// What the steps of a move share: the record, the second daemon, the setting, and waiting.

import { SyncerError } from '../../proto/errors.ts';
import { applyEdits } from '../config/live/edit.ts';
import { hasPool, readPool } from '../mesh/trust/pool-file.ts';
import type { Move } from '../model/move.ts';
import type { Person } from '../model/person.ts';
import { namingSites, type Reason } from '../model/reason.ts';
import { hostPort, isWildcard } from '../support/address.ts';
import { sleep } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import type { PeerStatus } from '../sync/types.ts';
import type { ControlParts } from '../app/control-parts.ts';
import type { StartContext } from '../app/start-context.ts';
import {
  readMoveRecord,
  secondDirectory,
  updateMoveRecord,
  type MoveRecord,
  type RunningMove,
} from './record.ts';
import { SecondDaemon } from './second-daemon.ts';
import { carrySettings, predecessorsOfNewSite } from './second-settings.ts';
import { shareWithSecond } from './shared-decisions.ts';

const pollIntervalMs = 200;
const answerTimeoutMs = 45_000;

export class MoveRun {
  readonly context: StartContext;
  readonly parts: ControlParts;
  readonly logger: Logger;
  readonly #stopping = new AbortController();
  #record: MoveRecord;
  #second: SecondDaemon | undefined;
  #isBusy = false;

  /** Throws `data-dir.unusable`. */
  constructor(context: StartContext, parts: ControlParts) {
    this.context = context;
    this.parts = parts;
    this.logger = context.loggerOf('move');
    this.#record = readMoveRecord(context.config.dataDir);
  }

  get record(): MoveRecord {
    return this.#record;
  }

  get second(): SecondDaemon | undefined {
    return this.#second;
  }

  /** `finishing`, `cancelling`, or empty. */
  get ending(): string {
    const phase = this.#record.current?.phase ?? 'running';
    if (phase === 'starting' || phase === 'running') return '';
    return phase === 'cancelling' ? phase : 'finishing';
  }

  get isStopping(): boolean {
    return this.#stopping.signal.aborted;
  }

  remember(current: RunningMove | undefined, more: Partial<MoveRecord> = {}): void {
    // The next run of this process may have begun.
    this.#stopping.signal.throwIfAborted();
    this.#record = updateMoveRecord(this.context.config.dataDir, { ...more, current });
  }

  /** A plan takes time, during which somebody else may end the move. Throws `move.busy`. */
  requireUnchanged(planned: MoveRecord): void {
    if (this.#record !== planned) throw new SyncerError('move.busy');
  }

  /** The keys `move.*` as they are in force. */
  setting(): Move | undefined {
    return this.parts.engine.status().move;
  }

  /** Replaces the keys `move.*`, except the predecessors. Rejects with the problem of the configuration. */
  async changeSetting(move: Move | undefined): Promise<void> {
    const { config, configAccess } = this.context;
    const since = move?.sinceMs === undefined ? undefined : new Date(move.sinceMs).toISOString();
    const values = { from: move?.from, to: move?.to, since, retired: move?.retired };
    const edits = Object.entries(values).map(([name, value]) => ({ key: `move.${name}`, value }));
    const isEmpty = move === undefined && config.move.succeeds === undefined;
    await applyEdits(configAccess, [
      ...edits,
      ...(isEmpty ? [{ key: 'move', value: undefined }] : []),
    ]);
  }

  /** The move of this daemon, or else one that another site has recorded. Throws `move.none`. */
  move(): Move {
    const { current } = this.#record;
    if (current !== undefined) return { from: current.from.name, to: current.to.name };
    const { cluster, moves = [] } = this.parts.engine.status();
    const move = moves.find(({ from, to }) => from === cluster || to === cluster) ?? moves[0];
    if (move === undefined) throw new SyncerError('move.none');
    return move;
  }

  /** The connected sites, without the other site of the move. */
  thirdSites(other: string): readonly string[] {
    const { peers } = this.parts.engine.status();
    return peers.flatMap(({ cluster, link }) =>
      link === 'connected' && cluster !== other ? [cluster] : [],
    );
  }

  /** The end of a move removes the copies of one side, and a pause keeps their replacements from a third site. */
  pauseRefusal(): SyncerError | undefined {
    const { from, to } = this.move();
    const { exportPausedTo: paused = [] } = this.parts.engine.status();
    const third = namingSites(
      paused === 'all' ? paused : paused.filter((site) => site !== from && site !== to),
    );
    return third && new SyncerError('move.export-paused', third);
  }

  peer(site: string): PeerStatus | undefined {
    return this.parts.engine.status().peers.find(({ cluster }) => cluster === site);
  }

  isConnected(site: string): boolean {
    return this.peer(site)?.link === 'connected';
  }

  /** Where a process on this machine reaches a port of this daemon. */
  localAddress(port: 'gossip' | 'rpc'): string {
    const { host } = this.parts.site.security.listen(this.context.config[port].bind);
    const bound = port === 'rpc' ? this.parts.rpc : this.parts.gossipAddress;
    return hostPort(isWildcard(host) ? '127.0.0.1' : host, bound.port);
  }

  startSecond(site: string): SecondDaemon {
    this.#stopping.signal.throwIfAborted();
    const { context, parts } = this;
    this.appointSuccessor(site);
    try {
      this.shareSettings();
    } catch (error) {
      this.logger.error({ err: error }, `${site} starts without the changed settings of this site`);
    }
    parts.hosts.keepPresent();
    this.#second = new SecondDaemon(context, site, this.localAddress('gossip'), (child) =>
      shareWithSecond(context, parts.coordinator, child),
    );
    return this.#second;
  }

  /** Throws if the files of the second daemon cannot be read or written. */
  shareSettings(): void {
    const { input, config, configAccess } = this.context;
    if (input !== undefined) carrySettings(input, config.dataDir, configAccess.view().values);
  }

  /** Can be repeated, as is needed if the pool is closed during the move. */
  appointSuccessor(site: string): void {
    const { config } = this.context;
    const { directory, security } = this.parts.site;
    const second = secondDirectory(config.dataDir);
    try {
      const key = hasPool(second) ? readPool(second).key : undefined;
      if (key !== undefined) security.pool?.appointSuccessor(key);
      // A cancelled move may have used the name with another key, but we hold this one ourselves.
      if (key && security.pool?.roster.siteOf(key.id) === site) this.parts.engine.acceptKey(site);
    } catch (error) {
      this.logger.warn({ err: error }, `${site} could not sign that it succeeds this site`);
    }
    directory.successors.report(site, predecessorsOfNewSite(config));
  }

  async stopSecond(): Promise<void> {
    await this.#second?.stop();
    this.#second = undefined;
  }

  /** Runs one step at a time. Rejects with `move.busy`. */
  async exclusively<Result>(step: () => Promise<Result>): Promise<Result> {
    if (this.#isBusy) throw new SyncerError('move.busy');
    this.#isBusy = true;
    return step().finally(() => (this.#isBusy = false));
  }

  /** Runs a step that goes on without the request. Returns when it is done, or when a browser would give up. */
  begin(step: () => Promise<void>): Promise<void> {
    const work = this.exclusively(step);
    work.catch((error: unknown) => {
      if (!this.isStopping) this.logger.error({ err: error }, 'a step of the move has failed');
    });
    return Promise.race([work, this.wait(answerTimeoutMs)]);
  }

  /** Rejects if the daemon stops meanwhile. */
  wait(delayMs = pollIntervalMs): Promise<void> {
    return sleep(this.context.clock, delayMs, this.#stopping.signal);
  }

  /** Returns whether it has become true in time. Rejects if the daemon stops meanwhile. */
  async until(isTrue: () => boolean | Promise<boolean>, timeoutMs: number): Promise<boolean> {
    const { clock } = this.context;
    const untilMs = clock.monotonicMs() + timeoutMs;
    while (!(await isTrue())) {
      if (clock.monotonicMs() > untilMs) return false;
      await this.wait();
    }
    return true;
  }

  audit(by: Person, reason: Reason): void {
    const timeMs = this.context.clock.nowMs();
    const about = { cluster: '', service: '', instance: '' };
    this.parts.coordinator.store.audit.append({
      timeMs,
      action: 'configured',
      ...about,
      reason,
      by,
    });
  }

  stop(): Promise<void> {
    this.#stopping.abort(new SyncerError('request.cancelled'));
    return this.stopSecond();
  }
}
