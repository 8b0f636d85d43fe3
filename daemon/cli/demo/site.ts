// One site of the demo: a lab registry and a syncer, both in this process.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { controlAddress } from '../../../proto/control/address.ts';
import { connectControl } from '../../../proto/control/client.ts';
import { findPage } from '../../api/web/page-files.ts';
import { loadConfig } from '../../config/load.ts';
import { thisMachine } from '../../config/machine.ts';
import { startLabRegistry, type LabRegistry } from '../../lab/lab.ts';
import { LogRing } from '../../../proto/log/log-ring.ts';
import { systemClock } from '../../support/clock.ts';
import { silentLogger } from '../../support/logger.ts';
import { createSyncer } from '../../app/syncer.ts';
import { createConfigAccess } from '../../config/live/access.ts';
import { loadChecked } from '../../app/load-checked.ts';
import type { DemoLink } from './link.ts';

const version = 'demo';

export interface DemoSite {
  readonly cluster: string;
  readonly url: string;
  readonly gossip: string;
  /** Returns a link that opens the syncer's page once. */
  pageLink(): Promise<string>;
  /** Stops it, and then deletes its files: Windows cannot delete them while they are open. */
  close(): Promise<void>;
}

/**
 * Starts a site on free ports of the loopback address; `seed` is the gossip address of another
 * site, if any.
 */
export async function startDemoSite(
  cluster: string,
  seed: string | undefined,
  link: DemoLink,
): Promise<DemoSite> {
  const lab = await startLabRegistry({ name: `sc-${cluster}` });
  const dataDir = await mkdtemp(join(tmpdir(), `syncer-demo-${cluster}-`));
  try {
    let rpcPort: number | undefined = undefined;
    const syncer = demoSyncer(await link.forward(() => rpcPort), {
      'sc-addr': lab.url,
      'cluster-name': cluster,
      node: `${cluster}-${process.pid}`,
      'data-dir': dataDir,
      ...(seed === undefined ? {} : { 'join-addr': seed }),
    });
    const { gossip, rpc } = await syncer.start();
    rpcPort = Number(rpc.split(':')[1]);
    return {
      cluster,
      url: lab.url,
      gossip,
      async pageLink() {
        // Throws the reason if there is no page.
        findPage();
        const client = await connectControl(controlAddress(dataDir), { version });
        const { url } = await client.call('makeUiLink', { role: '' }).finally(() => client.close());
        return url;
      },
      async close() {
        await syncer.stop();
        await clear(lab, dataDir);
      },
    };
  } catch (error) {
    await clear(lab, dataDir);
    throw error;
  }
}

async function clear(lab: LabRegistry, dataDir: string): Promise<void> {
  await lab.close();
  await rm(dataDir, { recursive: true, force: true, maxRetries: 5 });
}

/** A fresh checkout has no page, and the demo must run there too. */
function isPageBuilt(): boolean {
  try {
    findPage();
    return true;
  } catch {
    return false;
  }
}

function demoSyncer(
  forwardedRpcPort: number,
  flags: Readonly<Record<string, string>>,
): ReturnType<typeof createSyncer> {
  const anyPort = '127.0.0.1:0';
  const input = {
    flags: {
      'bind-addr': anyPort,
      'rpc-addr': anyPort,
      ...(isPageBuilt() ? { 'ui-addr': anyPort } : {}),
      profile: 'local',
      ...flags,
    },
    // Ignores the environment, so that the demo is the same on every machine.
    environment: {},
    readFile: () => '',
    machine: thisMachine({}),
  };
  const loaded = loadConfig(input);
  if (loaded.config === undefined) throw new Error(JSON.stringify(loaded.problems));
  return createSyncer(loaded.config, {
    version,
    clock: systemClock,
    forwardedRpcPort,
    logger: silentLogger,
    logs: new LogRing(),
    configAccess: createConfigAccess({
      load: loadChecked,
      input,
      loaded,
      onApplied: () => undefined,
    }),
  });
}
