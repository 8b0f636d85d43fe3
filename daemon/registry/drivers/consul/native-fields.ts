// Consul's fields that the common model lacks. They become properties with the prefix `consul-`, so
// that a copy in another Consul has the same values.

import type { StringMap } from '../../../model/service.ts';
import { consulTagsKey, consulTagsOf } from '../../codec/other-tools.ts';
import { namedPortsKey, uncopiedProperty } from '../../codec/uncopied-fields.ts';
import { taggedProperties } from './tagged-addresses.ts';
import type { ConsulInstance } from './wire.ts';

type NativeFields = Pick<ConsulInstance, 'tags' | 'weights'>;

const weightsKey = 'consul-weights';
/** Consul's defaults. */
const defaultWeights = { passing: 1, warning: 1 } as const;

function furtherPorts({ ports = [], port }: ConsulInstance) {
  return ports.filter((each) => each.port !== port);
}

/** Returns the properties for the fields of a native instance. Defaults are left out. */
export function nativeProperties(native: ConsulInstance): StringMap {
  const { tags, weights, checks, ports = [] } = native;
  const further = furtherPorts(native);
  const { passing, warning } = weights;
  const isDefault = passing === defaultWeights.passing && warning === defaultWeights.warning;
  return {
    ...(tags.length === 0 ? {} : { [consulTagsKey]: JSON.stringify(tags) }),
    ...(isDefault ? {} : { [weightsKey]: `${passing}/${warning}` }),
    ...taggedProperties(native),
    ...(further.length > 0 && {
      [namedPortsKey]: further.map(({ name, port }) => `${name}:${port}`).join(','),
    }),
    ...uncopiedProperty({
      ...native.uncopied,
      Ports: ports.length > 0 && further.length === 0,
      'Checks.Status=warning': checks.some(({ status }) => status === 'warning'),
    }),
  };
}

/** Returns the fields for a copy from its properties. Missing or invalid ones get the defaults. */
export function nativeFieldsFrom(properties: StringMap): NativeFields {
  const weights = /^(\d{1,5})\/(\d{1,5})$/.exec(properties[weightsKey] ?? ofNacos(properties));
  const [passing, warning] = [Number(weights?.[1]), Number(weights?.[2])];
  return {
    tags: consulTagsOf(properties),
    // Consul requires a passing weight of at least 1, and accepts weights up to 65,535.
    weights:
      weights === null || passing < 1 || passing > 65_535 || warning > 65_535
        ? defaultWeights
        : { passing, warning },
  };
}

/** Converts the weight of a Nacos instance, which may be a fraction. */
function ofNacos({ 'nacos-weight': weight = '' }: StringMap): string {
  return `${Math.max(1, Math.round(Number(weight)))}/1`;
}
