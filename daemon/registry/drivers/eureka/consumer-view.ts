// What Spring Cloud and Ribbon get for a copy: one HTTP address under its virtual address, whatever the case.

import type { ConsumerView } from '../../../model/consumer-view.ts';
import type { Instance, Service } from '../../../model/service.ts';
import {
  isReadByConsumers,
  httpTargetAt,
  movedMetadata,
  viewOf,
} from '../../codec/consumer-view.ts';
import { dialOf } from '../../codec/endpoints.ts';
import { furtherNames } from '../../codec/virtual-addresses.ts';
import { isPlainKey, keptPrefix } from './metadata-keys.ts';
import { nativeFieldsFrom } from './native-fields.ts';

export function consumerView(copy: Instance, { name }: Service): ConsumerView {
  const moved = Object.keys(copy.properties).filter(
    (key) => !isPlainKey(key) && isReadByConsumers(key),
  );
  const otherNames = furtherNames(nativeFieldsFrom(copy.properties, name).vip);
  // Clients compare names in upper case, in which `ß` and `ss` are equal.
  const seen = {
    name: name.toUpperCase().toLowerCase(),
    target: httpTargetAt(dialOf(copy.endpoints)),
    ...(otherNames.length > 0 && { otherNames }),
  };
  return viewOf(copy, seen, movedMetadata(moved, `${keptPrefix}*`));
}
