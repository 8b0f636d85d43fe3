// The sites of the demo in one closed pool, and the folder that has all their files.

import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { controlAddress } from '../../../proto/control/address.ts';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { ClosedPool } from '../../mesh/trust/closed-pool.ts';
import { createPool } from '../../mesh/trust/enrolment.ts';
import { joinPool } from '../../mesh/trust/join.ts';
import { systemClock } from '../../support/clock.ts';
import { DemoLink } from './link.ts';
import { openDemoSite, type DemoSite, type DemoSiteOptions } from './site.ts';

const invitationMs = 10 * 60_000;

type Shared = Pick<DemoSiteOptions, 'version' | 'demo'>;

export class DemoPool {
  readonly link = new DemoLink();
  readonly #sites: DemoSite[] = [];
  readonly #folder: string;
  readonly #shared: Shared;

  private constructor(folder: string, shared: Shared) {
    this.#folder = folder;
    this.#shared = shared;
  }

  /** Refuses a folder that exists, because `close` deletes it. Without one, it makes a temporary one. */
  static async create(folder: string | undefined, shared: Shared): Promise<DemoPool> {
    const prefix = join(tmpdir(), 'syncer-demo-');
    try {
      if (folder !== undefined) await mkdir(folder, { mode: 0o700 });
      return new DemoPool(folder ?? (await mkdtemp(prefix)), shared);
    } catch (error) {
      const parameters = { folder: folder ?? prefix, reason: errorMessage(error) };
      throw new SyncerError('demo.folder', parameters, error);
    }
  }

  async add(
    cluster: string,
    kind: Pick<DemoSiteOptions, 'servesPage' | 'hub'> = {},
  ): Promise<DemoSite> {
    const dataDir = join(this.#folder, cluster);
    await mkdir(dataDir, { mode: 0o700 });
    const { link } = this;
    const site = await openDemoSite({ ...this.#shared, ...kind, cluster, dataDir, link });
    this.#sites.push(site);
    return site;
  }

  /** The first site invites and manages the others. Each is a member before its syncer starts, which saves it a restart. */
  async start(): Promise<void> {
    const [first, ...others] = this.#sites;
    if (first === undefined) return;
    createPool(memberOf(first), { isClosed: true, neighbours: [] }, systemClock.nowMs());
    const { inviter } = new ClosedPool(first.dataDir, systemClock);
    const invited = others.map((site) => ({
      site,
      ...inviter.invite([first.address], invitationMs),
    }));
    await first.startSyncer();
    for (const { site, code } of invited) {
      await joinPool(code, memberOf(site), systemClock.nowMs());
      await site.startSyncer();
      await site.allowManager(first.cluster);
    }
  }

  /** Stops everything, and then deletes the files: Windows cannot delete them while they are open. */
  async close(): Promise<void> {
    // One after the other: a site waits for seconds if nobody is left to hear that it leaves.
    for (const site of this.#sites.toReversed()) {
      await site.stopSyncer();
      await site.lab.close();
      // The socket of a folder with a long path is elsewhere.
      const control = controlAddress(site.dataDir);
      if (control.kind === 'socket') await remove(control.directory);
    }
    this.link.close();
    await remove(this.#folder);
  }
}

function memberOf({ cluster: site, node, dataDir }: DemoSite) {
  return { site, node, dataDir, isReplica: false };
}

function remove(folder: string): Promise<void> {
  return rm(folder, { recursive: true, force: true, maxRetries: 5 });
}
