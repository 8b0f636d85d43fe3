// One site of the demo: a lab registry and a syncer, both in this process and on loopback.

import { writeFile } from 'node:fs/promises';
import { controlAddress } from '../../../proto/control/address.ts';
import { connectControl, type ControlClient } from '../../../proto/control/client.ts';
import type { DemoAccess } from '../../api/control/demo.ts';
import { configOf, loadChecked } from '../../app/load-checked.ts';
import { runDaemon } from '../../app/run-daemon.ts';
import type { SyncerAddresses } from '../../app/syncer.ts';
import type { ConfigInput } from '../../config/input.ts';
import { readConfigText } from '../../../proto/system/read-config-text.ts';
import { startLabRegistry, type LabRegistry } from '../../lab/lab.ts';
import { readAddress } from '../../support/address.ts';
import { systemClock } from '../../support/clock.ts';
import { dataPath } from '../../store/data-dir/table.ts';
import type { DemoLink } from './link.ts';

export interface DemoSiteOptions {
  readonly cluster: string;
  /** An empty folder. */
  readonly dataDir: string;
  readonly version: string;
  readonly servesPage?: boolean;
  /** Makes it an edge, which nobody can connect to, and which dials only this site. */
  readonly hub?: string;
  readonly link: DemoLink;
  readonly demo: DemoAccess;
}

export interface DemoSite {
  readonly cluster: string;
  readonly node: string;
  readonly dataDir: string;
  readonly lab: LabRegistry;
  /** Where the other sites reach its syncer. It stays the same after a stop. */
  readonly address: string;
  readonly isRunning: boolean;
  startSyncer(): Promise<void>;
  stopSyncer(): Promise<void>;
  pageLink(): Promise<string>;
  allowManager(site: string): Promise<void>;
}

const anyPort = '127.0.0.1:0';
/** The addresses of the sample instances are made up, so nothing may dial them. */
const settings = 'reach:\n  try: [off]\nlog:\n  file: false\n';

/** Starts the registry. The syncer is started later, when it is a member of the pool. */
export async function openDemoSite(options: DemoSiteOptions): Promise<DemoSite> {
  const { cluster, dataDir, version, link, demo, hub } = options;
  const node = `${cluster}-1`;
  const configFile = dataPath(dataDir, 'settings.yaml');
  const ofEdge = hub === undefined ? '' : `peers:\n  relayThrough: [${hub}]\n`;
  await writeFile(configFile, settings + ofEdge, { mode: 0o600 });
  let running: { readonly rpcPort: number; stop(): Promise<unknown> } | undefined;
  const address = `127.0.0.1:${await link.forward(() => (hub === undefined ? running?.rpcPort : undefined))}`;
  const lab = await startLabRegistry({ name: `sc-${cluster}`, historyLimit: 1_000 });
  const input: ConfigInput = {
    flags: {
      config: configFile,
      'data-dir': dataDir,
      'cluster-name': cluster,
      node,
      'sc-addr': lab.url,
      'bind-addr': anyPort,
      'rpc-addr': anyPort,
      'rpc-advertise-addr': address,
      ...(options.servesPage === true && { 'ui-addr': anyPort }),
    },
    // The demo sees neither the variables nor the state of a real syncer on this machine.
    environment: {},
    machine: { hostname: node, stateRoot: dataDir },
    readFile: readConfigText,
  };
  const ask = async <Answer>(send: (client: ControlClient) => Promise<Answer>): Promise<Answer> => {
    const client = await connectControl(controlAddress(dataDir), { version });
    return send(client).finally(() => client.close());
  };

  return {
    cluster,
    node,
    dataDir,
    lab,
    address,
    get isRunning() {
      return running !== undefined;
    },
    async startSyncer() {
      if (running !== undefined) return;
      const loaded = loadChecked(input);
      const stopping = new AbortController();
      const ready = Promise.withResolvers<SyncerAddresses>();
      const ended = runDaemon({
        config: configOf(loaded),
        loaded,
        input,
        version,
        clock: systemClock,
        interrupt: stopping.signal,
        logOutput: { write: () => undefined },
        onReady: ready.resolve,
        demo,
      }).catch(ready.reject);
      running = {
        rpcPort: Number(readAddress((await ready.promise).rpc).port),
        stop() {
          stopping.abort();
          return ended;
        },
      };
    },
    async stopSyncer() {
      await running?.stop();
      running = undefined;
    },
    pageLink: () => ask(async (client) => (await client.call('makeUiLink', { role: '' })).url),
    async allowManager(site) {
      const grant = { site, role: 'administrator', dryRun: false, key: '' };
      await ask((client) => client.call('allowManager', grant));
    },
  };
}
