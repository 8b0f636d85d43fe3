// One syncer's side of an upgrade from afar: it takes a signed version, switches to it, and as that version awaits its confirmation.

import path from 'node:path';
import { SyncerError } from '../../proto/errors.ts';
import type {
  FilePiece,
  MissingFiles,
  SignedManifest,
  UndoneUpgrade,
  UpgradeTrial,
} from '../../proto/gen/syncer/control/v1/upgrade.ts';
import type { Manifest } from '../../proto/program/manifest.ts';
import { bytesOf } from '../../proto/program/send.ts';
import type { Environment } from '../../proto/service/paths.ts';
import { dataPath } from '../store/data-dir/table.ts';
import { storeFormat } from '../store/sqlite/migrations.ts';
import { sleep, type Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import { assemble, changedFiles, checkProgram } from './assemble.ts';
import { regressionsOf, type Health } from './health.ts';
import {
  Inbox,
  removeOthers,
  requireSpace,
  unwritable,
  writingTo,
  type Expected,
} from './inbox.ts';
import {
  keysFile,
  pinnedKeys,
  programFolderOf,
  runningProgram,
  unsupported,
} from './installation.ts';
import type { Heartbeat, ProgramFolder } from './program-folder.ts';
import { forgetUndone, readSwitch, readUndone, requestTrial } from './records.ts';
import { verifyManifest, type Verified } from './verify.ts';

export interface UpgradesOptions {
  readonly dataDir: string;
  readonly version: string;
  readonly environment: Environment;
  readonly revokedKeys: () => readonly string[];
  /** Whether revocations may be missing. */
  readonly areKeysSuspended?: () => boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

const heartbeatMs = 500;
const notMeasured = { registry: true, replicas: false, sites: [], errors: [] };

export class Upgrades {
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
      healthyMs: Math.max(0, this.#options.clock.monotonicMs() - healthySinceMs),
    };
  }

  get undone(): UndoneUpgrade | undefined {
    return this.#undone;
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
    const { manifest } = this.#verify(signed);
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
   * Builds and checks the version, and asks the starter for its trial. The daemon then has to stop. `healthBefore` is called
   * last, and may refuse.
   */
  async prepare(
    signed: SignedManifest | undefined,
    healthBefore: () => Promise<Health>,
  ): Promise<string> {
    const { manifest, folder } = this.#verify(signed);
    const { dataDir, version: from } = this.#options;
    const target = folder.at(manifest.version);
    this.#isSwitching = true;
    try {
      await this.#cleaned;
      await requireSpace(dataDir, sizeOfProgram(manifest));
      await assemble(manifest, { running: runningProgram(), inbox: this.#inbox, target });
      await checkProgram(target, process.argv.slice(3));
      const health = await healthBefore();
      // The key may have been revoked meanwhile.
      const record = { from, health, signers: this.#manifestOf(signed, folder).signers };
      await writingTo(target, async () => requestTrial(folder, manifest.version, record));
      this.#undone = undefined;
      return manifest.version;
    } catch (error) {
      this.#isSwitching = false;
      this.#cleanUp(folder);
      throw error;
    }
  }

  /** While this version is on trial, tells the starter how it is doing. Rejects when `signal` aborts. */
  async watchTrial(health: () => Promise<Health>, signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    const before = this.#folder && readSwitch(this.#folder)?.health;
    // Without that record, nothing can be confirmed, and the starter goes back.
    for (const trial = this.#trial; trial !== undefined && trial === this.#trial && before;) {
      const regressions = (trial.regressions = regressionsOf(before, await health()));
      trial.healthySinceMs = regressions
        ? Infinity
        : Math.min(trial.healthySinceMs, clock.monotonicMs());
      const heartbeat: Heartbeat = { isWorking: regressions?.registry !== true, regressions };
      process.send?.(heartbeat, () => undefined);
      await sleep(clock, heartbeatMs, signal);
    }
  }

  /** Returns false if that version was confirmed before. */
  confirm(version: string): boolean {
    const [folder, trial] = [this.#folder, this.#trial];
    if (folder === undefined || version !== this.#options.version || trial?.regressions)
      throw new SyncerError('upgrade.not-healthy', { version });
    if (trial === undefined) return false;
    const signers = readSwitch(folder)?.signers ?? [];
    if (!this.trustedKeys.some((key) => signers.includes(key)))
      throw new SyncerError('upgrade.revoked', { key: signers.join(', ') });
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

  #verify(signed: SignedManifest | undefined): { manifest: Manifest; folder: ProgramFolder } {
    const folder = this.#folder;
    if (folder === undefined) throw unsupported(this.#options.environment);
    if (this.#isSwitching || this.#trial) throw new SyncerError('upgrade.busy', { why: 'upgrade' });
    return { manifest: this.#manifestOf(signed, folder).manifest, folder };
  }

  #manifestOf(signed: SignedManifest | undefined, folder: ProgramFolder): Verified {
    const { version, revokedKeys, areKeysSuspended } = this.#options;
    if (areKeysSuspended?.() === true) throw new SyncerError('store.unconfirmed');
    return verifyManifest(signed, {
      pinned: this.pinnedKeys,
      revoked: revokedKeys(),
      versions: [version, folder.versionAt('current') ?? version],
      processor: process.arch,
      storeFormat,
    });
  }

  /** Spares the running version and the one before it. What was sent for a failed upgrade stays for its repetition. */
  #cleanUp(folder: ProgramFolder, more?: () => Promise<void>): void {
    const records = ['current', 'tried', 'switch.json', 'undone.json'];
    const versions = [this.#options.version, folder.versionAt('current'), readSwitch(folder)?.from];
    this.#cleaned = this.#cleaned
      .then(() => removeOthers(folder.path, [...records, ...versions]))
      .then(() => removeOthers(path.dirname(folder.path), [path.basename(folder.path), 'inbox']))
      .then(more)
      .catch((error: unknown) =>
        this.#options.logger.warn({ error: String(error) }, 'former programs could not be deleted'),
      );
  }
}

function sizeOfProgram({ files }: Manifest): number {
  return files.reduce((sum, { size }) => sum + size, 0);
}
