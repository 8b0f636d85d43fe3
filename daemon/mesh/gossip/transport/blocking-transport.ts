// A transport that has no contact with some hosts, as if a firewall stood between.

import { StreamError, type OpenTransport } from './transport.ts';

export function blocking(open: OpenTransport, isBlocked: (host: string) => boolean): OpenTransport {
  return async (bind, handlers) => {
    const transport = await open(bind, {
      datagram(bytes, from) {
        if (!isBlocked(from.host)) handlers.datagram(bytes, from);
      },
      stream(stream) {
        if (isBlocked(stream.remote.host)) stream.destroy();
        else handlers.stream(stream);
      },
    });
    return {
      local: transport.local,
      send(to, bytes) {
        if (!isBlocked(to.host)) transport.send(to, bytes);
      },
      dial: (to, deadlineMs) =>
        isBlocked(to.host)
          ? Promise.reject(new StreamError('EHOSTUNREACH', `${to.host} is blocked`))
          : transport.dial(to, deadlineMs),
      resolve: (host) => transport.resolve(host),
      defer: (run) => transport.defer(run),
      get sendErrors() {
        return transport.sendErrors;
      },
      get streamsRefused() {
        return transport.streamsRefused;
      },
      close: () => transport.close(),
    };
  };
}
