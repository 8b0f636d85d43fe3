// The answers in the wizard. They last as long as the page, so that people can return to any step.
// Nothing is written before the last step.

import { SvelteSet } from 'svelte/reactivity';
import type { ConfigEntry, ConfigProblem } from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import type { ProbeResult } from '../../proto/probes/result.ts';
import { parseRegistryAddress } from '../../proto/text/registry-address.ts';
import type { Change } from '../settings/drafts.svelte.ts';
import { isPreset } from '../../proto/setup/presets.ts';
import { fieldOfProblem, problemKeyOf } from '../settings/problem.ts';
import { readAddresses, readInviteCode } from './invitation.ts';
import type { Check } from './probe.svelte.ts';
import { noRegistry } from '../../proto/status/workstation.ts';

export const steps = ['recovery', 'registry', 'name', 'pool', 'syncers', 'start'] as const;
export type Step = (typeof steps)[number];

const optionsKey = 'registry.options';

/** Where each key is asked for: what is wrong with it is said there. */
const placeOf: readonly (readonly [string, Step])[] = [
  ['registry.', 'registry'],
  ['clusterName', 'registry'],
  ['gossip.', 'pool'],
  ['rpc.', 'pool'],
];

/** The daemon's own defaults (daemon/config/README.md): what equals them is not written. */
const fallback = {
  registry: 'http://127.0.0.1:30100',
  bind: '0.0.0.0:30190',
  rpc: '0.0.0.0:30191',
} as const;

/** Fields with their keys, and their initial values. */
const fields = [
  ['registryAddress', 'registry.addresses', fallback.registry],
  ['registryKind', 'registry.kind', 'servicecenter'],
  ['account', 'registry.credentials.account', ''],
  ['bind', 'gossip.bind', fallback.bind],
  ['rpc', 'rpc.bind', fallback.rpc],
  ['advertise', 'gossip.advertise', ''],
  ['clusterName', 'clusterName', ''],
] as const;

/** `undefined` stands for the default. */
function unless<T>(isDefault: boolean, value: T): T | undefined {
  return isDefault ? undefined : value;
}

/** Pause in typing before the daemon is asked. */
const checkAfterMs = 250;

interface RecoveryAnswers {
  isChosen: boolean;
  /** Only its name: the desktop program keeps the rest. */
  file: string;
  way: 'site' | 'hub';
  address: string;
}

class Draft {
  /** Whether this machine only manages others. It is then asked for a name instead of a registry. */
  isWorkstation = $state(false);
  /** If this machine replaces a lost one. */
  readonly recovery = $state<RecoveryAnswers>({
    isChosen: false,
    file: '',
    way: 'site',
    address: '',
  });
  registryAddress = $state<string>(fallback.registry);
  registryKind = $state('servicecenter');
  /** Where the registry has answered, by the addresses that were typed without a port. */
  foundAddresses = $state.raw<Readonly<Record<string, string>>>({});
  account = $state('');
  /** Empty: the one in force stays. */
  password = $state('');
  clusterName = $state('');
  pool = $state<'new' | 'code' | 'address'>('new');
  /** As typed or pasted. */
  typedCode = $state('');
  typedAddresses = $state('');
  /** What the inviter has said about a code. */
  preview = $state.raw<{ readonly code: string; readonly result: ProbeResult } | undefined>();
  bind = $state<string>(fallback.bind);
  rpc = $state<string>(fallback.rpc);
  advertise = $state('');
  /** Three are not written as `mode`: this syncer would wait for two that do not exist yet. */
  syncers = $state<'one' | 'three'>('one');
  /** What the daemon finds wrong with the answers so far. */
  problems = $state.raw<readonly ConfigProblem[]>([]);
  /** What trying the answers has shown: in their fields, and later in the syncer that runs with them. */
  readonly checks = $state<Record<'registry' | 'pool' | 'ports', Check>>({
    registry: 'unchecked',
    pool: 'unchecked',
    ports: 'unchecked',
  });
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
    if (this.registryKind === noRegistry) this.registryKind = 'servicecenter';
    if (!isFirst) return;
    if (this.typedAddresses === '' && this.pool === 'new') {
      this.typedAddresses = this.inForce('gossip.join');
      this.pool = this.typedAddresses === '' ? 'new' : 'address';
    }
    if (this.inForce('mode') === 'cluster') this.syncers = 'three';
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

  /** Whether the address of the registry is only the default, which nobody has chosen. */
  get isAddressProposed(): boolean {
    const entry = this.#entries.get('registry.addresses');
    return this.registryAddress === fallback.registry && (entry === undefined || isPreset(entry));
  }

  get joinAddresses(): readonly string[] {
    return this.pool === 'address' && !this.isWorkstation ? readAddresses(this.typedAddresses) : [];
  }

  /** Of an invitation, which the daemon takes once it runs; empty: there is none. */
  get code(): string {
    return this.pool === 'code' ? readInviteCode(this.typedCode) : '';
  }

  /** Undefined until the inviter has confirmed the code. */
  get invitation(): ProbeResult | undefined {
    return this.preview?.code === this.code ? this.preview.result : undefined;
  }

  /** Another syncer of an existing site gets its name and its registry from that site. */
  get isReplica(): boolean {
    return !this.isWorkstation && this.invitation?.found === 'replica';
  }

  get addsSyncers(): boolean {
    return (
      this.syncers === 'three' &&
      this.steps.includes('syncers') &&
      this.inForce('mode') !== 'cluster'
    );
  }

  /** The steps that these answers need. */
  get steps(): readonly Step[] {
    if (this.recovery.isChosen)
      return this.isWorkstation ? ['recovery', 'start'] : ['recovery', 'registry', 'start'];
    if (this.isWorkstation) return ['name', 'pool', 'start'];
    return this.isReplica ? ['pool', 'start'] : ['registry', 'pool', 'syncers', 'start'];
  }

  /** The full stop of a Chinese keyboard ends what was typed, not the name. */
  get site(): string {
    return this.clusterName.trim().replace(/。$/, '');
  }

  get #addressAnswers(): readonly (readonly [string, unknown])[] {
    const { addresses, settings, problem } = parseRegistryAddress(
      this.registryAddress,
      this.registryKind,
    );
    // The daemon says what is wrong with it.
    if (problem !== undefined) return [['registry.addresses', [this.registryAddress]]];
    const found = addresses.map((address) => this.foundAddresses[address] ?? address);
    return [['registry.addresses', found], ...Object.entries(settings)];
  }

  /** Every answer as a key of the configuration; `undefined`: its default. */
  get #answers(): ReadonlyMap<string, unknown> {
    const trimmed = (text: string): string | undefined => unless(text.trim() === '', text.trim());
    const { joinAddresses: join, password } = this;
    const kind = this.isWorkstation ? noRegistry : this.registryKind;
    const ofSite: readonly (readonly [string, unknown])[] = [
      ['clusterName', trimmed(this.site)],
      // Another driver would refuse the options of the former one.
      ...(kind === this.inForce('registry.kind') ? [] : [[optionsKey, undefined] as const]),
    ];
    const ofRegistry: readonly (readonly [string, unknown])[] = this.isWorkstation
      ? [['registry.kind', noRegistry]]
      : [
          ['registry.kind', unless(this.registryKind === 'servicecenter', this.registryKind)],
          ...this.#addressAnswers,
          ['registry.credentials.account', trimmed(this.account)],
          ...(password === '' ? [] : [['registry.credentials.password', password] as const]),
        ];
    return new Map<string, unknown>([
      ...(this.isReplica ? [] : [...ofSite, ...ofRegistry]),
      ['gossip.bind', unless(this.bind.trim() === fallback.bind, this.bind.trim())],
      ['gossip.advertise', trimmed(this.advertise)],
      ['gossip.join', unless(join.length === 0, join)],
      ['pool.closedByDefault', unless(join.length > 0, true)],
      ['rpc.bind', unless(this.rpc.trim() === fallback.rpc, this.rpc.trim())],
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
        // The options of a built-in driver share one entry.
        const holder = key.startsWith(`${optionsKey}.`) ? this.#entries.get(optionsKey) : entry;
        return holder === undefined || isPreset(holder) ? [] : [{ key }];
      }
      const valueJson = JSON.stringify(value);
      // A derived value, such as the proposed name, may change with the other answers.
      return valueJson === entry?.valueJson && entry.source !== 'derived'
        ? []
        : [{ key, valueJson }];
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

  /** What is wrong with a step. What no step asks for is said at all of them. */
  problemsOf(step: Step): readonly ConfigProblem[] {
    const place = step === 'name' ? 'registry' : step === 'recovery' ? 'pool' : step;
    return this.problems.filter((problem) => {
      const key = problemKeyOf(problem);
      return (placeOf.find(([prefix]) => key.startsWith(prefix))?.[1] ?? place) === place;
    });
  }

  /** The keys that have a field on the screen. */
  readonly shownKeys = new SvelteSet<string>();

  /** Returns the field on the screen at which a problem stands, if there is one. */
  fieldOf(problem: ConfigProblem): string | undefined {
    const fields = [...this.shownKeys].map((key) => ({ key }));
    const changed = this.changes.map(({ key }) => key);
    return fieldOfProblem(problem, fields, changed);
  }

  /** Passes if all that can be tried in a step has. */
  checkOf(step: Step): Check {
    if (step !== 'pool') return step === 'registry' ? this.checks.registry : 'passed';
    const all = new Set([this.checks.ports, this.pool === 'new' ? 'passed' : this.checks.pool]);
    return (['asking', 'failed', 'unchecked'] as const).find((one) => all.has(one)) ?? 'passed';
  }

  /** Whether a step has all that the start needs from it. */
  isAnswered(step: Step): boolean {
    if (this.problemsOf(step).length > 0) return false;
    const { file, way, address } = this.recovery;
    if (step === 'recovery') return file !== '' && (way === 'hub' || address.trim() !== '');
    if (step !== 'pool' || this.pool === 'new') return true;
    if (this.isWorkstation && this.invitation?.found === 'replica') return false;
    return this.invitation !== undefined || this.joinAddresses.length > 0;
  }
}

export const draft = new Draft();
