// The answers in the wizard. They last as long as the page, so that people can return to any step.
// Nothing is written before the last step.

import type { ConfigEntry, ConfigProblem } from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import type { Change } from '../settings/drafts.svelte.ts';
import { isPreset } from '../settings/keys.ts';
import { withPlainSigns } from '../../proto/typed-text.ts';
import { readAddresses, readInviteCode } from './invitation.ts';

export const steps = ['language', 'registry', 'pool', 'mode', 'summary'] as const;
export type Step = (typeof steps)[number];

/** Where each key is asked for: what is wrong with it is said there. */
const placeOf: readonly (readonly [string, Step])[] = [
  ['registry.', 'registry'],
  ['gossip.', 'pool'],
  ['rpc.', 'pool'],
  ['clusterName', 'pool'],
  ['mode', 'mode'],
  ['node', 'mode'],
  ['cluster.', 'mode'],
  // Has no key, so it goes by its code.
  ['etcd.missing', 'mode'],
];

/** The daemon's own defaults (daemon/config/README.md): what equals them is not written. */
const fallback = {
  registry: 'http://127.0.0.1:30100',
  bind: '0.0.0.0:30190',
  rpc: '0.0.0.0:30191',
  clusterPort: '30192',
  etcdBinary: 'etcd',
} as const;

/** Fields with their keys, and their initial values. */
const fields = [
  ['registryAddress', 'registry.addresses', fallback.registry],
  ['registryKind', 'registry.kind', 'servicecenter'],
  ['bind', 'gossip.bind', fallback.bind],
  ['rpc', 'rpc.bind', fallback.rpc],
  ['advertise', 'gossip.advertise', ''],
  ['clusterName', 'clusterName', ''],
  ['node', 'node', ''],
  ['clusterPort', 'cluster.port', fallback.clusterPort],
  ['etcd', 'cluster.etcd', ''],
  ['etcdBinary', 'cluster.etcdBinary', fallback.etcdBinary],
] as const;

/** `undefined` stands for the default. */
function unless<T>(isDefault: boolean, value: T): T | undefined {
  return isDefault ? undefined : value;
}

/** Returns the port as a number, or what was typed instead of one, for the daemon to name it. */
function portIn(text: string): number | string {
  const plain = withPlainSigns(text.trim());
  return /^\d+$/.test(plain) ? Number(plain) : plain;
}

/** Pause in typing before the daemon is asked. */
const checkAfterMs = 250;

class Draft {
  registryAddress = $state<string>(fallback.registry);
  registryKind = $state('servicecenter');
  pool = $state<'new' | 'join'>('new');
  /** As typed or pasted: addresses or an invitation. */
  join = $state('');
  bind = $state<string>(fallback.bind);
  rpc = $state<string>(fallback.rpc);
  advertise = $state('');
  clusterName = $state('');
  mode = $state<'single' | 'cluster'>('single');
  node = $state('');
  clusterPort = $state<string>(fallback.clusterPort);
  etcd = $state('');
  etcdBinary = $state<string>(fallback.etcdBinary);
  /** What the daemon finds wrong with the answers so far. */
  problems = $state.raw<readonly ConfigProblem[]>([]);
  /** By key; empty until it is known what is in force. */
  #entries = $state.raw<ReadonlyMap<string, ConfigEntry>>(new Map());

  /** Fills the fields with what is in force, also if that has changed since. Keeps what was typed. */
  fill(entries: readonly ConfigEntry[]): void {
    const isFirst = this.#entries.size === 0;
    const before = fields.map(([, key, first]) => this.inForce(key) || first);
    this.#entries = new Map(entries.map((entry) => [entry.key, entry]));
    for (const [at, [field, key]] of fields.entries()) {
      if (this[field] === before[at]) this[field] = this.inForce(key) || this[field];
    }
    if (!isFirst) return;
    if (this.join === '' && this.pool === 'new') {
      this.join = this.inForce('gossip.join');
      this.pool = this.join === '' ? 'new' : 'join';
    }
    if (this.inForce('mode') === 'cluster') this.mode = 'cluster';
  }

  /** What a key holds now, as shown in a field; empty: nothing. */
  inForce(key: string): string {
    const entry = this.#entries.get(key);
    const value = entry === undefined ? null : (JSON.parse(entry.valueJson) as unknown);
    if (Array.isArray(value)) return value.join(', ');
    return typeof value === 'string' || typeof value === 'number' ? String(value) : '';
  }

  /** Who fixes a key (`--sc-addr`), where it is not this page that may change it. */
  lockOf(key: string): string | undefined {
    const entry = this.#entries.get(key);
    return entry?.locked === true && !isPreset(entry) ? entry.source : undefined;
  }

  get joinAddresses(): readonly string[] {
    return this.pool === 'join' && this.code === '' ? readAddresses(this.join) : [];
  }

  /** Of an invitation, which the daemon takes once it runs; empty: there is none. */
  get code(): string {
    return this.pool === 'join' ? readInviteCode(this.join) : '';
  }

  /** Every answer as a key of the configuration; `undefined`: its default. */
  get #answers(): ReadonlyMap<string, unknown> {
    const trimmed = (text: string): string | undefined => unless(text.trim() === '', text.trim());
    const { joinAddresses: join } = this;
    const etcd = readAddresses(this.etcd);
    const isCluster = this.mode === 'cluster';
    return new Map<string, unknown>([
      // The full stop of a Chinese keyboard ends what was typed, not the name.
      ['clusterName', trimmed(this.clusterName.trim().replace(/。$/, ''))],
      ['mode', unless(!isCluster, this.mode)],
      ['node', trimmed(this.node)],
      ['registry.kind', unless(this.registryKind === 'servicecenter', this.registryKind)],
      ['registry.addresses', readAddresses(this.registryAddress)],
      ['gossip.bind', unless(this.bind.trim() === fallback.bind, this.bind.trim())],
      ['gossip.advertise', trimmed(this.advertise)],
      ['gossip.join', unless(join.length === 0, join)],
      ['rpc.bind', unless(this.rpc.trim() === fallback.rpc, this.rpc.trim())],
      ...(isCluster
        ? ([
            [
              'cluster.port',
              unless(this.clusterPort === fallback.clusterPort, portIn(this.clusterPort)),
            ],
            ['cluster.etcd', unless(etcd.length === 0, etcd)],
            [
              'cluster.etcdBinary',
              unless(this.etcdBinary.trim() === fallback.etcdBinary, trimmed(this.etcdBinary)),
            ],
          ] as const)
        : []),
    ]);
  }

  /** What it comes to, without defaults. */
  get values(): ReadonlyMap<string, unknown> {
    return new Map([...this.#answers].filter(([, value]) => value !== undefined));
  }

  /** Where the answers differ from what is in force, and this page may change it. */
  get changes(): readonly Change[] {
    return [...this.#answers].flatMap(([key, value]): readonly Change[] => {
      const entry = this.#entries.get(key);
      if (entry?.locked === true) return [];
      if (value === undefined) {
        return entry === undefined || isPreset(entry) ? [] : [{ key }];
      }
      const valueJson = JSON.stringify(value);
      return valueJson === entry?.valueJson ? [] : [{ key, valueJson }];
    });
  }

  /** Has the daemon validate the answers, a moment after the last letter. Returns what ends it. */
  check(daemon: Pick<DaemonClient, 'validateConfig'>): () => void {
    const changes = [...this.changes];
    let isOver = false;
    const timer = setTimeout(() => {
      void daemon.validateConfig({ changes }).then(
        (verdict) => {
          if (!isOver) this.problems = verdict.problems;
        },
        // Without an answer the last step says why nothing can be written.
        () => undefined,
      );
    }, checkAfterMs);
    return () => {
      isOver = true;
      clearTimeout(timer);
    };
  }

  /** What is wrong with a step. What no step asks for belongs to the last one. */
  problemsOf(step: Step): readonly ConfigProblem[] {
    return this.problems.filter(
      ({ key, code }) =>
        (placeOf.find(([prefix]) => key.startsWith(prefix) || code === prefix)?.[1] ??
          'summary') === step,
    );
  }
}

export const draft = new Draft();
