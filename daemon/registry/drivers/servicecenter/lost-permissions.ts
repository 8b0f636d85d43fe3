// Finds services that are missing only because the syncer's account may no longer read them. A 2.x
// omits them from its list, as if they were deleted.

import { untilTrouble } from '../../each-limited.ts';
import { badAnswer, type RegistryError } from '../../result.ts';
import type { ServiceCenterApi } from './api.ts';
import type { TenantView } from './tenant-view.ts';

/** Parallel readings. */
const parallel = 6;

export interface LostRights {
  /** Call this with the ids of the services that the last run exported. */
  start(exported: ReadonlySet<string>): void;
  /**
   * Call this after all services were listed. Returns why one may be missing although it exists.
   */
  check(): Promise<RegistryError | undefined>;
}

export function createLostRights(
  views: readonly TenantView[],
  api: Pick<ServiceCenterApi, 'service'>,
): LostRights {
  /** The services that the last run exported, until they are listed or known to be deleted. */
  let open: ReadonlySet<string> = new Set();

  return {
    start: (exported) => void (open = exported),
    async check() {
      const left = new Set(
        [...open].filter((id) => !views.some(({ services }) => services.has(id))),
      );
      open = left;
      return untilTrouble([...left], parallel, async (serviceId) => {
        for (const { tenant } of views) {
          const read = await api.service(tenant, serviceId, true);
          if (!read.ok) return read.error;
          // The right has come back since the list was read.
          if (read.value !== undefined) return badAnswer(`a list without service ${serviceId}`);
        }
        left.delete(serviceId);
        return undefined;
      });
    },
  };
}
