// Serves the web page and its API to browsers. It reaches the daemon only through the control API, like
// any other client.

import {
  createServer as createHttpServer,
  type IncomingMessage,
  type Server,
  type ServerResponse,
} from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { Socket } from 'node:net';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { ConnectionLimiter } from '../../support/connection-limiter.ts';
import { listenOn } from '../../support/listen.ts';
import { readConfigured, renewed } from '../../support/renewed-certificates.ts';
import type { ControlAddress } from '../../../proto/control/address.ts';
import { connectControl } from '../../../proto/control/client.ts';
import { contractHandlers } from '../../../proto/control/contract-handlers.ts';
import { controlLink } from '../../../proto/control/link.ts';
import { pageTimeoutMs } from '../../../proto/control/timeouts.ts';
import { suffices, type Role } from '../../../proto/control/roles.ts';
import type { UiLink } from '../control/ports.ts';
import type { Person } from '../../model/person.ts';
import type { Auth } from '../auth/auth.ts';
import type { SignIn } from '../auth/sign-in.ts';
import type { Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import { isLoopback, isWildcard, plainAddress } from '../../support/address.ts';
import { send, sendFailure } from './responses.ts';
import { createApi, type Api } from './api.ts';
import { LoginRoutes } from './login-routes.ts';
import {
  checkHost,
  checkOrigin,
  listAllowedOrigins,
  linkBase,
  pathOf,
  type AllowedOrigins,
  type ListenAddress,
} from './origin.ts';
import { findPage, readPage, type PageFiles } from './page-files.ts';
import { isProxied } from './proxy.ts';
import { createSessions } from './sessions.ts';

export interface WebServerSettings {
  readonly bind: { readonly host: string; readonly port: number };
  /** PEM files. Required unless the server only listens on loopback. */
  readonly tls: { readonly certFile: string; readonly keyFile: string } | undefined;
  /** Address of the daemon's control API. */
  readonly control: ControlAddress;
  readonly version: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly auth: Auth;
  /** Undefined if no sign-in provider is configured. */
  readonly signIn: SignIn | undefined;
  readonly onSignIn: (person: Person) => void;
  /** The address of the page if it is behind a proxy. Ends in `/`. */
  readonly publicUrl: URL | undefined;
  /** Stores sessions, so that they survive a restart. */
  readonly dataDir?: string;
  /** Only for sample sites, whose link stays on the screen. */
  readonly reusesLinks?: boolean;
  /** Directory of the built page. Default: the one next to the program. */
  readonly page?: string;
}

export interface WebServer {
  readonly host: string;
  readonly port: number;
  /** Returns a link that signs this person in once. */
  link(person: Person): UiLink;
  stop(): Promise<void>;
}

/** Maximum number of connections. Beyond it, the host with the most connections loses one. */
const maxConnections = 256;

/** The first byte of a TLS connection (RFC 8446, 5.1). */
const tlsHandshake = 22;

/** How long a new connection has for the headers of its first request. */
const firstRequestMs = 10_000;

/** How long `stop` waits for answers that are not finished. */
const stopTimeoutMs = 1_000;

/**
 * Serves the page. Rejects with `ui.not-built`, `tls.file-unreadable`, `tls.bad-material`,
 * `config.incomplete` (not on loopback and no TLS), or a listen error such as `listen.in-use`.
 */
export async function startWebServer(settings: WebServerSettings): Promise<WebServer> {
  const { bind, clock, version } = settings;
  const tls = tlsMaterial(settings);
  const files = readPage(settings.page ?? findPage());
  const closing = new AbortController();
  const controlConnection = controlLink(() =>
    connectControl(settings.control, { version }, pageTimeoutMs),
  );
  const { auth, signIn, onSignIn, publicUrl, logger } = settings;
  const sessions = createSessions(
    clock,
    ({ person, sinceMs, groups = [], policyId }) =>
      person.via === 'sign-in'
        ? suffices(signIn?.roleOf(groups, policyId) ?? '', person.role as Role)
        : auth.mayStill(person, sinceMs),
    settings.dataDir,
  );
  const api = createApi(
    {
      clock,
      revoker: auth.revoker,
      handlersFor: (person) => contractHandlers(controlConnection, version, person),
      clientFor: async (person) => (await controlConnection.client()).as({ person }),
    },
    closing.signal,
  );
  const secure = tls === undefined ? undefined : httpsServer(tls);
  const server = secure === undefined ? createHttpServer() : withTlsDetection(secure);
  for (const each of [server, secure ?? server]) {
    each.headersTimeout = firstRequestMs;
    each.requestTimeout = 30_000;
  }
  const limiter = new ConnectionLimiter(maxConnections);
  server.prependListener('connection', (socket: Socket) => void limiter.take(socket));
  const { address, port } = await listenOn(server, bind, '--ui-addr');
  const listenAddress: ListenAddress = { host: bind.host, port, certificate: tls?.cert, publicUrl };
  const nowMs = (): number => clock.nowMs();
  const serve = (listener: Server, listenerScheme: AllowedOrigins['scheme']): void => {
    const origins = listAllowedOrigins(listenAddress, listenerScheme);
    const loginRoutes = new LoginRoutes({ auth, sessions, signIn, nowMs, onSignIn }, origins);
    const context = { files, loginRoutes, api, origins, logger };
    listener.on('request', (request, response) => void answer(context, request, response));
  };
  serve(server, 'http');
  if (secure !== undefined) serve(secure, 'https');
  return {
    host: address,
    port,
    link(person) {
      const visitor = { person: { ...person }, sinceMs: nowMs() };
      const { secret, expiresMs } = sessions.makeLink(visitor, settings.reusesLinks);
      // On loopback, links use HTTP, because browsers warn about private certificates.
      const url = `${linkBase(listenAddress, isLoopback(bind.host) ? 'http' : 'https')}open/${secret}`;
      const link = { url, expiresMs, ...(settings.reusesLinks === true && { isReusable: true }) };
      return isWildcard(bind.host) && publicUrl === undefined
        ? { ...link, localUrl: `http://127.0.0.1:${port}/open/${secret}` }
        : link;
    },
    async stop() {
      closing.abort();
      const closed = new Promise<void>((resolve) => server.close(() => resolve()));
      secure?.close();
      // Unfinished answers get time to end, such as the one to the request that caused this stop.
      const closeIdle = setInterval(() => server.closeIdleConnections(), 50);
      const closeAll = setTimeout(() => {
        server.closeAllConnections();
        secure?.closeAllConnections();
      }, stopTimeoutMs);
      await closed;
      clearInterval(closeIdle);
      clearTimeout(closeAll);
      controlConnection.drop();
    },
  };
}

interface RequestContext {
  readonly files: PageFiles;
  readonly loginRoutes: LoginRoutes;
  readonly api: Api;
  readonly origins: AllowedOrigins;
  readonly logger: Logger;
}

async function answer(
  { loginRoutes, api, origins, files, logger }: RequestContext,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const path = pathOf(origins, request);
  const isApi = path.startsWith('/api/') || isProxied(path);
  response.on('error', () => undefined);
  try {
    checkHost(origins, request);
    if (await loginRoutes.answer(request, response, path)) return;
    if (request.method === 'POST' && isProxied(path)) {
      // Only accepts tokens, because other sites can make a browser send its cookies.
      await api.proxy(request, response, path, loginRoutes.tokenOf(request));
    } else if (request.method === 'POST' && isApi) {
      // Other sites can make a browser send its cookies, but not a token.
      if (request.headers.authorization === undefined) checkOrigin(origins, request);
      await api.answer(
        request,
        response,
        path.slice('/api/'.length),
        loginRoutes.visitorOf(request),
      );
    } else if (request.method === 'GET' || request.method === 'HEAD') {
      // Throws without a session: even the files of the page need one.
      loginRoutes.visitorOf(request);
      sendFile(files, response, path);
    } else {
      send(response, 405, { allow: 'GET, HEAD, POST' }, '');
    }
  } catch (error) {
    if (!(error instanceof SyncerError))
      logger.error({ err: error }, 'a request of the page failed');
    // The rest of the request body is not read, so the connection cannot be reused.
    if (!request.complete) response.setHeader('connection', 'close');
    if (response.headersSent) response.destroy();
    else if (isApi) sendFailure(response, error);
    else loginRoutes.explain(request, response, error);
  }
}

function sendFile(files: PageFiles, response: ServerResponse, path: string): void {
  const file = files.get(path);
  if (file === undefined) throw new SyncerError('ui.no-such-page', { path });
  const caching = file.immutable ? 'private, max-age=31536000, immutable' : 'no-store';
  send(response, 200, { 'content-type': file.type, 'cache-control': caching }, file.bytes);
}

interface TlsMaterial {
  readonly cert: string;
  readonly key: string;
}

function tlsMaterial({ tls, bind }: WebServerSettings): TlsMaterial | undefined {
  if (tls !== undefined) {
    return {
      cert: readConfigured('ui.tls.cert', tls.certFile),
      key: readConfigured('ui.tls.key', tls.keyFile),
    };
  }
  if (isLoopback(bind.host)) return undefined;
  const source = `${bind.host}:${bind.port}`;
  throw new SyncerError('config.incomplete', {
    key: 'ui.bind',
    source,
    needs: 'ui.tls.cert',
    why: 'page',
  });
}

function httpsServer(tls: TlsMaterial): Server {
  try {
    const server = createHttpsServer({ ...tls, minVersion: 'TLSv1.2' });
    let served = tls;
    // Must run before the server's own listener, which starts the handshake.
    server.prependListener('connection', () => {
      const current = renewed(tls);
      if (current.cert === served.cert && current.key === served.key) return;
      served = current;
      server.setSecureContext({ ...current, minVersion: 'TLSv1.2' });
    });
    return server;
  } catch (cause) {
    const reason = errorMessage(cause);
    throw new SyncerError(
      'tls.bad-material',
      { file: 'ui.tls.cert', key: 'ui.tls.key', reason },
      cause,
    );
  }
}

/**
 * Returns an HTTP server that passes TLS connections on to `secure`. So http and https links both work on this machine.
 * Other machines must use TLS.
 */
function withTlsDetection(secure: Server): Server {
  const server = createHttpServer();
  const httpListeners = server.listeners('connection');
  server.removeAllListeners('connection');
  // `secure` never listens itself, but needs this event to start its timeouts for slow clients.
  secure.emit('listening');
  server.on('connection', (socket: Socket) => {
    socket.on('error', () => socket.destroy());
    const silent = setTimeout(() => socket.destroy(), firstRequestMs);
    socket.once('close', () => clearTimeout(silent));
    socket.once('data', (first: Buffer) => {
      clearTimeout(silent);
      socket.pause();
      socket.unshift(first);
      if (first[0] === tlsHandshake) {
        secure.emit('connection', socket);
        return;
      }
      if (!isLoopback(plainAddress(socket.remoteAddress ?? ''))) {
        socket.destroy();
        return;
      }
      for (const listener of httpListeners) listener.call(server, socket);
      process.nextTick(() => socket.resume());
    });
  });
  return server;
}
