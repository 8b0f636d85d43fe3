// Changes the configuration file. Comments stay, a change is checked as a whole before anything is written, and the
// version before it is kept beside the file, so that any process can go back to it.

import { SyncerError } from '../../../proto/errors.ts';
import { redacted } from '../../../proto/text/redact.ts';
import { isManager } from '../../model/person.ts';
import { readYaml } from '../layers.ts';
import type { LoadedConfig } from '../load.ts';
import { exportKey, isOfRules, pickValues } from '../rule-values.ts';
import { ruleSettingsOf, type ActiveRules, type RuleChange } from './active-rules.ts';
import { readAuthors, writeAuthors } from './authors.ts';
import { affectsReach, changedKeys, isLive, writtenChanges } from './diff.ts';
import { editedText } from './edit.ts';
import type { ConfigFile } from './file.ts';
import type { ConfigInForce } from './in-force.ts';
import type { ConfigAccessOptions } from './options.ts';
import {
  confirmsRules,
  managerProblems,
  planChange,
  type ChangeRequest,
  type PlannedChange,
} from './plan.ts';
import { shownValues } from './trial-report.ts';
import type {
  ConfigEdit,
  ConfigResult,
  ConfigValidation,
  Requester,
  RollBackTo,
  ValidateOptions,
} from './types.ts';
import { ruleChanges, settingChanges, snapshotOf } from './value-changes.ts';
import type { ConfigViewer } from './view.ts';

interface WriterParts {
  readonly file: ConfigFile;
  readonly rules: ActiveRules;
  readonly inForce: ConfigInForce;
  readonly viewer: ConfigViewer;
}

export class ConfigWriter {
  readonly #options: ConfigAccessOptions;
  readonly #parts: WriterParts;
  readonly #textAtStart: string | undefined;

  constructor(options: ConfigAccessOptions, parts: WriterParts) {
    this.#options = options;
    this.#parts = parts;
    // After a failed start, the file still has the change that made it fail.
    this.#textAtStart = options.trials?.failure ? parts.file.previous() : parts.file.read();
  }

  validate(edits: readonly ConfigEdit[], how: ValidateOptions = {}): ConfigValidation {
    const { rules } = this.#parts;
    const request = how.backTo
      ? this.#rollBackRequest(how.backTo, how.requester)
      : { ...how, edits };
    const { verdict, change } = planChange(this.#planInput(), request);
    if (change === undefined) return verdict;
    const changesRules = Object.keys(change.ruleChange.values).some((key) =>
      key.startsWith('rules.'),
    );
    const validation = {
      ...verdict,
      ...(changesRules && { rulesAfter: rules.configAfter(change.ruleChange) }),
    };
    if (how.withValues !== true) return validation;
    const after = { ...rules.values, ...change.ruleChange.values };
    const before = snapshotOf(change.loadBefore());
    const own = settingChanges(before, snapshotOf(change.after, before.salt));
    return { ...validation, values: [...ruleChanges({ before: rules.values, after }), ...own] };
  }

  async apply(expected: string, request: ChangeRequest): Promise<ConfigResult> {
    const { rules, viewer } = this.#parts;
    const editsRules = request.edits.some(({ key }) => isOfRules(`${key}.`));
    // Before anything is written, so that a change that cannot be shared leaves nothing behind.
    if (editsRules) await rules.refresh();
    const present = this.#planInput();
    const version = viewer.versionWith(present.text);
    // Only a daemon knows the rules of its site, and they are no obstacle to a change of other keys.
    const countsRules = this.#options.rules && (editsRules || confirmsRules(request));
    if (countsRules ? version !== expected : ofFile(version) !== ofFile(expected))
      throw new SyncerError('config.changed-meanwhile', { expected, found: version });
    const { verdict, change } = planChange(present, request);
    if (change === undefined) return { ...verdict, version };
    this.#write(change, request);
    await this.#bringIntoForce(change, request);
    return { ...verdict, version: viewer.versionWith(change.candidate) };
  }

  async rollBack(
    expected: string,
    requester?: Requester,
    to: RollBackTo = 'previous',
  ): Promise<ConfigResult> {
    return this.apply(expected, this.#rollBackRequest(to, requester));
  }

  #rollBackRequest(to: RollBackTo, requester: Requester | undefined): ChangeRequest {
    const { file } = this.#parts;
    const previous = to === 'running' ? this.#withRunningValues() : file.previous();
    if (previous === undefined)
      throw new SyncerError('config.changed-meanwhile', { expected: '', found: 'none' });
    const request = { previous, requester, edits: [] };
    // A text that a manager must not write is not loaded, and its plan will refuse it.
    if (managerProblems(this.#planInput(), previous, request).length > 0) return request;
    const edits = this.#editsTo(file.load(previous));
    // Rules that wait for a person go on waiting, unless they are what is rolled back.
    return { ...request, edits, isUnconfirmed: !edits.some(({ key }) => isOfRules(key)) };
  }

  /** Returns the text of the file without the changes that wait for a restart. */
  #withRunningValues(): string | undefined {
    const { file } = this.#parts;
    const [text, atStart] = [file.read(), this.#textAtStart];
    if (text === undefined || atStart === undefined) return undefined;
    const then = readYaml(atStart, file.path);
    const keys = writtenChanges(readYaml(text, file.path), then).filter((key) => !isLive(key));
    return editedText(
      text,
      keys.map((key) => ({ key, value: then.values.get(key)?.value })),
    );
  }

  #planInput() {
    const { file, rules } = this.#parts;
    return { file, text: file.read(), atStart: this.#options.loaded, rules };
  }

  /** The edits that lead to another version. Hidden values are left out. */
  #editsTo(after: LoadedConfig): readonly ConfigEdit[] {
    const { file } = this.#parts;
    const changed = new Set(changedKeys(file.load(file.read()), after));
    return after.entries.flatMap(({ key, value, source }) =>
      !changed.has(key) || value === redacted
        ? []
        : [{ key, value: source.kind === 'file' ? value : undefined }],
    );
  }

  #write(change: PlannedChange, { requester }: ChangeRequest): void {
    const { file } = this.#parts;
    const { trials, author } = this.#options;
    const { candidate, former, after, triedKeys: keys } = change;
    if (former === undefined) return;
    if (trials !== undefined && keys.length > 0) {
      const sites = keys.some(affectsReach) ? trials.runningSites() : [];
      const [by, values] = [requester?.by.name ?? '', shownValues(after, keys)];
      const isLocal = !isManager(requester?.by);
      trials.change.begin({ by, isLocal, keys: [...keys], values, sites, former, candidate });
    }
    const authors = author && {
      ...readAuthors(file.path),
      ...Object.fromEntries(changedKeys(file.load(former), after).map((key) => [key, author])),
    };
    try {
      file.write(candidate, former);
    } catch (error) {
      // `syncer config` has written the file in place of a daemon that may not, and only the way back is missing.
      if (change.isEdited) throw error;
    }
    if (authors !== undefined) writeAuthors(file.path, authors);
  }

  async #bringIntoForce(change: PlannedChange, request: ChangeRequest): Promise<void> {
    const { file, rules, inForce, viewer } = this.#parts;
    const { candidate, after, requestedKeys } = change;
    const { requester } = request;
    if (requester !== undefined) inForce.dismissTrial();
    inForce.accept(after);
    const settings = ruleSettingsOf(after, file.path, candidate);
    const isRelease = confirmsRules(request) && rules.status().withheld !== undefined;
    const changeOf = (): RuleChange => {
      const requested = rules.changeOf(settings, requestedKeys);
      const released = isRelease ? pickValues(rules.values, [exportKey]) : {};
      return { ...requested, values: { ...released, ...requested.values } };
    };
    const step = await inForce
      .acceptRules(changeOf, request.isUnconfirmed !== true)
      .catch((error: unknown) => {
        // Otherwise the request was about other keys, and the status reports the rules.
        if (requestedKeys.length > 0 || isRelease) throw error;
        return undefined;
      });
    inForce.record({
      source: requester === undefined ? 'syncer' : 'request',
      loaded: after,
      requester,
      version: change.isEdited ? viewer.versionWith(candidate) : undefined,
      rules: step,
    });
  }
}

function ofFile(version: string): string {
  return version.replace(/-.*/, '');
}
