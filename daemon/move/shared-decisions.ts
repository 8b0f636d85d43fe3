// Keeps the rules and pauses of the two daemons of a move equal, over the IPC channel between their processes. The second
// one asks for them at each start, before it connects to any site.

import type { ChildProcess } from 'node:child_process';
import { isDeepStrictEqual } from 'node:util';
import { applyEdits } from '../config/live/edit.ts';
import type { RuleValues } from '../config/rule-values.ts';
import type { Coordinator } from '../ha/coordinator.ts';
import { overrideKeys } from '../store/overrides.ts';
import type { Timer } from '../support/clock.ts';
import type { StartContext } from '../app/start-context.ts';
import { isSecondDirectory, readMoveRecord, updateMoveRecord } from './record.ts';
import { predecessorsOfNewSite } from './second-settings.ts';
import { carriedEdits, withoutOwnNames, type RulesChange } from './shared-rules.ts';

interface Override {
  readonly type: 'override';
  readonly key: string;
  readonly value?: string | undefined;
}

interface Decisions {
  readonly type: 'decisions';
  readonly rules: RuleValues;
  readonly predecessors: readonly string[];
  /** Only in the answer to `hello`. */
  readonly overrides?: Readonly<Record<string, string>>;
}

type FromFirst = Override | Decisions;
type FromSecond =
  | Override
  | { readonly type: 'hello' }
  | ({ readonly type: 'rules' } & RulesChange);

const retryMs = 5_000;

/** The part of the first daemon. It ends with the process of the second. */
export function shareWithSecond(
  context: StartContext,
  { store, localOverrides }: Coordinator,
  child: ChildProcess,
): void {
  const { rules, configAccess } = context;
  if (rules === undefined || localOverrides === undefined) return;
  const inOrder = sequence(context);
  // A daemon that has ended asks again at its next start.
  const send = (message: FromFirst): void => void child.send(message, () => undefined);
  const decisions = (): Decisions => ({
    type: 'decisions',
    rules: rules.values,
    predecessors: predecessorsOfNewSite(context.config),
  });
  const stops = [
    rules.onChange(() => inOrder(() => send(decisions()))),
    localOverrides.onWrite((key, value) => {
      if (isShared(key)) inOrder(() => send({ type: 'override', key, value }));
    }),
  ];
  child.once('close', () => {
    for (const stop of stops) stop();
  });
  child.on('message', (message: FromSecond) =>
    inOrder(async () => {
      if (message.type === 'override') localOverrides.adopt(message.key, message.value);
      else if (message.type === 'rules')
        await applyEdits(configAccess, carriedEdits(message, rules.values));
      else send({ ...decisions(), overrides: await sharedIn(store) });
    }),
  );
}

/** The part of the second daemon. Resolves once it has the decisions of the first, and at once in any other daemon. */
export async function shareWithFirst(
  context: StartContext,
  { store, localOverrides }: Coordinator,
): Promise<void> {
  const { rules, configAccess, clock, config } = context;
  if (
    !process.connected ||
    !isSecondDirectory(config.dataDir) ||
    rules === undefined ||
    localOverrides === undefined
  )
    return;
  const inOrder = sequence(context);
  const send = (message: FromSecond): void => void process.send?.(message, () => undefined);
  const started = Promise.withResolvers<undefined>();
  /** The rules of the first daemon as they were last applied. Missing if an earlier version has started the move. */
  let shared = readMoveRecord(config.dataDir).sharedRules;
  /** Our rules, as far as the first daemon knows of their changes. */
  let reported = rules.values;
  let retry: Timer | undefined;

  const reportRules = (): void => {
    const [before, after] = [
      withoutOwnNames(reported, shared ?? {}),
      withoutOwnNames(rules.values, shared ?? {}),
    ];
    reported = rules.values;
    if (!isDeepStrictEqual(before, after)) send({ type: 'rules', before, after });
  };

  const takeRules = async (decisions: Decisions): Promise<void> => {
    const { rules: after, predecessors } = decisions;
    retry?.cancel();
    retry = clock.after(retryMs, () => inOrder(() => takeRules(decisions)));
    const isKnown = isDeepStrictEqual(rules.config.move.succeeds, predecessors);
    await applyEdits(configAccess, [
      ...carriedEdits({ before: shared ?? after, after }, rules.values),
      ...(isKnown ? [] : [{ key: 'move.succeeds', value: predecessors }]),
    ]);
    reported = rules.values;
    if (!isDeepStrictEqual(shared, after)) updateMoveRecord(config.dataDir, { sharedRules: after });
    shared = after;
    retry.cancel();
  };

  const takeOverrides = async (theirs: Readonly<Record<string, string>>): Promise<void> => {
    const ours = await sharedIn(store);
    for (const key of Object.keys({ ...ours, ...theirs })) {
      if (shared === undefined && !(key in theirs))
        send({ type: 'override', key, value: ours[key] });
      else if (ours[key] !== theirs[key]) localOverrides.adopt(key, theirs[key]);
    }
  };

  const receive = (message: FromFirst): void =>
    inOrder(async () => {
      if (message.type === 'override') localOverrides.adopt(message.key, message.value);
      else if (message.overrides === undefined) await takeRules(message);
      // Without the rules, this daemon must not start.
      else
        await takeOverrides(message.overrides)
          .then(() => takeRules(message))
          .then(() => started.resolve(undefined), started.reject);
    });

  process.on('message', receive);
  context.onStop('first daemon', () => {
    process.off('message', receive);
    retry?.cancel();
  });
  rules.onChange(() => inOrder(reportRules));
  localOverrides.onWrite((key, value) => {
    if (isShared(key)) send({ type: 'override', key, value });
  });
  send({ type: 'hello' });
  await started.promise;
}

function isShared(key: string): boolean {
  const { paused, pausedAll, migrated, quarantined, formerNames, successor, siteKey, admitted } =
    overrideKeys;
  if (key === overrideKeys.unconfirmed) return true;
  return [paused, pausedAll, migrated, quarantined, formerNames, successor, siteKey, admitted].some(
    (prefix) => key.startsWith(prefix),
  );
}

async function sharedIn(store: Coordinator['store']): Promise<Readonly<Record<string, string>>> {
  return Object.fromEntries([...(await store.loadState())].filter(([key]) => isShared(key)));
}

/** Returns a function that runs each step after those before it. */
function sequence({ loggerOf }: StartContext): (step: () => void | Promise<void>) => void {
  let last = Promise.resolve();
  return (step) => {
    last = last
      .then(step)
      .catch((error: unknown) =>
        loggerOf('move').error({ err: error }, 'a decision of the other daemon was not applied'),
      );
  };
}
