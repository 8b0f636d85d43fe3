// The daemon's configuration: its real keys and their real checks, with values of a scenario.

import { viewConfig } from '../../../daemon/api/control/config-view.ts';
import { checkValue } from '../../../daemon/config/check.ts';
import { optionsKey } from '../../../daemon/config/driver-options.ts';
import { configKeys, findKey } from '../../../daemon/config/keys.ts';
import { isLive } from '../../../daemon/config/live/diff.ts';
import type {
  ApplyConfigResponse,
  ConfigProblem,
  ConfigState,
  ValidateConfigResponse,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import { textArguments, textOf } from '../../../proto/health.ts';
import { RemoteError } from '../../../proto/ipc/verbs.ts';
import { createTranslator } from '../../../proto/translate.ts';

export interface Change {
  readonly key: string;
  readonly valueJson?: string | undefined;
}

const file = '/etc/syncer/syncer.yaml';

export class FakeConfiguration {
  #version = 1;
  #values = new Map<string, unknown>([
    ['clusterName', 'beijing'],
    ['node', 'beijing-1'],
    ['dataDir', '/var/lib/syncer'],
    ['gossip.join', ['10.20.0.11:30190']],
    ['ui.bind', '127.0.0.1:30193'],
  ]);
  #before: ReadonlyMap<string, unknown> | undefined;
  /** Keys that wait for a restart. */
  waiting: readonly string[] = [];

  view(): ConfigState {
    const options = [...this.#values].flatMap(([key, value]) =>
      key.startsWith(`${optionsKey}.`) ? [[key.slice(optionsKey.length + 1), value] as const] : [],
    );
    const values = new Map(this.#values);
    if (options.length > 0) values.set(optionsKey, Object.fromEntries(options));
    return viewConfig({
      version: `v${this.#version}`,
      file,
      previousVersion: this.#before === undefined ? undefined : `v${this.#version - 1}`,
      secretsSealed: false,
      values: configKeys.map(({ path, defaultValue, secret }, line) => {
        const flag = path === 'rpc.bind';
        const given = values.has(path);
        return {
          key: path,
          value: secret && given ? '(hidden)' : (values.get(path) ?? defaultValue),
          source: flag ? '--rpc-addr' : given ? `${file}:${line}` : 'default',
          locked: flag,
          live: isLive(path),
        };
      }),
    });
  }

  validate(changes: readonly Change[]): ValidateConfigResponse {
    const excluded = changes.find(({ key }) => key === 'rules.import')?.valueJson ?? '';
    const drops = changes.some(
      ({ key, valueJson }) => key === 'rules.absence' && valueJson === '"drop"',
    );
    return {
      losses:
        drops || excluded.includes('orders')
          ? [{ service: 'shop/orders 1.4.0', cluster: 'shanghai', count: 18 }]
          : [],
      problems: changes.flatMap((change) => problemsOf(change)),
      restartKeys: changes.map(({ key }) => key).filter((key) => !isLive(key)),
    };
  }

  apply(expectedVersion: string, changes: readonly Change[]): ApplyConfigResponse {
    this.#expect(expectedVersion);
    const { losses: _, ...verdict } = this.validate(changes);
    if (verdict.problems.length > 0) return { version: `v${this.#version}`, ...verdict };
    this.#before = new Map(this.#values);
    this.#version += 1;
    this.waiting = [...this.waiting, ...verdict.restartKeys];
    for (const { key, valueJson } of changes) {
      if (valueJson === undefined) this.#values.delete(key);
      else this.#values.set(key, JSON.parse(valueJson));
    }
    return { version: `v${this.#version}`, ...verdict };
  }

  rollBack(expectedVersion: string): ApplyConfigResponse {
    this.#expect(expectedVersion);
    if (this.#before !== undefined) this.#values = new Map(this.#before);
    this.#before = undefined;
    this.waiting = [];
    this.#version += 1;
    return { version: `v${this.#version}`, problems: [], restartKeys: [] };
  }

  #expect(version: string): void {
    if (version === `v${this.#version}`) return;
    const parameters = { found: `v${this.#version}`, expected: version };
    const code = 'config.changed-meanwhile';
    throw new RemoteError({ code, parameters, message: code });
  }
}

function problemsOf({ key, valueJson }: Change): readonly ConfigProblem[] {
  const known = findKey(key);
  if (known === undefined || valueJson === undefined) return [];
  const source = { kind: 'environment', name: file } as const;
  const raw = { value: JSON.parse(valueJson) as unknown, source, sourceOf: () => source };
  const say = createTranslator('en');
  const found = checkValue(key, known.schema, raw, known.secret);
  return found.map(({ code, parameters, expects }) => ({
    code,
    key,
    arguments: textArguments({
      ...Object.fromEntries(
        Object.entries(parameters).map(([name, value]) => [name, String(value)]),
      ),
      ...(expects === undefined ? {} : { expected: say(expects.key, expects.parameters) }),
    }),
    expects: expects && textOf(expects.key, expects.parameters as Record<string, string | number>),
  }));
}
