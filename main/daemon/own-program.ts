// How this program runs its own daemon: arguments, the key for secrets, the system's proxy.

import path from 'node:path';
import { session } from 'electron';
import type { Layout } from '../layout.ts';
import { systemKeychain } from '../secrets/keychain.ts';
import { openSealingKey, rememberKey } from '../secrets/sealing-key.ts';
import { createLauncher, type DaemonProgram, type Launcher } from './launcher.ts';
import { proxyUrlsOf } from './proxy-urls.ts';
import type { DaemonPaths } from './paths.ts';
import { withTerminalPath } from './terminal-path.ts';

export function ownLauncher(layout: Layout, paths: DaemonPaths, profile: string): Launcher {
  const openKey = rememberKey(() =>
    openSealingKey(path.join(profile, 'secrets.key'), systemKeychain, Date.now()),
  );
  const common = {
    node: layout.node,
    entry: layout.daemonEntry,
    args: ['daemon', '--config', paths.configFile, '--data-dir', paths.dataDirectory],
    // The proxy is not passed as HTTPS_PROXY, because it depends on the address and on the network.
    systemProxy: async (url: string) => proxyUrlsOf(await session.defaultSession.resolveProxy(url)),
  };
  const launcherWith = async (environment: DaemonProgram['environment']): Promise<Launcher> => {
    const key = await openKey();
    return createLauncher({ ...common, environment, sealingKey: () => key });
  };
  let ofDaemon: Promise<DaemonProgram['environment']> | undefined;
  return {
    async launch(hooks) {
      ofDaemon ??= withTerminalPath(process.env, process.platform);
      return (await launcherWith(await ofDaemon)).launch(hooks);
    },
    // Commands log in to no registry, so they need not wait for the user's shell.
    run: async (args) => (await launcherWith(process.env)).run(args),
  };
}

/** The sample sites get neither the key nor a proxy. With `--json`, they serve no page to browsers. */
export function samplesLauncher(layout: Layout, folder: string): Launcher {
  return createLauncher({
    node: layout.node,
    entry: layout.daemonEntry,
    args: ['demo', '--json', '--data-dir', folder],
    environment: process.env,
    sealingKey: () => undefined,
    systemProxy: async () => [],
  });
}
