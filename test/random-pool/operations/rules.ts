// An operator changes the rules: by a command, on the page, and back.

import { isDeepStrictEqual } from 'node:util';
import { parse } from 'yaml';
import type { ApplyConfigResponse } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { Rule } from '../history.ts';
import { commonService, decide, type Decisions } from '../model/model.ts';
import {
  others,
  outcomeOf,
  values,
  when,
  type Operations,
  type Outcome,
  type Target,
} from './operation.ts';

export function exportRules(form: string, site: string): readonly Rule[] {
  const match = { service: commonService };
  if (form === 'none') return [];
  return [
    form === 'exclude' ? { match, action: form } : { match, action: 'include', [form]: [site] },
  ];
}

function importRules({ other, value }: Target): readonly Rule[] {
  const match = { service: commonService, cluster: other.name };
  return value === 'none' ? [] : [{ match, action: 'exclude' }];
}

export function changeRules(
  { site, machine }: Target,
  isCertain: boolean,
  change: (before: Decisions) => Partial<Decisions>,
): void {
  const before = site.decisions[0]!;
  const { exports, imports, allowed, requested } = before;
  const isChange = !isDeepStrictEqual(before, { ...before, ...change(before) });
  const canUndo = isCertain && isChange && site.decisions.length === 1;
  site.undo = canUndo
    ? { machine: machine.name, rules: { exports, imports, allowed, requested } }
    : undefined;
  decide(site, isCertain, change);
}

const applied = (answer: ApplyConfigResponse | undefined): Outcome =>
  answer?.problems.length === 0 ? 'done' : 'unknown';

export const rules: Operations = {
  'export-rule': {
    requests: ['applyConfig'],
    weight: 2,
    choices: (place) => [
      ...values(['exclude', 'none']),
      ...others(place, undefined, values(['to', 'except'])),
    ],
    run({ syncer, other, value }) {
      const list = JSON.stringify(exportRules(value, other.name));
      return outcomeOf(syncer.run(`config set --yes rules.export=${list}`));
    },
    apply: (target, isCertain) =>
      changeRules(target, isCertain, () => ({
        exports: exportRules(target.value, target.other.name),
        allowed: [],
      })),
  },
  'import-rule': {
    requests: ['applyRules'],
    choices: (place) => [...values(['none']), ...others(place)],
    async run(target) {
      const { syncer } = target;
      const shown = await syncer.read('getRules', {});
      if (shown === undefined) return 'refused';
      const draft = { rules: { ...parse(shown.rules)?.rules, import: importRules(target) } };
      const request = { expectedVersion: shown.version, rules: JSON.stringify(draft) };
      return applied(await syncer.request('applyRules', request));
    },
    apply: (target, isCertain) =>
      changeRules(target, isCertain, () => ({ imports: importRules(target), requested: [] })),
  },
  'config-back': {
    requests: ['rollBackConfig'],
    weight: 2,
    choices: ({ site, machine }) =>
      when(site.undo?.machine === machine.name && site.recent.trial !== true),
    async run({ syncer }) {
      const shown = await syncer.read('getConfig', {});
      if (shown === undefined) return 'refused';
      return applied(await syncer.request('rollBackConfig', { expectedVersion: shown.version }));
    },
    apply({ site }, isCertain) {
      decide(site, isCertain, () => site.undo?.rules ?? {});
      site.undo = undefined;
    },
  },
};
