// What Spring Cloud and Ribbon get for a copy: one HTTP address under its virtual address, whatever the case.

import type { ConsumerView } from '../../../model/consumer-view.ts';
import type { Instance, Service } from '../../../model/service.ts';
import { affectsCalls, httpTargetAt, movedMetadata, viewOf } from '../../codec/consumer-view.ts';
import { dialOf } from '../../codec/endpoints.ts';
import { isPlainKey, keptPrefix } from './metadata-keys.ts';

export function consumerView(copy: Instance, { name }: Service): ConsumerView {
  const moved = Object.keys(copy.properties).filter((key) => !isPlainKey(key) && affectsCalls(key));
  // Clients compare names in upper case, in which `ß` and `ss` are equal.
  const seen = {
    name: name.toUpperCase().toLowerCase(),
    target: httpTargetAt(dialOf(copy.endpoints)),
  };
  return viewOf(copy, seen, movedMetadata(moved, `${keptPrefix}*`));
}
