// Hands an `http://` request to a proxy that opens no tunnel for it. Most proxies allow tunnels only to port 443.

import { buildConnector, Client, type Dispatcher } from 'undici';
import type { HttpProxy } from '../../../proto/proxy/url.ts';
import { loginHeader, refusalOf, withRemedy, type TlsOptions } from './http-proxy.ts';

/** How a connector says that this proxy has to forward the request, of which nothing was sent yet. */
export class NoTunnel extends Error {
  readonly proxy: HttpProxy;

  constructor(proxy: HttpProxy) {
    super(`${proxy.name} opens no tunnel`);
    this.proxy = proxy;
  }
}

/** Returns an interceptor that forwards the requests which fail with `NoTunnel`. */
export function forwarding(proxyTls: TlsOptions = {}): Dispatcher.DispatcherComposeInterceptor {
  return (dispatch) => (request, handler) => {
    if (!String(request.origin).startsWith('http:')) return dispatch(request, handler);
    return dispatch(request, {
      ...delegateTo(handler),
      onResponseError(controller, error) {
        if (error instanceof NoTunnel) forward(request, handler, error.proxy, proxyTls);
        else handler.onResponseError?.(controller, error);
      },
    });
  };
}

function forward(
  request: Dispatcher.DispatchOptions,
  handler: Dispatcher.DispatchHandler,
  proxy: HttpProxy,
  proxyTls: TlsOptions,
): void {
  const { origin, host } = new URL(String(request.origin));
  const connector = buildConnector(proxyTls);
  const client = new Client(`${proxy.isTls ? 'https' : 'http'}://${proxy.address}`, {
    // Otherwise the proxy's certificate is checked against the `host` header.
    connect: (target, done) => connector({ ...target, servername: '' }, done),
  });
  const given = (request.headers ?? {}) as Readonly<Record<string, string>>;
  const hasHost = Object.keys(given).some((name) => name.toLowerCase() === 'host');
  const headers = { ...(hasHost ? {} : { host }), ...given, ...loginHeader(proxy) };
  client.dispatch(
    { ...request, path: origin + request.path, headers },
    {
      ...delegateTo(handler),
      onResponseStart(controller, status, answered, statusText) {
        // Any other status may be the server's own.
        if (status === 407) controller.abort(withRemedy(refusalOf(proxy, status, answered)));
        else handler.onResponseStart?.(controller, status, answered, statusText);
      },
    },
  );
  // Waits for the answer.
  void client.close();
}

function delegateTo(handler: Dispatcher.DispatchHandler): Dispatcher.DispatchHandler {
  return {
    onRequestStart: (...all) => handler.onRequestStart?.(...all),
    onResponseStart: (...all) => handler.onResponseStart?.(...all),
    onResponseData: (...all) => handler.onResponseData?.(...all),
    onResponseEnd: (...all) => handler.onResponseEnd?.(...all),
    onResponseError: (...all) => handler.onResponseError?.(...all),
  };
}
