// A public network of namespaces for the tests of edge sites: hosts with public addresses, and masquerading routers
// whose hosts all have the same private addresses. Nothing leaves the machine. Needs root, iproute2 and iptables.

import { execFileSync, spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { missingCommand } from './missing.ts';
import { createNetwork, hostIn, hostsUnavailable, type Host } from './netns.ts';

export interface Internet {
  /**
   * The address of the test process, for registries. Every host reaches it, and no firewall, outage, delay or count of
   * traffic at a router applies to it.
   */
  readonly ownAddress: string;
  /** Adds a host with a public address in a subnet of its own, or moves an existing host there. */
  addHost(moved?: Host): Host;
  /** Adds a container to a host. It reaches only the addresses of that host. */
  addContainer(host: Host): Host;
  addRouter(options?: RouterOptions): Router;
  /** Drops everything between two public addresses. The returned function ends that. */
  block(one: Host, other: Host): () => void;
  /** Lets only answers pass from one public address to the other, like a company's firewall. */
  blockDialling(from: Host, to: Host): void;
  /** Drops everything from and to a public address. The returned function ends that. */
  disconnect(host: Host): () => void;
  /** Sends the packets from and to a router over a worse line. Needs perl. */
  degrade(router: Router, line: Line): Promise<void>;
  close(): void;
}

export interface Line {
  readonly roundTripMs: number;
  /** In each direction. */
  readonly lossPercent: number;
  /** Per second and direction, for all connections together. Its queue holds one round trip, and drops further packets. */
  readonly megabits?: number;
}

export interface RouterOptions {
  /** What its hosts may send out; by default `all`. With `nothing`, they need a proxy that runs on the router. */
  readonly forwards?: 'all' | 'tcp' | 'nothing';
  /** After this time without a packet, it silently drops the further packets of a TCP connection. */
  readonly forgetsAfterSeconds?: number;
}

/** `address` is its public address. */
export interface Router extends Host {
  /** The address at which its hosts reach it. */
  readonly privateAddress: string;
  /** Adds a host (192.168.1.10, then .11, and so on), or moves an existing host there. */
  addHost(moved?: Host): Host;
  /** Passes on a public TCP port like a load balancer: the host sees the router as the client. */
  forwardPort(port: number, to: Host, toPort: number): void;
  /** Takes another public address, and forgets all connections. */
  changeAddress(): void;
  /** Returns the bytes that it has sent and received on the public side, with all headers. */
  trafficBytes(): number;
}

const privateSubnet = '192.168.1';
const delayProgram = fileURLToPath(new URL('delay-process.ts', import.meta.url));

/** Returns why this network cannot be created here, or `undefined`. */
export function internetUnavailable(): string | undefined {
  return hostsUnavailable() ?? missingCommand('iptables', 'install the package iptables');
}

/** Runs commands on a host, and returns their output. */
function run(host: Host, ...commands: readonly string[]): string {
  const [file = '', ...args] = host.wrap(['sh', '-ec', commands.join('\n')]);
  return execFileSync(file, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
}

const setting = (name: string, value: number): string => `echo ${value} >/proc/sys/net/${name}`;

/** Connects `eth0` of a host to a new interface of `to`, and makes `.1` of its subnet its gateway. */
function connect(host: Host, to: Host, port: string): void {
  run(to, `ip link add ${port} up type veth peer name eth0 netns ${host.name}`);
  run(
    host,
    `ip addr add ${host.address}/24 dev eth0`,
    'ip link set eth0 up',
    `ip route add default via ${host.address.replace(/\d+$/, '1')}`,
  );
}

export function createInternet(): Internet {
  const network = createNetwork(1);
  const { ownAddress } = network;
  const [core] = network.hosts as [Host];
  const names: string[] = [];
  const delays: ChildProcess[] = [];
  let subnets = 0;

  const hostAt = (address: string, moved?: Host): Host => {
    if (moved !== undefined) {
      run(moved, 'ip link del eth0');
      return hostIn(moved.name, address);
    }
    const host = hostIn(`${core.name}h${names.length}`, address);
    execFileSync('ip', ['netns', 'add', host.name]);
    names.push(host.name);
    run(host, 'ip link set lo up', `(${setting('ipv6/conf/default/disable_ipv6', 1)}) || true`);
    return host;
  };
  const addHost = (moved?: Host): Host => {
    subnets += 1;
    // 198.18.0.0/15 is reserved for tests of networks.
    const host = hostAt(`198.18.${subnets}.2`, moved);
    connect(host, core, `up${subnets}`);
    run(core, `ip addr add 198.18.${subnets}.1/24 dev up${subnets}`);
    return host;
  };
  const drop = (...matches: readonly string[]): (() => void) => {
    const rules = (verb: string): string[] =>
      matches.map((match) => `iptables ${verb} FORWARD ${match} -j DROP`);
    run(core, ...rules('-A'));
    return () => void run(core, ...rules('-D'));
  };
  const close = (): void => {
    for (const delay of delays) delay.kill('SIGKILL');
    for (const name of names) spawnSync('ip', ['netns', 'del', name]);
    network.close();
  };

  try {
    run(
      core,
      setting('ipv4/ip_forward', 1),
      ...['all', 'default'].map((scope) => setting(`ipv4/conf/${scope}/rp_filter`, 0)),
      // Like the real one, it does not say that a private address is unreachable.
      'ip route add blackhole default',
      'iptables -t nat -A POSTROUTING -o eth0 -j MASQUERADE',
      `iptables -A FORWARD -d ${ownAddress} -j ACCEPT`,
      `iptables -A FORWARD -s ${ownAddress} -j ACCEPT`,
    );
  } catch (error) {
    close();
    throw error;
  }

  return {
    ownAddress,
    addHost,
    addContainer(host) {
      const container = hostAt('172.17.0.2');
      connect(container, host, 'docker0');
      run(host, 'ip addr add 172.17.0.1/24 dev docker0');
      return container;
    },
    addRouter(options = {}) {
      const host = addHost();
      // A second cable, which leads to the test process.
      const side = `198.19.${subnets}`;
      run(
        core,
        `ip link add side${subnets} up type veth peer name side netns ${host.name}`,
        `ip addr add ${side}.1/24 dev side${subnets}`,
      );
      run(
        host,
        `ip addr add ${side}.2/24 dev side`,
        'ip link set side up',
        `ip route add ${ownAddress} via ${side}.1`,
      );
      return createRouter(host, options, hostAt);
    },
    block: ({ address: one }, { address: other }) =>
      drop(`-s ${one} -d ${other}`, `-s ${other} -d ${one}`),
    blockDialling: (from, to) =>
      void drop(`-s ${from.address} -d ${to.address} -m state --state NEW`),
    disconnect: ({ address }) => drop(`-s ${address}/24`, `-d ${address}/24`),
    async degrade({ address }, line) {
      const table = 100 + delays.length;
      const device = `slow${table}`;
      const words = [delayProgram, device, address, JSON.stringify(line)];
      const [file = '', ...args] = core.wrap([process.execPath, ...words]);
      const delay = spawn(file, args, { stdio: ['pipe', 'pipe', 'inherit'] });
      delays.push(delay);
      await Promise.race([
        once(delay.stdout, 'data'),
        once(delay, 'exit').then(() => Promise.reject(new Error('packets cannot be delayed here'))),
      ]);
      run(
        core,
        `ip link set ${device} up txqueuelen 10000`,
        `ip route add default dev ${device} table ${table}`,
        // Each packet is delayed once, and then takes its usual route.
        `ip rule add priority 1 iif ${device} table main`,
        `ip rule add priority 2 from ${address}/24 table ${table}`,
        `ip rule add priority 2 to ${address}/24 table ${table}`,
      );
    },
    close,
  };
}

function createRouter(
  host: Host,
  { forwards = 'all', forgetsAfterSeconds }: RouterOptions,
  hostAt: (address: string, moved?: Host) => Host,
): Router {
  const privateAddress = `${privateSubnet}.1`;
  const allowed = { all: [''], tcp: ['-p tcp'], nothing: [] }[forwards];
  run(
    host,
    'ip link add lan up type bridge',
    `ip addr add ${privateAddress}/24 dev lan`,
    setting('ipv4/ip_forward', 1),
    'iptables -t nat -A POSTROUTING ! -o lan -j MASQUERADE',
    'iptables -t nat -A POSTROUTING -m conntrack --ctstate DNAT -j MASQUERADE',
    'iptables -A INPUT -i eth0 -m conntrack ! --ctstate ESTABLISHED,RELATED -j DROP',
    'iptables -P FORWARD DROP',
    'iptables -A FORWARD -i lan ! -o eth0 -j ACCEPT',
    'iptables -A FORWARD -m conntrack --ctstate ESTABLISHED,RELATED,DNAT -j ACCEPT',
    ...allowed.map((only) => `iptables -A FORWARD -i lan ${only} -m state --state NEW -j ACCEPT`),
    // Otherwise, Linux takes up a forgotten connection again with its next packet.
    setting('netfilter/nf_conntrack_tcp_loose', 0),
  );
  if (forgetsAfterSeconds !== undefined) {
    run(host, setting('netfilter/nf_conntrack_tcp_timeout_established', forgetsAfterSeconds));
  }
  let { address } = host;
  let hosts = 0;
  return {
    ...host,
    get address() {
      return address;
    },
    privateAddress,
    addHost(moved) {
      const added = hostAt(`${privateSubnet}.${10 + hosts}`, moved);
      connect(added, host, `lan${hosts}`);
      run(host, `ip link set lan${hosts} master lan`);
      hosts += 1;
      return added;
    },
    forwardPort(port, to, toPort) {
      const rule = `-i eth0 -p tcp --dport ${port} -j DNAT --to ${to.address}:${toPort}`;
      run(host, `iptables -t nat -A PREROUTING ${rule}`);
    },
    changeAddress() {
      const before = address;
      address = before.replace(/\d+$/, (last) => String(Number(last) + 1));
      run(
        host,
        `ip addr del ${before}/24 dev eth0`,
        `ip addr add ${address}/24 dev eth0`,
        `ip route replace default via ${address.replace(/\d+$/, '1')}`,
      );
    },
    trafficBytes() {
      const counts = run(host, 'cat /sys/class/net/eth0/statistics/[rt]x_bytes').trim().split('\n');
      return counts.reduce((sum, count) => sum + Number(count), 0);
    },
  };
}
