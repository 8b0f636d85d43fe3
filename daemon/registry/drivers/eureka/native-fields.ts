// Eureka's fields that the common model lacks. They become properties with the prefix `eureka-`, so
// that a copy in another Eureka has the same values.

import type { StringMap } from '../../../model/service.ts';
import { readInstanceStamp } from '../../../model/stamp.ts';
import { uncopiedProperty } from '../../codec/uncopied-fields.ts';
import { virtualAddressKey } from '../../codec/virtual-addresses.ts';
import { addressProperty } from './endpoints.ts';
import { parseServiceId } from './service-id.ts';
import type { EurekaInstance } from './wire.ts';

type NativeField =
  | 'vip'
  | 'secureVip'
  | 'homePageUrl'
  | 'statusPageUrl'
  | 'healthCheckUrl'
  | 'secureHealthCheckUrl'
  | 'countryId'
  | 'appGroup'
  | 'asg';

const nativeFields: readonly (readonly [property: string, field: NativeField])[] = [
  [virtualAddressKey, 'vip'],
  ['eureka-secure-vip', 'secureVip'],
  ['eureka-home-page', 'homePageUrl'],
  ['eureka-status-page', 'statusPageUrl'],
  ['eureka-health-check', 'healthCheckUrl'],
  ['eureka-secure-health-check', 'secureHealthCheckUrl'],
  ['eureka-country', 'countryId'],
  ['eureka-app-group', 'appGroup'],
  ['eureka-asg', 'asg'],
];

/** Returns the properties for the fields of a native instance. Defaults are left out. */
export function nativeProperties(instance: EurekaInstance, serviceName: string): StringMap {
  const defaults: Partial<Record<NativeField, string>> = {
    countryId: '1',
    vip: serviceName,
    secureVip: serviceName,
  };
  const entries = nativeFields.filter(
    ([, field]) => !['', defaults[field]].includes(instance[field]),
  );
  return {
    ...addressProperty(instance),
    ...uncopiedProperty({
      dataCenterInfo: Object.keys(instance.dataCenter.metadata).length > 0,
    }),
    ...Object.fromEntries(entries.map(([property, field]) => [property, instance[field]])),
  };
}

/**
 * Returns the fields for a copy from its properties. If the virtual addresses are missing, or a
 * rule has renamed the service, they are the name of the service.
 */
export function nativeFieldsFrom(
  properties: StringMap,
  serviceName: string,
): Pick<EurekaInstance, NativeField> {
  const fields = {} as Record<NativeField, string>;
  for (const [property, field] of nativeFields) fields[field] = properties[property] ?? '';
  const origin = parseServiceId(readInstanceStamp(properties)?.originService ?? '');
  const isRenamed = origin !== undefined && origin.key.name !== serviceName;
  return {
    ...fields,
    vip: isRenamed || fields.vip === '' ? serviceName : fields.vip,
    secureVip: isRenamed || fields.secureVip === '' ? serviceName : fields.secureVip,
  };
}
