// One syncer's side of an upgrade from afar: it takes a signed version, switches to it, and as that version awaits its confirmation.

import path from 'node:path';
import { SyncerError } from '../../proto/errors.ts';
import type {
  FilePiece,
  FormerVersion,
  MissingFiles,
  SignedManifest,
  SignedOrder,
  StartUpgradeRequest,
  UndoneUpgrade,
  UpgradeTrial,
} from '../../proto/gen/syncer/control/v1/upgrade.ts';
import { isNewer, type Manifest } from '../../proto/program/manifest.ts';
import { bytesOf } from '../../proto/program/send.ts';
import { writesFail } from '../../proto/program/upgrade-text.ts';
import type { Environment } from '../../proto/service/paths.ts';
import type { Health } from '../store/data-dir/health-schema.ts';
import { dataPath } from '../store/data-dir/table.ts';
import { storeFormat } from '../store/sqlite/migrations.ts';
import { sleep, type Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import { assemble, changedFiles, checkProgram } from './assemble.ts';
import {
  abandon,
  abandonedFile,
  abandonedVersion,
  formerVersion,
  linkPackage,
  predecessorOf,
} from './former.ts';
import { compareWith, partsOfProgram, type Examined } from './health.ts';
import { Inbox, removeOthers, requireSpace, unwritable, type Expected } from './inbox.ts';
import { keysFile, pinnedKeys, programFolderOf, unsupported } from './installation.ts';
import { Orders } from './orders.ts';
import {
  runningProgram,
  packageVariable,
  type Heartbeat,
  type ProgramFolder,
} from './program-folder.ts';
import { forgetUndone, readSwitch, readUndone, requestTrial } from './records.ts';
import { verifyManifest, type Keys, type Verified } from './verify.ts';

export interface UpgradesOptions {
  readonly dataDir: string;
  readonly site: string;
  readonly node: string;
  readonly version: string;
  readonly environment: Environment;
  readonly revokedKeys: () => readonly string[];
  /** Whether revocations may be missing. */
  readonly areKeysSuspended?: () => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A change of the version that a trusted key has allowed. */
interface Switch {
  readonly version: string;
  readonly signers: readonly string[];
  /** Puts the program there, and checks it. */
  readonly build: (target: string) => Promise<void>;
}

const heartbeatMs = 500;
const notMeasured = { registry: true, replicas: false, manager: false, sites: [], errors: [] };

export class Upgrades {
  readonly orders: Orders;
  readonly #options: UpgradesOptions;
  readonly #folder: ProgramFolder | undefined;
  readonly #inbox: Inbox;
  #offered: readonly Expected[] = [];
  #cleaned = Promise.resolve();
  #trial: { regressions: UpgradeTrial['regressions']; healthySinceMs: number } | undefined;
  #undone: UndoneUpgrade | undefined;
  #isSwitching = false;

  constructor(options: UpgradesOptions) {
    const { dataDir, version, environment } = options;
    const folder = programFolderOf(dataDir, environment);
    this.#options = options;
    this.#folder = folder;
    this.orders = new Orders(options.clock);
    this.#inbox = new Inbox(path.join(dataPath(dataDir, 'programs'), 'inbox'));
    if (folder?.versionAt('tried') === version)
      this.#trial = { regressions: notMeasured, healthySinceMs: Infinity };
    else if (folder !== undefined) {
      this.#undone = readUndone(folder);
      this.#cleanUp(folder);
    }
  }

  get isSwitching(): boolean {
    return this.#isSwitching;
  }

  get trial(): UpgradeTrial | undefined {
    if (this.#trial === undefined) return undefined;
    const { regressions, healthySinceMs } = this.#trial;
    return {
      regressions,
      from: (this.#folder && readSwitch(this.#folder)?.from) ?? '',
      healthyMs: Math.max(0, this.#options.clock.monotonicMs() - healthySinceMs),
    };
  }

  get undone(): UndoneUpgrade | undefined {
    return this.#undone;
  }

  get former(): FormerVersion | undefined {
    return this.#folder && formerVersion(this.#folder, this.#options.version);
  }

  get abandoned(): string | undefined {
    return this.#folder && abandonedVersion(this.#folder);
  }

  /** Read each time, so that root can pin a key without a restart. */
  get pinnedKeys(): readonly string[] {
    return pinnedKeys(keysFile(this.#options.environment));
  }

  get trustedKeys(): readonly string[] {
    if (this.#options.areKeysSuspended?.() === true) return [];
    return this.pinnedKeys.filter((key) => !this.#options.revokedKeys().includes(key));
  }

  /** Returns what the manager has to send. Rejects with the reason why this version would not be run. */
  async offer(signed: SignedManifest | undefined, isDryRun: boolean): Promise<MissingFiles> {
    const { manifest } = this.#verify(signed, this.#idleFolder());
    await this.#cleaned;
    const changed = await changedFiles(manifest, runningProgram());
    const missing = { ranges: await this.#inbox.missing(changed) };
    await requireSpace(this.#options.dataDir, sizeOfProgram(manifest) + bytesOf(missing));
    if (!isDryRun) await this.#inbox.keepOnly((this.#offered = changed));
    return missing;
  }

  async receive(piece: FilePiece): Promise<void> {
    const file = this.#offered.find(({ sha256 }) => sha256 === piece.sha256);
    if (file === undefined) throw new SyncerError('upgrade.not-offered');
    await this.#inbox.receive(piece, file);
  }

  /**
   * Builds the signed version, or without one takes the former, checks it, and asks the starter for its trial. The daemon then
   * has to stop. `healthBefore` is called last, and may refuse.
   */
  async prepare(
    request: StartUpgradeRequest,
    healthBefore: () => Promise<Health>,
  ): Promise<string> {
    const folder = this.#idleFolder();
    const { version, signers, build } =
      request.signed === undefined ? this.#wayBack(folder, request) : this.#wayUp(folder, request);
    const from = this.#options.version;
    const target = folder.at(version);
    this.#isSwitching = true;
    try {
      await this.#cleaned;
      await build(target);
      const health = await healthBefore();
      // The key may have been revoked meanwhile.
      this.#requireTrusted(signers);
      const record = { from, storeFormat, earlier: predecessorOf(folder, from), health, signers };
      try {
        if (isNewer(from, version)) abandon(folder, from);
        requestTrial(folder, version, record);
      } catch (cause) {
        throw unwritable(folder.path, cause);
      }
      this.#undone = undefined;
      return version;
    } catch (error) {
      this.#isSwitching = false;
      this.#cleanUp(folder);
      throw error;
    }
  }

  /** While this version is on trial, tells the starter how it is doing. Rejects when `signal` aborts. */
  async watchTrial(site: Examined, signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    const before = this.#folder && readSwitch(this.#folder)?.health;
    // Without that record, nothing can be confirmed, and the starter goes back.
    if (before === undefined) return;
    const regressionsAt = compareWith(before, partsOfProgram, clock);
    for (const trial = this.#trial; trial !== undefined && trial === this.#trial;) {
      const regressions = (trial.regressions = await regressionsAt(site));
      const { registry = false, replicas = false, errors = [] } = regressions ?? {};
      // A site that goes missing may turn out to have failed by itself, and the trial has no time to begin again.
      if (registry || replicas || errors.length > 0) trial.healthySinceMs = Infinity;
      else if (regressions === undefined)
        trial.healthySinceMs = Math.min(trial.healthySinceMs, clock.monotonicMs());
      const isWorking = !registry && !errors.includes(writesFail);
      process.send?.({ isWorking, regressions } satisfies Heartbeat, () => undefined);
      await sleep(clock, heartbeatMs, signal);
    }
  }

  /** Returns false if that version was confirmed before. */
  confirm(version: string): boolean {
    const [folder, trial] = [this.#folder, this.#trial];
    if (folder === undefined || version !== this.#options.version || trial?.regressions)
      throw new SyncerError('upgrade.not-healthy', { version });
    if (trial === undefined) return false;
    this.#requireTrusted(readSwitch(folder)?.signers ?? []);
    try {
      folder.move('tried', 'current');
    } catch (cause) {
      throw unwritable(folder.path, cause);
    }
    this.#trial = undefined;
    this.#cleanUp(folder, () => this.#inbox.keepOnly([]));
    return true;
  }

  dismissUndone(): void {
    if (this.#folder !== undefined && this.#undone !== undefined) forgetUndone(this.#folder);
    this.#undone = undefined;
  }

  #idleFolder(): ProgramFolder {
    if (this.#folder === undefined) throw unsupported(this.#options.environment);
    if (this.#isSwitching || this.#trial) throw new SyncerError('upgrade.busy', { why: 'upgrade' });
    return this.#folder;
  }

  #wayUp(folder: ProgramFolder, { signed, order }: StartUpgradeRequest): Switch {
    const { manifest, signers } = this.#verify(signed, folder);
    const { version } = manifest;
    const abandoned = abandonedVersion(folder);
    // The signature of that file may be from before the operator gave it up.
    const needsOrder = abandoned !== undefined && !isNewer(version, abandoned);
    if (needsOrder && order === undefined)
      throw new SyncerError('upgrade.abandoned', { version, abandoned });
    const build = async (target: string): Promise<void> => {
      await requireSpace(this.#options.dataDir, sizeOfProgram(manifest));
      await assemble(manifest, { running: runningProgram(), inbox: this.#inbox, target });
      await checkProgram(target, process.argv.slice(3));
    };
    return { version, build, signers: needsOrder ? this.#takeOrder(order, version) : signers };
  }

  #wayBack(folder: ProgramFolder, { order }: StartUpgradeRequest): Switch {
    const { version = '', obstacle = 'none' } = this.former ?? {};
    if (obstacle !== '') throw new SyncerError('upgrade.no-way-back', { version, why: obstacle });
    const build = (target: string): Promise<void> => {
      linkPackage(folder, version, this.#options.environment[packageVariable] ?? '');
      return checkProgram(target, process.argv.slice(3));
    };
    return { version, build, signers: this.#takeOrder(order, version) };
  }

  #takeOrder(order: SignedOrder | undefined, to: string): readonly string[] {
    const { site, node, version: from } = this.#options;
    return this.orders.take(
      order ?? { challenge: '', signature: undefined },
      { site, node, from, to },
      this.#keys(),
    );
  }

  #verify(signed: SignedManifest | undefined, folder: ProgramFolder): Verified {
    const { version } = this.#options;
    return verifyManifest(signed, {
      ...this.#keys(),
      versions: [version, folder.versionAt('current') ?? version],
      processor: process.arch,
      storeFormat,
    });
  }

  #keys(): Keys {
    const { revokedKeys, areKeysSuspended } = this.#options;
    if (areKeysSuspended?.() === true) throw new SyncerError('store.unconfirmed');
    return { pinned: this.pinnedKeys, revoked: revokedKeys() };
  }

  #requireTrusted(signers: readonly string[]): void {
    if (!this.trustedKeys.some((key) => signers.includes(key)))
      throw new SyncerError('upgrade.revoked', { key: signers.join(', ') });
  }

  /** Spares the running version and the one before it. What was sent for a failed upgrade stays for its repetition. */
  #cleanUp(folder: ProgramFolder, more?: () => Promise<void>): void {
    const { version } = this.#options;
    const records = ['current', 'tried', 'switch.json', 'undone.json'];
    const versions = [
      version,
      folder.versionAt('current'),
      predecessorOf(folder, version)?.version,
    ];
    const shared = [path.basename(folder.path), 'inbox', abandonedFile];
    this.#cleaned = this.#cleaned
      .then(() => removeOthers(folder.path, [...records, ...versions]))
      .then(() => removeOthers(path.dirname(folder.path), shared))
      .then(more)
      .catch((error: unknown) =>
        this.#options.logger.warn({ error: String(error) }, 'former programs could not be deleted'),
      );
  }
}

function sizeOfProgram({ files }: Manifest): number {
  return files.reduce((sum, { size }) => sum + size, 0);
}
