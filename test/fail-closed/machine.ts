// The parts of a syncer that decide who may take part, in this process: real files, real TLS on loopback, and a virtual
// clock. Stopping one writes nothing, so every stop is a `kill -9`.

import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { loadConfig } from '../../daemon/config/load.ts';
import { thisMachine } from '../../daemon/config/machine.ts';
import { Tokens } from '../../daemon/api/auth/tokens.ts';
import { directoryWith } from '../../daemon/mesh/directory/directory.fixture.ts';
import {
  choosePoolSetup,
  createTransport,
  type PoolSetup,
} from '../../daemon/mesh/security-mode.ts';
import { credentialsFor } from '../../daemon/mesh/transport/certificates.ts';
import type { Transport } from '../../daemon/mesh/transport/transport.ts';
import { createPool } from '../../daemon/mesh/trust/enrolment.ts';
import { callPool } from '../../daemon/mesh/trust/call.ts';
import type { ClosedPool } from '../../daemon/mesh/trust/closed-pool.ts';
import { startExchange } from '../../daemon/mesh/trust/exchange.ts';
import type { InvitationKind } from '../../daemon/mesh/trust/invitations.ts';
import { joinPool } from '../../daemon/mesh/trust/join.ts';
import type { Neighbour } from '../../daemon/mesh/trust/pool-file.ts';
import { handleRestore } from '../../daemon/store/data-dir/restore.ts';
import { silentLogger as logger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { createConfigAccess } from '../../daemon/config/live/access.ts';
import { SyncerError } from '../../proto/errors.ts';
import { freePort } from '../support/free-port.ts';
import { copyOf, newDataDir } from './disk.ts';
import { loadChecked } from '../../daemon/app/load-checked.ts';
import { Suspension } from '../../daemon/app/suspension.ts';
import { Emitter } from '../../proto/system/emitter.ts';

export const hourMs = 3_600_000;

export class Machine {
  readonly site: string;
  readonly dataDir: string;
  readonly clock = new VirtualClock(Date.now());
  /** The text of its configuration file, which is outside the data directory. */
  settings = '';
  /** The upgrade keys that root has pinned, outside the data directory. */
  pinnedKeys: readonly string[] = [];
  #port = 0;
  #run:
    | { place: PoolSetup; tokens: Tokens; transport: Transport; suspension: Suspension }
    | undefined;

  constructor(site: string, dataDir = newDataDir()) {
    this.site = site;
    this.dataDir = dataDir;
    onTestFinished(() => this.kill());
  }

  get place(): PoolSetup {
    return this.#run!.place;
  }

  get pool(): ClosedPool {
    return this.place.pool!;
  }

  get transport(): Transport {
    return this.#run!.transport;
  }

  get tokens(): Tokens {
    return this.#run!.tokens;
  }

  get suspension(): Suspension {
    return this.#run!.suspension;
  }

  get address(): Neighbour {
    return { site: this.site, rpc: `127.0.0.1:${this.#port}`, gossip: '127.0.0.1:1' };
  }

  file(name: string): string {
    return join(this.dataDir, name);
  }

  /** Starts or restarts it. Without `isLocated`, it is as if gossip were still starting. */
  async start(isLocated = true): Promise<this> {
    this.kill();
    const { clock, dataDir } = this;
    const flags = {
      'cluster-name': this.site,
      'data-dir': dataDir,
      'bind-addr': '127.0.0.1:1',
      ...(this.settings === '' ? {} : { config: join(dirname(dataDir), 'syncer.yaml') }),
    };
    const input = {
      flags,
      environment: {},
      readFile: () => this.settings,
      machine: thisMachine({}),
    };
    const loaded = loadConfig(input);
    const access = createConfigAccess({
      load: loadChecked,
      input,
      loaded,
      onApplied: () => undefined,
    });
    handleRestore(dataDir, clock.nowMs());
    const tokens = new Tokens(dataDir, clock, logger);
    const suspension = new Suspension(dataDir, tokens, () => this.pinnedKeys);
    const isRestored = (): boolean => suspension.isRestored;
    const place = await choosePoolSetup(loaded.config!, access, {
      clock,
      logger,
      tokens,
      isRestored,
    });
    suspension.checkKeys((place.markers ?? []).length > 0);
    suspension.follow(engineAfter(suspension.isRestored));
    const parts = { ...directoryWith({}), clock, random: seededRandom(1), logger, tokens };
    const transport = createTransport(place, parts);
    this.#run = { place, tokens, transport, suspension };
    this.#port ||= await freePort();
    await transport.listen({ host: '127.0.0.1', port: this.#port });
    if (isLocated) place.pool?.locate(this.address);
    return this;
  }

  /** Others can no longer reach it, which is also what they see of a network split. */
  kill(): void {
    void this.#run?.transport.close();
  }

  /** Starts a copy of its disk on another machine. */
  clone(): Promise<Machine> {
    return new Machine(this.site, copyOf(this.dataDir)).start();
  }

  invite(kind?: InvitationKind): string {
    return this.pool.inviter.invite([this.address.rpc], hourMs, kind).code;
  }

  async join(code: string, isReplica = false): Promise<this> {
    const { dataDir, site } = this;
    await joinPool(code, { dataDir, site, node: site, isReplica }, this.clock.nowMs());
    return this.start();
  }

  /** One round of the exchange that members run every few seconds. */
  async exchangeWith(other: Machine): Promise<void> {
    const peers = () => [{ site: other.site, address: other.address.rpc }];
    const exchange = startExchange(this.pool, peers, {
      paths: this.#run!.transport.paths,

      clock: this.clock,
      random: seededRandom(1),
      logger,
    });
    await exchange.broadcast();
    exchange.stop();
  }

  /** Whether its port lets `caller` in as a member. */
  admits({ pool }: Machine): Promise<boolean> {
    const to = {
      address: this.address.rpc,
      credentials: credentialsFor(pool, this.site),
      timeoutMs: 30_000,
    };
    return callPool('exchange', { statements: [], keys: [], digest: '' }, to).then(
      () => true,
      () => false,
    );
  }
}

/** Stands for the sync engine, which importer.ts has. */
function engineAfter(isRestored: boolean): Parameters<Suspension['follow']>[0] {
  const changes = new Emitter();
  const engine = {
    unconfirmed: isRestored ? ('restored' as const) : undefined,
    onChange: changes.on,
    confirmState(): void {
      engine.unconfirmed = undefined;
      changes.emit();
    },
  };
  return engine;
}

/** Returns the running members of a closed pool, who know each other. A repeated name is a replica. */
export async function closedPool<const Sites extends readonly string[]>(
  ...sites: Sites
): Promise<{ [At in keyof Sites]: Machine }> {
  const all = sites.map((site) => new Machine(site));
  const [first, ...others] = all as [Machine, ...Machine[]];
  const { dataDir, site } = first;
  createPool({ dataDir, site, node: site }, { isClosed: true, neighbours: [] }, Date.now());
  await first.start();
  for (const other of others) await other.join(first.invite(), other.site === site);
  for (const one of all) {
    one.pool.learn(first.pool.sharedState);
    const neighbours = all.filter((other) => other !== one).map(({ address }) => address);
    one.pool.neighbours = neighbours;
  }
  return all as { [At in keyof Sites]: Machine };
}

/** Returns the code of the error that an action ends with, or `ok`. */
export async function outcomeOf(action: () => unknown): Promise<string> {
  try {
    await action();
    return 'ok';
  } catch (error) {
    if (error instanceof SyncerError) return error.code;
    throw error;
  }
}
