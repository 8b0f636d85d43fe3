// The places of the old registry whose loss the operator accepts. They are in the address, so a reload keeps them.

import { router } from '../lib/router.svelte.ts';

/** Each is `OBSTACLE:NAME`, because a bare name would also leave out the service of that name. */
export function acceptedPlaces(): string[] {
  return router
    .get('except')
    .split('\n')
    .filter((place) => place !== '');
}

export function setAccepted(place: string, isAccepted: boolean): void {
  const others = acceptedPlaces().filter((each) => each !== place);
  router.refine({ except: (isAccepted ? [...others, place] : others).join('\n') });
}
