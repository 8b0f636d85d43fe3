// Leaves an instance to whatever else has copied it here: another sync tool, or the registry's own replication. So
// consumers find it once, and our copy follows as soon as the other one is gone.

import { because, type Reason } from '../../model/reason.ts';
import { endpointPartsOf } from '../../registry/codec/endpoints.ts';
import type { ToolCopies, ToolCopy } from '../../registry/other-writers.ts';
import { mayHaveLostData } from '../local/condition.ts';
import { refOf, type LocalService, type LocalView } from '../local/local-view.ts';
import { originalOf } from '../peers/peer-records.ts';
import { endpointKeys } from '../rules/copy.ts';
import type { DesiredState } from './desired-state.ts';
import type { DesiredInstance, DesiredService, LeftOut } from './desired.ts';
import type { SyncState } from './state.ts';

/** An alias provides every address of its service. */
const anyAddress = '*';

/** Returns what should be in the service `keyText`, without what others provide. */
export function desiredBesideOthers(
  state: SyncState,
  keyText: string,
  desiredState: DesiredState,
  isPreview: boolean,
): DesiredService {
  const desired = desiredState.desired(keyText, viewFor(state, keyText, desiredState), isPreview);
  return withoutAbsentAliases(besideOthers(state, keyText, desired), state.view.byKey(keyText));
}

/** An instance that is left out counts once, under its own name. Its alias only matters while it has a copy to remove. */
function withoutAbsentAliases(
  desired: DesiredService,
  local: LocalService | undefined,
): DesiredService {
  const counts = ({ contribution, copyId }: LeftOut): boolean =>
    contribution.aliasOf === undefined || local?.copies.has(copyId) === true;
  if (desired.leftOut.every(counts)) return desired;
  return { instances: desired.instances, leftOut: desired.leftOut.filter(counts) };
}

function besideOthers(state: SyncState, keyText: string, desired: DesiredService): DesiredService {
  const { toolCopies, replication } = state.driver.builtIn ?? {};
  if (replication?.() !== undefined) return withReplicas(desired, state.view.byKey(keyText));
  if (toolCopies === undefined || toolCopies.isEmpty || toolCopies.overlap === 'yes')
    return desired;
  return withoutProvided(desired, toolCopies);
}

/** Whether the registry has this instance of a peer under its own ids, as its replication writes it. */
export function isReplicated(
  { contribution, source }: Pick<LeftOut, 'contribution' | 'source'>,
  local: LocalService | undefined,
): boolean {
  return (
    local?.service.serviceId === contribution.source.serviceId &&
    local.natives.has(source.instanceId)
  );
}

function withReplicas(desired: DesiredService, local: LocalService | undefined): DesiredService {
  const leftOut = desired.leftOut.map((each): LeftOut => {
    if (each.code !== 'conflict' || !isReplicated(each, local)) return each;
    const reason = because('endpoint-replicated', { endpoint: endpointKeys(each)[0] ?? '' });
    return { ...each, code: 'other-tool', reason };
  });
  return { instances: desired.instances, leftOut };
}

/**
 * After the replication was switched off, all its instances expire together, which looks like a loss of data. They must
 * not keep our copies out while their removal waits for proof.
 */
function viewFor(
  { view, driver, condition }: SyncState,
  keyText: string,
  desiredState: DesiredState,
): Pick<LocalView, 'byKey'> {
  const { replication, lastListedMs } = driver.builtIn ?? {};
  const isOff = replication !== undefined && replication() === undefined;
  const local = isOff && mayHaveLostData(condition) ? view.byKey(keyText) : undefined;
  if (local === undefined) return view;
  const natives = new Map(local.natives);
  for (const { source } of desiredState.contributions(keyText)) {
    if (source.serviceId !== local.service.serviceId) continue;
    for (const instanceId of source.instances.keys()) {
      const isMissing = lastListedMs?.({ ...refOf(local.service), instanceId }) !== undefined;
      if (isMissing) natives.delete(instanceId);
    }
  }
  return { byKey: () => ({ ...local, natives }) };
}

function withoutProvided(desired: DesiredService, toolCopies: ToolCopies): DesiredService {
  const byContribution = new Map<object, ReadonlyMap<string, ToolCopy>>();
  const leftOut = [...desired.leftOut];
  const instances = desired.instances.filter((wanted) => {
    const { contribution } = wanted;
    let provided = byContribution.get(contribution);
    if (provided === undefined) {
      const copies = toolCopies.at(toolCopies.placeOf(contribution.service)) ?? [];
      provided = byAddress(copies, toolCopies.overlap === 'never');
      byContribution.set(contribution, provided);
    }
    const reason = provided.size === 0 ? undefined : providedBy(wanted, provided);
    if (reason !== undefined) leftOut.push({ ...wanted, code: 'other-tool', reason });
    return reason === undefined;
  });
  return { instances, leftOut };
}

function providedBy(
  wanted: DesiredInstance,
  provided: ReadonlyMap<string, ToolCopy>,
): Reason | undefined {
  for (const endpoint of endpointKeys(wanted)) {
    const copy = provided.get(addressOf(endpoint)) ?? provided.get(anyAddress);
    if (copy === undefined) continue;
    // A tool that has stopped may have left its copy out of service.
    if (copy.instance.status !== 'UP' && originalOf(wanted.source).status === 'UP') continue;
    return because('endpoint-of-tool', { endpoint, tool: copy.tool });
  }
  return undefined;
}

function byAddress(copies: Iterable<ToolCopy>, areAliases: boolean): ReadonlyMap<string, ToolCopy> {
  const found = new Map<string, ToolCopy>();
  for (const copy of copies) {
    for (const address of areAliases ? [anyAddress] : copy.instance.endpoints.map(addressOf)) {
      if (found.get(address)?.instance.status !== 'UP') found.set(address, copy);
    }
  }
  return found;
}

/** Other tools copy host and port, but not the protocol. */
function addressOf(endpoint: string): string {
  const parts = endpointPartsOf(endpoint);
  return parts === undefined ? endpoint : `${parts.host.toLowerCase()} ${parts.port}`;
}
