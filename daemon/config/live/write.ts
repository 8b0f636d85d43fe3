// Changes the configuration file. Comments stay, a change is checked as a whole before anything is written, and the
// version before it is kept beside the file, so that any process can go back to it.

import { SyncerError } from '../../../proto/errors.ts';
import { redacted } from '../../../proto/text/redact.ts';
import { isManager } from '../../model/person.ts';
import type { LoadedConfig } from '../load.ts';
import { exportKey, isOfRules, pickValues } from '../rule-values.ts';
import { ruleSettingsOf, type ActiveRules, type RuleChange } from './active-rules.ts';
import { readAuthors, writeAuthors } from './authors.ts';
import { affectsReach, changedKeys } from './diff.ts';
import type { ConfigFile } from './file.ts';
import type { ConfigInForce } from './in-force.ts';
import type { ConfigAccessOptions } from './options.ts';
import { managerProblems, planChange, type ChangeRequest, type PlannedChange } from './plan.ts';
import { shownValues } from './trial-report.ts';
import type { ConfigEdit, ConfigResult, ConfigValidation, Requester } from './types.ts';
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

  constructor(options: ConfigAccessOptions, parts: WriterParts) {
    this.#options = options;
    this.#parts = parts;
  }

  validate(
    request: ChangeRequest & { readonly withValues?: boolean | undefined },
  ): ConfigValidation {
    const { file, rules } = this.#parts;
    const { verdict, change } = planChange(this.#planInput(), request);
    if (request.withValues !== true || change === undefined) return verdict;
    const after = { ...rules.values, ...change.ruleChange.values };
    const before = snapshotOf(file.load(file.read()));
    const own = settingChanges(before, snapshotOf(change.after, before.salt));
    return { ...verdict, values: [...ruleChanges({ before: rules.values, after }), ...own] };
  }

  async apply(expected: string, request: ChangeRequest): Promise<ConfigResult> {
    const { rules, viewer } = this.#parts;
    const remoteValidation = await this.#options.validateRemotely?.(request.edits);
    // Before anything is written, so that a change that cannot be shared leaves nothing behind.
    if (request.edits.some(({ key }) => isOfRules(`${key}.`))) await rules.refresh();
    const present = this.#planInput();
    const version = viewer.versionWith(present.text);
    // Another process does not know the rules of the site.
    if (version !== (this.#options.rules === undefined ? expected.split('-')[0] : expected))
      throw new SyncerError('config.changed-meanwhile', { expected, found: version });
    const { verdict, change } = planChange(present, { ...request, remoteValidation });
    if (change === undefined) return { ...verdict, version };
    this.#write(change, request);
    await this.#bringIntoForce(change, request);
    return { ...verdict, version: viewer.versionWith(change.candidate) };
  }

  async rollBack(expected: string, requester?: Requester): Promise<ConfigResult> {
    const { file, viewer } = this.#parts;
    const previous = file.previous();
    if (previous === undefined)
      throw new SyncerError('config.changed-meanwhile', { expected, found: 'none' });
    const request = { previous, requester, edits: [] };
    const problems = managerProblems(this.#planInput(), previous, request);
    if (problems.length > 0)
      return { problems, restartKeys: [], version: viewer.versionWith(file.read()) };
    return this.apply(expected, { ...request, edits: this.#editsTo(file.load(previous)) });
  }

  #planInput() {
    const { file, rules } = this.#parts;
    const { loaded: atStart, losses } = this.#options;
    return { file, text: file.read(), atStart, rules, losses };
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
    file.write(candidate, former);
    if (authors !== undefined) writeAuthors(file.path, authors);
  }

  async #bringIntoForce(change: PlannedChange, request: ChangeRequest): Promise<void> {
    const { file, rules, inForce, viewer } = this.#parts;
    const { candidate, after, requestedKeys } = change;
    const { requester } = request;
    if (requester !== undefined) inForce.dismissTrial();
    inForce.accept(after);
    const settings = ruleSettingsOf(after, file.path, candidate);
    const isRelease = request.edits.length === 0 && rules.status().withheld !== undefined;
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
