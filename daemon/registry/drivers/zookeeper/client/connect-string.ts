// Parses the address of an ensemble, `host:port,host:port/folder`, like every client of ZooKeeper.

import { hostPort } from '../../../../support/address.ts';

export interface Server {
  readonly host: string;
  readonly port: number;
}

export interface Ensemble {
  readonly servers: readonly Server[];
  /** All paths are relative to this folder. Empty for the root. */
  readonly chroot: string;
}

const usualPort = 2181;

/** Throws an error that names the mistake and the remedy. */
export function parseConnectString(text: string): Ensemble {
  const remedy = "write 'host:2181', 'host1:2181,host2:2181' or 'host:2181/folder'";
  const slash = text.indexOf('/');
  const hosts = slash < 0 ? text : text.slice(0, slash);
  const chroot = slash < 0 ? '' : text.slice(slash).replace(/\/+$/, '');
  if (/\/\/|\/\.{1,2}(\/|$)|[\s,?#]/.test(chroot)) {
    throw new Error(`'${text}' has no folder behind its first slash: ${remedy}`);
  }
  const servers = hosts.split(',').map((part) => {
    const match = /^(\[[0-9a-f:.]+\]|[^\s:[\]@]+)(?::(\d{1,5}))?$/i.exec(part.trim());
    const [, host = '', digits] = match ?? [];
    const port = Number(digits ?? usualPort);
    if (match === null || port < 1 || port > 65_535) {
      throw new Error(`'${part}' is no server of a ZooKeeper: ${remedy}`);
    }
    return { host: host.replace(/^\[|\]$/g, ''), port };
  });
  return { servers, chroot };
}

export function serverText({ host, port }: Server): string {
  return hostPort(host, port);
}
