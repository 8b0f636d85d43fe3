// Creates virtual hosts: network namespaces on a bridge, between which the network can be cut in one
// direction. Needs root and iproute2.

import { execFileSync, spawnSync } from 'node:child_process';

export interface Host {
  readonly name: string;
  readonly address: string;
  /** Returns a command line that runs inside this host. */
  wrap(command: readonly string[]): readonly string[];
}

export interface Network {
  readonly hosts: readonly Host[];
  /** The address of the test process on the bridge. */
  readonly ownAddress: string;
  /** The name of that interface. */
  readonly bridge: string;
  /** Drops everything that `from` sends to `to`. The other direction still works. */
  cut(from: Host, to: Host): void;
  heal(from: Host, to: Host): void;
  close(): void;
}

/** Returns why namespaces cannot be created here, or `undefined`. */
export function hostsUnavailable(): string | undefined {
  if (process.getuid?.() !== 0) return 'network namespaces need root';
  const probe = `syprobe${process.pid}`;
  const made = spawnSync('ip', ['netns', 'add', probe], { encoding: 'utf8' });
  if (made.error !== undefined) return 'iproute2 is not installed (command ip)';
  if (made.status !== 0) return `network namespaces cannot be made: ${made.stderr.trim()}`;
  spawnSync('ip', ['netns', 'del', probe]);
  return undefined;
}

/** Returns the host of an existing namespace. */
export function hostIn(name: string, address: string): Host {
  return { name, address, wrap: (command) => ['ip', 'netns', 'exec', name, ...command] };
}

/** Returns a command line that runs on `host`, or on this machine. */
export function commandOn(
  host: Host | undefined,
  command: readonly [string, ...string[]],
): readonly [string, ...string[]] {
  const [file = '', ...words] = host?.wrap(command) ?? command;
  return [file, ...words];
}

let networks = 0;

/** Creates a network with `count` hosts. */
export function createNetwork(count: number): Network {
  networks += 1;
  // The names must be short, because Linux allows 15 characters for an interface.
  const tag = `${(process.pid % 46_656).toString(36)}${networks.toString(36)}`;
  // Each process and network has its own subnet.
  const hundreds = Math.floor(process.pid / 100);
  const subnet = `10.${100 + (process.pid % 100)}.${(hundreds + networks) % 250}`;
  const bridge = `syb${tag}`;
  const undo: (readonly string[])[] = [];
  const ip = (...args: string[]): void => {
    execFileSync('ip', args, { stdio: ['ignore', 'pipe', 'pipe'] });
  };
  const close = (): void => {
    for (const args of undo.reverse()) spawnSync('ip', args);
  };
  try {
    ip('link', 'add', bridge, 'type', 'bridge');
    undo.push(['link', 'del', bridge]);
    ip('addr', 'add', `${subnet}.254/24`, 'dev', bridge);
    ip('link', 'set', bridge, 'up');
    const hosts = Array.from({ length: count }, (_, index): Host => {
      const name = `sy${tag}n${index}`;
      const address = `${subnet}.${index + 1}`;
      ip('netns', 'add', name);
      undo.push(['netns', 'del', name]);
      ip('link', 'add', `sy${tag}v${index}`, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', name);
      ip('link', 'set', `sy${tag}v${index}`, 'master', bridge, 'up');
      ip('-n', name, 'addr', 'add', `${address}/24`, 'dev', 'eth0');
      ip('-n', name, 'link', 'set', 'eth0', 'up');
      ip('-n', name, 'link', 'set', 'lo', 'up');
      return hostIn(name, address);
    });
    return {
      hosts,
      ownAddress: `${subnet}.254`,
      bridge,
      cut: (from, to) => ip('-n', from.name, 'route', 'add', 'blackhole', `${to.address}/32`),
      heal: (from, to) => ip('-n', from.name, 'route', 'del', 'blackhole', `${to.address}/32`),
      close,
    };
  } catch (error) {
    close();
    throw error;
  }
}
