// Syncers as far as their rules go: real files and data directories, an etcd in memory, and a virtual clock.

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import type { ConfigInput } from '../../daemon/config/input.ts';
import { ModelEtcd } from '../../daemon/support/etcd/model.fixture.ts';
import { shareRules } from '../../daemon/ha/site-rules.ts';
import { epochKey } from '../../daemon/ha/election/terms.ts';
import { readConfigText } from '../../proto/system/read-config-text.ts';
import type { ConfigResult } from '../../daemon/config/live/types.ts';
import { rulesConditions } from '../../daemon/monitor/health/rules-conditions.ts';
import type { Rule } from '../../daemon/model/rules.ts';
import { EtcdOverrides } from '../../daemon/store/etcd/overrides.ts';
import type { EtcdKv } from '../../daemon/support/etcd/kv.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { createConfigAccess, type FollowedConfig } from '../../daemon/config/live/access.ts';
import { followConfig } from '../../daemon/config/live/watcher.ts';
import { loadChecked } from '../../daemon/app/load-checked.ts';
import { openRules, type ActiveRules } from '../../daemon/config/live/active-rules.ts';

export const excluding = (...services: readonly string[]): readonly Rule[] =>
  services.map((service) => ({ match: { service }, action: 'exclude' }));

/** Returns a configuration file that keeps these services from other sites. */
export function fileHiding(...services: readonly string[]): string {
  const rules = services.map(
    (name) => `    - match: { service: ${name} }\n      action: exclude\n`,
  );
  return `clusterName: beijing\n${rules.length === 0 ? '' : 'rules:\n  export:\n'}${rules.join('')}`;
}

export class RulesSite {
  readonly clock = new VirtualClock();
  readonly root = mkdtempSync(join(tmpdir(), 'syncer-rules-'));
  etcd = new ModelEtcd(this.clock);
  /** The syncers that are alive, including those of an older version. */
  readonly alive = new Set<string>();
  single: string | undefined;
  /** What a new leader finds that the former one withheld. */
  withheld: readonly Rule[] = [];
  copiesAtStake = 0;

  constructor() {
    onTestFinished(() => rmSync(this.root, { recursive: true, force: true }));
  }

  /** Returns a machine with this configuration file, on which no syncer runs yet. */
  machine(node: string, text = fileHiding()): RulesMachine {
    return new RulesMachine(this, node, text);
  }

  /** Returns three running replicas with these files. */
  async three(...texts: readonly string[]): Promise<[RulesMachine, RulesMachine, RulesMachine]> {
    const at = (index: number): RulesMachine => this.machine('abc'.charAt(index), texts[index]);
    const all: [RulesMachine, RulesMachine, RulesMachine] = [at(0), at(1), at(2)];
    for (const machine of all) await machine.start();
    await this.settle();
    return all;
  }

  /** Records a term of an older version, which shares no rules. */
  async ledBy(node: string): Promise<void> {
    const value = JSON.stringify({ node, epoch: 1, lease: 'old', clear: true });
    await this.done(this.etcd.directClient().commit([], [{ type: 'put', key: epochKey, value }]));
  }

  /** Lets files be read and changes spread. */
  async settle(): Promise<void> {
    await this.clock.advanceAsync(12_000);
  }

  /** Lets the clock run while a request waits for etcd. */
  async done<T>(request: Promise<T>): Promise<T> {
    request.catch(() => undefined);
    await this.clock.advanceAsync(50);
    return request;
  }
}

interface Running {
  readonly rules: ActiveRules;
  readonly access: FollowedConfig;
  readonly overrides: EtcdOverrides;
  readonly unfollow: () => void;
}

export class RulesMachine {
  readonly node: string;
  readonly file: string;
  readonly dataDir: string;
  environment: Record<string, string> = {};
  /** Otherwise, its settings are in the data directory. */
  isFileNamed = true;
  isCutOff = false;
  watchHangs = false;
  readonly #site: RulesSite;
  #running: Running | undefined;

  constructor(site: RulesSite, node: string, text: string) {
    const folder = mkdtempSync(join(site.root, `${node}-`));
    this.#site = site;
    this.node = node;
    this.file = join(folder, 'syncer.yaml');
    this.dataDir = join(folder, 'data');
    mkdirSync(this.dataDir);
    this.write(text);
  }

  get input(): ConfigInput {
    return {
      flags: {
        config: this.isFileNamed ? this.file : undefined,
        dataDir: this.dataDir,
        node: this.node,
      },
      environment: this.environment,
      readFile: readConfigText,
      machine: {
        hostname: this.node,
        stateRoot: this.#site.root,
        keptSettings: (dataDir) => join(dataDir, 'settings.yaml'),
      },
    };
  }
  get running(): Running {
    if (this.#running === undefined) throw new Error(`${this.node} is not running`);
    return this.#running;
  }
  /** The services that the rules in force exclude from the export. */
  get hidden(): readonly (string | undefined)[] {
    const excluded = this.running.rules.config.rules.export.filter(
      (one) => one.action === 'exclude',
    );
    return excluded.map(({ match }) => match.service);
  }
  /** The codes of its conditions about rules. */
  get conditions(): readonly string[] {
    const { rules } = this.running.access.status();
    return rules === undefined ? [] : rulesConditions(rules).map(({ code }) => code);
  }

  write(text: string): void {
    writeFileSync(this.file, text);
  }

  /** Rejects with the code of the first problem if the daemon would refuse to start. */
  async start(mode: 'single' | 'cluster' = 'cluster'): Promise<this> {
    const { input, node } = this;
    const site = this.#site;
    const context = { clock: site.clock, logger: silentLogger, random: seededRandom(1) };
    this.kill();
    const loaded = loadChecked(input);
    if (loaded.config === undefined) throw new Error(loaded.problems[0]?.code);
    const config = { ...loaded.config, mode };
    const rules = await openRules({ input, loaded, config }, () => undefined);
    const access = createConfigAccess({
      load: loadChecked,
      input,
      loaded,
      rules,
      onApplied: () => undefined,
      copiesAtStake: () => site.copiesAtStake,
    });
    const ignore = (): undefined => undefined;
    const store = { loadState: async () => new Map(), putState: ignore, deleteState: ignore };
    const overrides = await EtcdOverrides.open(store, context);
    if (mode === 'cluster') {
      shareRules({
        node,
        overrides,
        rules,
        ...context,
        replicas: () => [...site.alive],
        single: () => site.single,
        withheld: () => site.withheld,
      });
      overrides.attach(this.#etcd());
    }
    rules.started();
    site.alive.add(node);
    this.#running = { rules, access, overrides, unfollow: followConfig(access, context) };
    return this;
  }

  /** Ends it without letting it write anything. */
  kill(): void {
    this.#running?.unfollow();
    this.#running?.overrides.close();
    this.#running = undefined;
    this.#site.alive.delete(this.node);
  }

  /** Wins a term, and returns what is hidden at the moment when it may export. */
  lead(): Promise<RulesMachine['hidden']> {
    const guard = { key: 'leader', createdRevision: this.#site.clock.monotonicMs() };
    return this.#site.done(
      new Promise((resolve) => this.running.overrides.lead(guard, () => resolve(this.hidden))),
    );
  }

  /** Changes a key as the page does; without one, confirms what waits. */
  set(key?: string, value?: unknown): Promise<ConfigResult> {
    const { access } = this.running;
    const edits = key === undefined ? [] : [{ key, value }];
    return this.#site.done(access.apply(access.view().version, edits));
  }

  #etcd(): EtcdKv {
    const client = (): EtcdKv => {
      if (this.isCutOff) throw new Error('no route to host');
      return this.#site.etcd.directClient(() => this.watchHangs);
    };
    return {
      get: async (...all) => client().get(...all),
      read: async (...all) => client().read(...all),
      commit: async (...all) => client().commit(...all),
      watch: (...all) => client().watch(...all),
    };
  }
}
