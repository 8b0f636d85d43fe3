// The page's other side: the desktop shell where the preload script left its bridge, else the web
// server that the page came from. Both offer the same contract (proto/ipc/contract.ts).

import { untrack } from 'svelte';
import {
  daemonContract,
  desktopContract,
  type DaemonClient,
  type DesktopClient,
} from '../../proto/ipc/contract.ts';
import { bridgeClient, type HostBridge } from '../../proto/ipc/bridge.ts';
import type { Target } from '../../proto/control/transport.ts';
import { commandForManager } from '../../proto/status/why-command.ts';
import { daemonState } from './daemon-state.svelte.ts';
import { slowness } from './slowness.svelte.ts';
import { target } from './target.ts';
import { createWebClient, signOut } from './web-client.ts';
import { unsaved } from './unsaved.svelte.ts';

export interface Host {
  /** Of the site that is shown. */
  readonly daemon: DaemonClient;
  /** Only in the desktop shell, and not at a managed site, because it acts on this machine's daemon and files. */
  readonly desktop: DesktopClient | undefined;
  /** What the desktop shell does for any site. */
  readonly shell:
    | Pick<
        DesktopClient,
        | 'settings'
        | 'watchSettings'
        | 'changeSettings'
        | 'openHelp'
        | 'endSamples'
        | 'previewBundle'
        | 'saveBundle'
        | 'openProgram'
        | 'readProgram'
        | 'signProgram'
        | 'signOrder'
        | 'upgradeKey'
        | 'saveRecoveryFile'
      >
    | undefined;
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
  const shell = bridge && bridgeClient('desktop', desktopContract, bridge);
  return {
    daemon: slowness.watch(target === undefined ? daemonAt(undefined) : managedDaemon(target)),
    desktop: target === undefined ? shell : undefined,
    shell,
    signOut: bridge === undefined ? signOut : undefined,
  };
}

/** Returns the client of a managed site, or without one, of the page's own daemon. */
export function daemonAt(at: Target | undefined): DaemonClient {
  return clientFor(() => at);
}

/** The syncer whose state is shown. A change and its restart must reach that one, even if another leads by then. */
export function shownMachine(): Target | undefined {
  return target && { node: untrack(() => daemonState.state?.identity?.node), ...target };
}

function managedDaemon(at: Target): DaemonClient {
  const machine = clientFor(shownMachine);
  return {
    ...machine,
    // If that syncer goes away, another of the site is shown, unless a draft or a switch is meant for this one.
    watchState: clientFor(() =>
      untrack(() => (unsaved.settings ? shownMachine() : { node: unsaved.switching, ...at })),
    ).watchState,
    async why(request) {
      const answer = await machine.why(request);
      if (answer.action === undefined) return answer;
      const command = commandForManager(answer.action, request.subject, at.site);
      return { ...answer, action: { ...answer.action, command } };
    },
  };
}

function clientFor(at: () => Target | undefined): DaemonClient {
  const bridge = window.syncerHost;
  const own =
    bridge === undefined ? createWebClient() : bridgeClient('daemon', daemonContract, bridge);
  type Method = (body: object, ...listeners: unknown[]) => unknown;
  const methods = Object.entries(own).map(([name, send]): [string, Method] => [
    name,
    (body, ...listeners) => (send as Method)({ ...body, at: at() }, ...listeners),
  ]);
  return Object.fromEntries(methods) as unknown as DaemonClient;
}
