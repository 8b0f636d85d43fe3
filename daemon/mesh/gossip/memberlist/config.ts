// The settings of memberlist and its three profiles (serf.md §7).

import type { Address } from '../transport/transport.ts';

interface Timing {
  /**
   * How long an exchange over a stream (push/pull, TCP ping, reliable message) may take. A higher
   * value tolerates slower links, but a hanging peer keeps a stream open for longer.
   */
  readonly tcpTimeoutMs: number;
  /**
   * How many peers are asked to ping a member that did not answer. With a higher value, a single
   * bad path causes fewer false suspicions, but each missed ack costs three more datagrams per
   * peer.
   */
  readonly indirectChecks: number;
  /**
   * Each member sends a broadcast RetransmitMult × ⌈log10(n + 1)⌉ times. A higher value reaches
   * more members despite packet loss, but costs proportionally more traffic after each change.
   */
  readonly retransmitMult: number;
  /**
   * The shortest suspicion lasts SuspicionMult × log10(n) × ProbeInterval. A higher value gives
   * slow members more time to refute, but dead ones are noticed later.
   */
  readonly suspicionMult: number;
  /**
   * The longest suspicion, as a multiple of the shortest. It applies if no other member confirms
   * the suspicion (Lifeguard). A higher value protects members from an accuser that is slow itself.
   */
  readonly suspicionMaxTimeoutMult: number;
  /**
   * How often the whole state is exchanged with a random member. The interval grows above 32
   * members. A lower value repairs missed gossip sooner, but costs one full state per interval and
   * member.
   */
  readonly pushPullIntervalMs: number;
  /**
   * How often a member is probed. With a lower value, failures are found sooner, but every member
   * sends more pings, and a short stall of a process is more easily taken for a failure.
   */
  readonly probeIntervalMs: number;
  /**
   * How long to wait for a direct ack before other members are asked. It should exceed the 99th
   * percentile of the round trip. A higher value delays the indirect probes.
   */
  readonly probeTimeoutMs: number;
  /**
   * How often queued messages are gossiped. A lower value spreads changes faster, but in more packets.
   */
  readonly gossipIntervalMs: number;
  /**
   * How many random members each gossip goes to. A higher value spreads changes faster, but costs more
   * traffic.
   */
  readonly gossipNodes: number;
  /**
   * How long dead members stay in the list and still receive gossip, so that a living one can learn
   * of its death and refute it. With a higher value, gossip heals longer partitions, but dead
   * members are listed for longer.
   */
  readonly gossipToTheDeadTimeMs: number;
}

export type Profile = 'lan' | 'wan' | 'local';

const lan: Timing = {
  tcpTimeoutMs: 10_000,
  indirectChecks: 3,
  retransmitMult: 4,
  suspicionMult: 4,
  suspicionMaxTimeoutMult: 6,
  pushPullIntervalMs: 30_000,
  probeIntervalMs: 1000,
  probeTimeoutMs: 500,
  gossipIntervalMs: 200,
  gossipNodes: 3,
  gossipToTheDeadTimeMs: 30_000,
};

/** The profiles of memberlist for one site, several sites and one machine. */
const profiles: Readonly<Record<Profile, Timing>> = {
  lan,
  wan: {
    ...lan,
    tcpTimeoutMs: 30_000,
    suspicionMult: 6,
    pushPullIntervalMs: 60_000,
    probeIntervalMs: 5000,
    probeTimeoutMs: 3000,
    gossipIntervalMs: 500,
    gossipNodes: 4,
    gossipToTheDeadTimeMs: 60_000,
  },
  local: {
    ...lan,
    tcpTimeoutMs: 1000,
    indirectChecks: 1,
    retransmitMult: 2,
    suspicionMult: 3,
    pushPullIntervalMs: 15_000,
    probeTimeoutMs: 200,
    gossipIntervalMs: 100,
    gossipToTheDeadTimeMs: 15_000,
  },
};

/** Limits for everything that arrives. */
export interface Limits {
  /** Members, including dead ones. Without this limit, forged states could fill the memory. */
  readonly maxNodes: number;
  /**
   * Datagrams waiting to be handled, separately for members and unknown sources. A higher value tolerates
   * longer bursts, but each datagram takes up to 64 KiB.
   */
  readonly handoffQueueDepth: number;
  /**
   * How many datagrams are handled before timers run again. A higher value delays probes under
   * load.
   */
  readonly datagramsPerSlice: number;
  /** Datagrams per second from one host, if no member uses the sending port. */
  readonly unknownSourceRate: number;
  /**
   * Datagrams per second from one member. 10,000 is far above what a pool of a thousand members
   * sends to one.
   */
  readonly memberRate: number;
  /** Accepted streams that are open at once. */
  readonly maxStreams: number;
  /** Concurrent push/pulls that we serve. memberlist refuses further ones, too. */
  readonly maxPushPulls: number;
  /** Nodes in one push/pull. */
  readonly maxPushPullNodes: number;
  /** Bytes of one stream message, also after decompression. */
  readonly streamBytes: number;
  /** Bytes that all accepted streams together may hold while they are read. */
  readonly allStreamBytes: number;
  /** Bytes of one datagram after decompression. */
  readonly datagramBytes: number;
  /** Indirect pings for others that are still under way. */
  readonly maxRelayedPings: number;
}

const defaultLimits: Limits = {
  maxNodes: 10_000,
  handoffQueueDepth: 1024,
  datagramsPerSlice: 64,
  unknownSourceRate: 2000,
  memberRate: 10_000,
  maxStreams: 256,
  maxPushPulls: 128,
  maxPushPullNodes: 20_000,
  streamBytes: 20 * 1024 * 1024,
  allStreamBytes: 64 * 1024 * 1024,
  datagramBytes: 64 * 1024,
  maxRelayedPings: 1024,
};

export interface MemberlistConfig extends Timing {
  /** Unique in the pool. */
  readonly name: string;
  readonly bind: Address;
  /**
   * The address that peers dial, as a literal. By default the bound address or, for a wildcard, the
   * first address of this host that is not loopback.
   */
  readonly advertise?: Address;
  /** The protocol versions of the layer above, sent to peers in `Vsn` (serf.md §3). */
  readonly delegateVersions: { readonly min: number; readonly max: number; readonly cur: number };
  /** Keys of 16, 24 or 32 bytes, the primary first. Empty if the pool is not encrypted. */
  readonly keys: readonly Uint8Array[];
  /** Refuses messages that are not encrypted. Only off while a pool changes over to encryption. */
  readonly verifyIncoming: boolean;
  /** Encrypts what is sent. Only off while a pool changes over to encryption. */
  readonly verifyOutgoing: boolean;
  /** Compresses messages that become smaller. Compressed messages can always be read. */
  readonly compression: boolean;
  /** The pool's label (memberlist 0.3.0 and later). Older members need an empty one. */
  readonly label: string;
  /**
   * The largest datagram sent, in bytes. Below the path's MTU it is never fragmented. A higher
   * value puts more messages into a packet, but all of them are lost with one fragment.
   */
  readonly udpBufferSize: number;
  /**
   * Lifeguard: the limit of the health score, by which the probe interval is multiplied. With a
   * higher value, a slow member accuses others less often and later.
   */
  readonly awarenessMaxMultiplier: number;
  /**
   * How long a name must have been dead before another address may use it. With 0 it may at once,
   * which members restarted in containers need. A higher value protects names from being taken
   * over.
   */
  readonly deadNodeReclaimTimeMs: number;
  /**
   * Also pings over a stream if a datagram is not answered. This finds members whose UDP is
   * blocked.
   */
  readonly tcpPings: boolean;
  readonly limits: Limits;
}

type Required = Pick<MemberlistConfig, 'name' | 'bind'>;

/** Returns memberlist's defaults of a profile, with changes. */
export function memberlistConfig(
  profile: Profile,
  changes: Partial<MemberlistConfig> & Required,
): MemberlistConfig {
  return {
    ...profiles[profile],
    delegateVersions: { min: 2, max: 5, cur: 4 },
    keys: [],
    verifyIncoming: true,
    verifyOutgoing: true,
    compression: true,
    label: '',
    udpBufferSize: 1400,
    awarenessMaxMultiplier: 8,
    deadNodeReclaimTimeMs: 0,
    tcpPings: true,
    limits: defaultLimits,
    ...changes,
  };
}
