// The page's other side: the desktop shell where the preload script left its bridge, else the web
// server that the page came from. Both offer the same contract (proto/ipc/contract.ts).

import {
  daemonContract,
  desktopContract,
  type DaemonClient,
  type DesktopClient,
} from '../../proto/ipc/contract.ts';
import { bridgeClient, type HostBridge } from '../../proto/ipc/bridge.ts';
import { slowness } from './slowness.svelte.ts';
import { createWebClient, signOut } from './web-client.ts';

export interface Host {
  readonly daemon: DaemonClient;
  /** Only in the desktop shell. */
  readonly desktop: DesktopClient | undefined;
  /** Only in a browser, which somebody has signed in with. */
  readonly signOut: (() => Promise<void>) | undefined;
}

declare global {
  interface Window {
    /** Set by `main/preload.ts`. */
    readonly syncerHost?: HostBridge;
  }
}

/** Returns the host of this page. */
export function findHost(): Host {
  const bridge = window.syncerHost;
  if (bridge === undefined) {
    return { daemon: slowness.watch(createWebClient()), desktop: undefined, signOut };
  }
  return {
    daemon: slowness.watch(bridgeClient('daemon', daemonContract, bridge)),
    desktop: bridgeClient('desktop', desktopContract, bridge),
    signOut: undefined,
  };
}
