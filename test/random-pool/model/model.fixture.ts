// Builds states of the model for tests.

import type { SiteLayout } from '../history.ts';
import { createModel, type Instance, type Model } from './model.ts';

/** Returns a closed pool of oslo, lima and rome. */
export function threeSites(lima: Partial<SiteLayout> = {}): Model {
  return createModel({
    isClosed: true,
    sites: [{ id: 'oslo' }, { id: 'lima', ...lima }, { id: 'rome' }],
  });
}

/** Returns the newest instance of `pay` at oslo. */
export function payOfOslo({ instances }: Model): Instance {
  return instances.findLast(({ site, service }) => site === 'oslo' && service === 'pay')!;
}
