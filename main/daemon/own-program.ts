// How this program runs its own daemon: arguments, the key for secrets, the system's proxy.

import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { app, session } from 'electron';
import type { Layout } from '../layout.ts';
import { systemKeychain } from '../secrets/keychain.ts';
import { openSealingKey } from '../secrets/sealing-key.ts';
import { nodeLauncher, utilityLauncher, type DaemonProgram, type Launcher } from './launcher.ts';
import { proxyUrlsOf } from './messages.ts';
import type { DaemonPaths } from './paths.ts';
import { withTerminalPath } from './terminal-path.ts';

export function ownLauncher(layout: Layout, paths: DaemonPaths, profile: string): Launcher {
  /** Requested again until there is one, because the keychain may be unlocked later. */
  let sealingKey: string | undefined;
  const program: DaemonProgram = {
    entry: layout.daemonEntry,
    args: ['daemon', '--config', paths.configFile, '--data-dir', paths.dataDirectory],
    // The proxy is not passed as HTTPS_PROXY, because it depends on the address and on the network.
    environment: process.env,
    systemProxy: async (url) => proxyUrlsOf(await session.defaultSession.resolveProxy(url)),
    sealingKey: () =>
      (sealingKey ??= openSealingKey(
        path.join(profile, 'secrets.key'),
        systemKeychain,
        Date.now(),
      )),
  };
  const launcherWith = (environment: DaemonProgram['environment']): Launcher =>
    app.isPackaged
      ? utilityLauncher({ ...program, environment }, layout.utilityHost)
      : nodeLauncher({ ...program, environment }, pathToFileURL(layout.followParent).href);
  let ofDaemon: Promise<Launcher> | undefined;
  return {
    async launch(hooks) {
      ofDaemon ??= withTerminalPath(program.environment, process.platform).then(launcherWith);
      return (await ofDaemon).launch(hooks);
    },
    // Commands log in to no registry, so they need not wait for the user's shell.
    run: (args) => launcherWith(program.environment).run(args),
  };
}
