// The daemon's own control API and web server, over the data of a scenario.

import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { mkdtemp, rm } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startControlServer } from '../../../daemon/api/control/server.ts';
import { startWebServer, type WebServer } from '../../../daemon/api/web/web-server.ts';
import { controlAddress } from '../../../proto/control/address.ts';
import type { Role } from '../../../proto/control/roles.ts';
import { backendOf } from './backend.ts';
import { recordUndoneChange } from './configuration.ts';
import { fleetOf } from './fleet.ts';
import type { Scenario } from './scenario.ts';
import { situationOf } from './situation.ts';

export interface FakeHost extends AsyncDisposable {
  /** `http://127.0.0.1:PORT` */
  readonly url: string;
  /** Returns a link that signs in one browser, as `syncer ui` does. */
  link(role?: Role): string;
  /** Cuts every connection of the browsers. */
  cut(): void;
}

export interface FakeHostOptions {
  readonly scenario: Scenario;
  /** Folder of the built page. */
  readonly pageFolder: string;
  /** Who may take part in the pool. */
  readonly securityMode?: 'open' | 'closed' | undefined;
  /** Whether a manager's change of the relays was undone. */
  readonly hasUndoneChange?: boolean | undefined;
  /** Whether the site manages the other sites of the scenario. */
  readonly isManager?: boolean | undefined;
  /** The time of day, which then stands still: for pictures that are compared. */
  readonly frozenMs?: number;
  /** 0: any free one. */
  readonly port?: number;
}

/** Starts both servers on this machine only. */
export async function startFakeHost(options: FakeHostOptions): Promise<FakeHost> {
  const { scenario, pageFolder, securityMode = 'closed', frozenMs, port = 0 } = options;
  await using stack = new AsyncDisposableStack();
  const folder = await mkdtemp(join(tmpdir(), 'syncer-host-'));
  stack.defer(() => rm(folder, { recursive: true, force: true }));
  const situation = situationOf(scenario, frozenMs);
  if (options.hasUndoneChange === true) recordUndoneChange(folder);
  const ofBackend = { folder, securityMode, webPort: (): number => web.port };
  const backend = backendOf(situation, ofBackend);
  if (options.isManager === true) {
    Object.assign(backend, {
      fleet: fleetOf(situation, ofBackend, stack.use(new AsyncDisposableStack())),
    });
  }
  const control = await startControlServer(controlAddress(folder), backend);
  stack.defer(() => control.stop());
  const { clock, logger, auth, identity } = backend;
  const web: WebServer = await startWebServer({
    bind: { host: '127.0.0.1', port },
    tls: undefined,
    control: control.address,
    version: identity.version,
    clock,
    logger,
    auth,
    signIn: undefined,
    onSignIn: () => undefined,
    publicUrl: undefined,
    page: pageFolder,
  });

  // The web server does not give out its connections, but Node reports them.
  const sockets = new Set<Socket>();
  const note = (message: unknown): void => {
    const { socket } = message as { socket: Socket };
    if (socket.localPort !== web.port) return;
    sockets.add(socket.once('close', () => sockets.delete(socket)));
  };
  const cut = (): void => sockets.forEach((socket) => socket.destroy());
  subscribe('net.server.socket', note);
  stack.defer(() => {
    unsubscribe('net.server.socket', note);
    cut();
    return web.stop();
  });

  const started = stack.move();
  return {
    url: `http://127.0.0.1:${web.port}`,
    link: (role = 'administrator') => web.link({ name: 'li', via: 'local', role }).url,
    cut,
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}
