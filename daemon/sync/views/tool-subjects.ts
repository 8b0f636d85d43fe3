// Shows a plan which copies of other sync tools would start or stop counting as native (`exportCopiesOf`). The driver
// decides that before the rules apply, so the subjects of the rules do not tell. Pure.

import type { RuleInventory, RuleSubject } from '../../model/rule-inventory.ts';
import type { Rules } from '../../model/rules.ts';
import { serviceKeyText, type Instance, type Service } from '../../model/service.ts';
import { toolOfNative } from '../../registry/codec/other-tools.ts';
import type { ToolCopy } from '../../registry/other-writers.ts';
import { finish, type Steps } from '../../support/steps.ts';
import { blankService } from '../rules/copy.ts';
import { choiceFor, compileRules } from '../rules/rules.ts';

/** The tools whose copies are exported, now and with other settings. */
export type ExportedTools = Readonly<Record<'before' | 'after', readonly string[]>>;

export function exportedTools(config: {
  readonly registry: { readonly options: Readonly<Record<string, unknown>> };
}): readonly string[] {
  return (config.registry.options.exportCopiesOf ?? []) as readonly string[];
}

/** Returns the subjects, with those instances apart that are native `only` before or after. */
export function* toolSubjects(
  subjects: readonly RuleSubject[],
  toolCopies: readonly ToolCopy[],
  { before, after }: ExportedTools,
): Steps<readonly RuleSubject[]> {
  const leaving = before.filter((tool) => !after.includes(tool));
  const leaves = ({ properties }: Instance): boolean =>
    leaving.includes(toolOfNative(properties) ?? '');
  const all: RuleSubject[] = [];
  for (const subject of subjects) {
    yield;
    const natives = subject.cluster === '' && leaving.length > 0 ? [...subject.instances()] : [];
    const gone = natives.filter(leaves);
    if (gone.length === 0) {
      all.push(subject);
      continue;
    }
    const staying = natives.filter((each) => !leaves(each));
    if (staying.length > 0) all.push({ ...subject, ...listing(staying) });
    all.push({ ...subject, ...listing(gone), only: 'before' });
  }
  const coming = toolCopies.filter(({ tool }) => after.includes(tool));
  const own = new Map(
    subjects.flatMap(({ cluster, service }) =>
      cluster === '' ? [[serviceKeyText(service), service] as const] : [],
    ),
  );
  for (const [keyText, copies] of Map.groupBy(coming, ({ key }) => serviceKeyText(key))) {
    const service = own.get(keyText) ?? { ...blankService, ...copies[0]?.key, serviceId: keyText };
    const instances = copies.map(({ instance }) => instance);
    all.push({ cluster: '', service, ...listing(instances), only: 'after' });
  }
  return all;
}

/** Returns the services with exported instances that `rules` would keep, but that would no longer count as native. */
export function noLongerNative(
  inventory: RuleInventory,
  rules: Rules,
  tools: ExportedTools,
): readonly { readonly service: Service; readonly count: number }[] {
  const both = [
    compileRules(inventory.rules),
    compileRules({ ...rules, moves: inventory.rules.moves }),
  ];
  return finish(toolSubjects(inventory.subjects, [], tools)).flatMap((subject) => {
    const { service, only } = subject;
    if (only !== 'before') return [];
    const count = [...subject.instances()].filter((instance) =>
      both.every((each) => choiceFor(each.exportVerdict(service), instance, service).included),
    ).length;
    return count === 0 ? [] : [{ service, count }];
  });
}

function listing(instances: readonly Instance[]): Pick<RuleSubject, 'size' | 'instances'> {
  return { size: instances.length, instances: () => instances };
}
