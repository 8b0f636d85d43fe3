// Tells our objects from those that an application has applied over them. The label alone cannot: `kubectl apply`,
// server-side apply and patches all merge into an existing object, and keep its labels.

import { manager, owner, prefix, type History, type ServiceObject, type Writer } from './wire.ts';

/** Only in the last applied configuration that we write, never on an object. So no copied manifest has it. */
export const ownConfigurationMark = `${prefix}placeholder`;
/** The field manager of `kubectl apply --server-side`. */
export const kubectlManager = 'kubectl';
/** Whoever sets one of these decides where calls go. Other fields are tuning, which we keep. */
const routingFields = new Set(['ports', 'selector', 'type', 'externalName', 'subsets']);

/** Each copy and each status asks about the same objects. */
const verdicts = new WeakMap<ServiceObject, boolean>();

/** Returns whether only the syncer needs a Service. In doubt it is an application's. */
export function isOurs(service: ServiceObject): boolean {
  let verdict = verdicts.get(service);
  if (verdict === undefined) verdicts.set(service, (verdict = isOnlyOurs(service)));
  return verdict;
}

function isOnlyOurs({ metadata, spec }: ServiceObject): boolean {
  return (
    metadata.labels[manager] === owner &&
    spec.type === 'ClusterIP' &&
    Object.keys(spec.selector).length === 0 &&
    !isAppliedOver(metadata.history)
  );
}

/** Returns whether somebody else has defined an object that has our label. */
export function isAppliedOver(history: History | undefined): boolean {
  if (history === undefined) return false;
  if (history.lastApplied !== undefined && !hasOwnConfiguration(history)) return true;
  return history.writers.some(
    (writer) =>
      !isOwnWriter(writer, history) &&
      writer.fields.some((field) => writer.isApply || routingFields.has(field)),
  );
}

export function hasOwnConfiguration({ lastApplied }: History): boolean {
  return lastApplied?.includes(`"${ownConfigurationMark}"`) === true;
}

/** We hand our fields to kubectl's manager in advance. A real `kubectl apply` replaces our configuration. */
export function isOwnWriter({ name, isApply }: Writer, history: History): boolean {
  return name === owner || (name === kubectlManager && isApply && hasOwnConfiguration(history));
}
