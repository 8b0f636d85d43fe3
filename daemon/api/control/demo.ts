// What differs at a sample site of `syncer demo`.

import type { DemoAction } from '../../../proto/control/demo.ts';
import { requests, type ControlMethod, type RequestOf } from '../../../proto/control/requests.ts';
import type { Demo } from '../../../proto/gen/syncer/control/v1/control.ts';

export interface DemoAccess {
  /** `undefined` until all sites have started. */
  view(): Demo | undefined;
  change(action: DemoAction): Promise<void>;
}

const allowedMethods: ReadonlySet<ControlMethod> = new Set([
  'applyRules',
  'rollBackConfig',
  'listTokens',
  // Only sample sites are in the pool.
  'allowManager',
  'revokeManager',
]);
const allowedKeys = /^(?:rules|guard|log\.level)(?:\.|$)/;

/** Most requests of an administrator could connect the sample instances to a real pool or a real registry. */
export function isAllowedInDemo(method: ControlMethod, request: unknown): boolean {
  if (method === 'applyConfig' || method === 'validateConfig') {
    return (request as RequestOf<typeof method>).changes.every(({ key }) => allowedKeys.test(key));
  }
  return requests[method].role !== 'administrator' || allowedMethods.has(method);
}
