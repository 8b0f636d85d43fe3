// java-chassis 3 registers the version of its service under a key of its own.

import { chassisVersionKey } from '../../../model/frameworks.ts';
import { hasStamp } from './metadata-keys.ts';
import type { NacosInstance } from './wire.ts';

/** Returns an application's instance with that version where other frameworks have theirs. */
export function withChassisVersion(instance: NacosInstance): NacosInstance {
  const { metadata } = instance;
  const version = metadata[chassisVersionKey];
  if (version === undefined || hasStamp(metadata)) return instance;
  return { ...instance, metadata: { version, ...metadata } };
}
