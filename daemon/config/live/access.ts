// The configuration, as the control API and `syncer config` read and change it: view.ts shows it, write.ts changes the
// file, and in-force.ts applies what the file says.

import { ActiveRules, ruleSettingsOf } from './active-rules.ts';
import { configErrorOf } from './errors.ts';
import { ConfigFile } from './file.ts';
import { ConfigInForce } from './in-force.ts';
import type { ConfigAccessOptions } from './options.ts';
import { affectsStart, startProblems } from './start-check.ts';
import type { ConfigAccess } from './types.ts';
import { ConfigViewer } from './view.ts';
import type { FollowedFile } from './watcher.ts';
import { ConfigWriter } from './write.ts';

/** The configuration of a daemon. Others may change its file, too. */
export interface FollowedConfig extends ConfigAccess, FollowedFile {}

/** Returns access to the configuration of a daemon, whether it is running or not. */
export function createConfigAccess(options: ConfigAccessOptions): FollowedConfig {
  const file = new ConfigFile(options.input, options.load);
  const rules =
    options.rules ??
    new ActiveRules({ node: '', settings: ruleSettingsOf(options.loaded, file.path, '') });
  const inForce = new ConfigInForce(options, file, rules);
  const viewer = new ConfigViewer(file, rules, inForce);
  const writer = new ConfigWriter(options, { file, rules, inForce, viewer });
  const withEdits: ConfigAccess['withEdits'] = (edits) => {
    const text = file.read();
    return file.load(text === undefined ? undefined : file.edited(text, edits)).config;
  };
  const tryStart: ConfigAccess['tryStart'] = async (edits, how) => {
    // The syncer's own changes, such as the switch to cluster mode, have their own checks.
    const isOfPerson = (how?.requester ?? options.author) !== undefined;
    if (!isOfPerson || !edits.some(affectsStart)) return [];
    if (access.validate(edits, how).problems.length > 0) return [];
    return (await startProblems(options, withEdits(edits))).map(configErrorOf);
  };
  const access: FollowedConfig = {
    file: file.path,
    hasPendingRules: () => rules.isUnjudged,
    status: () => inForce.status(),
    dismissTrial: () => inForce.dismissTrial(),
    observe: (observer) => inForce.observe(observer),
    canReload: () => inForce.canReload(),
    reload: () => inForce.reload(),
    view: () => viewer.view(),
    rulesText: () => viewer.rulesText(),
    withEdits,
    tryStart,
    prepare: (edits) => file.prepare(edits),
    validate: (edits, how) => writer.validate(edits, how),
    async apply(version, edits, how) {
      await file.prepare(edits);
      const problems = await tryStart(edits, how);
      if (problems.length > 0) return { problems, restartKeys: [], version };
      return writer.apply(version, { ...how, edits });
    },
    rollBack: (expected, requester, to) => writer.rollBack(expected, requester, to),
  };
  return access;
}
