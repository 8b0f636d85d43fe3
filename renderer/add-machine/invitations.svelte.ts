// Follows the open invitations of a site while a component that shows them is visible.

import { onMount } from 'svelte';
import type { ListInvitationsResponse } from '../../proto/gen/syncer/control/v1/control.ts';
import type { Daemon } from '../../proto/actions/action.ts';
import { Resource } from '../lib/resource.svelte.ts';
import { repeatWhileVisible } from '../lib/visibility.ts';

/** The state does not have them, because they are spread over the replicas. */
const intervalMs = 3_000;

/** Call it while a component is created. */
export function followInvitations(daemon: () => Daemon): Resource<ListInvitationsResponse> {
  const list = new Resource(() => daemon().invitations({}));
  onMount(() => repeatWhileVisible(intervalMs, () => list.refresh()));
  return list;
}
