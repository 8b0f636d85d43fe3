// Requests that read, try out and change the rules.

import { SyncerError, wrongArgument } from '../../../../proto/errors.ts';
import type {
  ConfigProblem,
  ControlServiceServer,
} from '../../../../proto/gen/syncer/control/v1/control.ts';
import type {
  ApplyRulesRequest,
  RulesState,
} from '../../../../proto/gen/syncer/control/v1/rules.ts';
import { fingerprint } from '../../../../proto/rules/pairing.ts';
import { readRules } from '../../../../proto/rules/rules-text.ts';
import { versionOf } from '../../../config/live/edit.ts';
import { lockedKeyError } from '../../../config/live/errors.ts';
import type {
  ConfigAccess,
  ConfigEdit,
  ConfigError,
  Requester,
} from '../../../config/live/types.ts';
import { because } from '../../../model/reason.ts';
import { pause } from '../../../support/steps.ts';
import { planCalls, type PlanBackend } from '../calls/plan.ts';
import { viewApplyResult, viewProblem } from '../config-view.ts';
import { createPlanner } from '../planner.ts';
import type { ControlBackend } from '../ports.ts';
import type { Serve } from '../serve.ts';

interface RulesChange extends ApplyRulesRequest {
  /** Other keys that change in the same step, and the version of the configuration that their values are based on. */
  readonly more?: readonly ConfigEdit[];
  readonly version?: string;
}

export function rulesHandlers(
  backend: PlanBackend & Pick<ControlBackend, 'poolAdmin' | 'clock' | 'poolView'>,
  serve: Serve,
) {
  const { config } = backend;
  const planner = createPlanner(backend);
  const apply = async (
    { expectedVersion, rules, more = [], version = config.view().version }: RulesChange,
    by: Requester['by'],
    problems: ConfigProblem[] = [],
  ) => {
    const present = rulesState(config);
    if (present.version !== expectedVersion) {
      throw new SyncerError('config.changed-meanwhile', {
        expected: expectedVersion,
        found: present.version,
      });
    }
    const refused = { version: present.version, restartKeys: [] };
    if (problems.length > 0) return { ...refused, problems };
    const keys = [...(await changedKeys(present.rules, rules)), ...more.map(({ key }) => key)];
    const locked = lockedAmong(config, keys);
    if (locked.length > 0) return { ...refused, problems: locked.map(viewProblem) };
    const requester = { by, reason: because('configured', { keys: keys.join(', ') || 'rules' }) };
    const edits = [{ key: 'rules', value: undefined, yaml: rules }, ...more];
    const outcome = await config.apply(version, edits, { requester });
    await pause();
    return { ...viewApplyResult(outcome), version: rulesState(config).version };
  };
  return {
    plan: serve.unary(({ rules }, signal, _by, inTurn) => planner.plan(rules, { signal, inTurn })),
    getRules: serve.unary(() => ({
      ...rulesState(config),
      shared: backend.replicas !== undefined,
    })),
    previewRules: serve.unary((request, signal, _by, inTurn) =>
      planner.preview(request, { signal, inTurn }),
    ),
    applyRules: serve.unary(async (request, signal, by, inTurn) =>
      apply(request, by, await planner.check(request.rules, { signal, inTurn })),
    ),
    planCalls: serve.unary((change, _signal, _by, inTurn) => planCalls(backend, change, inTurn)),
    changeCalls: serve.unary(async ({ change, expectedVersion }, _signal, by, inTurn) => {
      if (change === undefined) throw wrongArgument('change', '', 'an action and a site');
      const [present, { version }] = [rulesState(config), config.view()];
      const plan = await planCalls(backend, change, inTurn);
      if (plan.version !== expectedVersion) throw new SyncerError('request.calls-changed');
      if (!plan.changes) return { version: present.version, problems: [], restartKeys: [] };
      const value = plan.serve.length === 0 ? undefined : plan.serve;
      const more =
        plan.serveAdded.length + plan.serveRemoved.length === 0
          ? []
          : [{ key: 'calls.serve', value }];
      return apply({ expectedVersion: present.version, rules: plan.rules, more, version }, by);
    }),
  } satisfies Partial<ControlServiceServer>;
}

function rulesState(config: ConfigAccess): Omit<RulesState, 'shared'> {
  const rules = config.rulesText();
  const { file, values } = config.view();
  const lists = values.filter(({ key }) => key === 'rules.export' || key === 'rules.import');
  const source = lists.every(({ locked }) => locked) ? (lists[0]?.source ?? '') : '';
  return { version: versionOf(rules), rules, lockedBy: file === '' ? 'no-file' : source };
}

async function changedKeys(before: string, after: string): Promise<readonly string[]> {
  const valuesIn = async (text: string): Promise<Readonly<Record<string, unknown>>> => {
    const { defaults, ...lists } = readRules(text) ?? {};
    await pause();
    return { ...lists, ...defaults };
  };
  const [one, other] = [await valuesIn(before), await valuesIn(after)];
  return Object.keys({ ...one, ...other })
    .filter((name) => fingerprint(one[name]) !== fingerprint(other[name]))
    .map((name) => `rules.${name}`);
}

/** A variable overrides the file, so the change would have no effect. */
function lockedAmong(config: ConfigAccess, keys: readonly string[]): readonly ConfigError[] {
  const { file, values } = config.view();
  const locked = file === '' ? [] : values.filter((each) => each.locked && keys.includes(each.key));
  return locked.map(({ key, source }) => lockedKeyError(key, source));
}
