// What the writer reports after the registry has accepted a write of a copy. The view already shows the write.

import type { Reason } from '../../model/reason.ts';
import type { Instance, Service } from '../../model/service.ts';
import type { InstanceRef } from '../../registry/driver.ts';
import type { LocalCopy } from '../local/local-view.ts';
import type { PeerInstance } from '../peers/peer-records.ts';
import type { DesiredInstance } from '../plan/desired.ts';
import type { RemovalCause } from '../plan/guard.ts';

export type WriteEvent =
  /** A copy was added or updated from the export of its origin. */
  | {
      readonly type: 'put';
      readonly ref: InstanceRef;
      readonly copy: Instance;
      /** `copyHash` of the copy. */
      readonly hash: number;
      readonly planned: DesiredInstance;
      /** The record that was written, which may be newer than the planned one. */
      readonly source: PeerInstance;
      readonly isNew: boolean;
      /** The copy as it was, if there was one. */
      readonly before?: Instance | undefined;
      /** This record was written before, by this process or by the previous leader. */
      readonly isRepeat: boolean;
    }
  /** A copy that the registry had lost, or that was parked, was registered again as it was. */
  | {
      readonly type: 'restored';
      readonly ref: InstanceRef;
      readonly copy: LocalCopy;
      readonly service: Service;
      readonly reason: Reason;
      readonly wasParked: boolean;
    }
  | {
      readonly type: 'removed';
      readonly ref: InstanceRef;
      readonly copy: LocalCopy;
      readonly service: Service;
      readonly cause: RemovalCause;
      /** A person had approved it. */
      readonly wasApproved?: boolean;
      /** Another copy of the same instance remains, so consumers notice nothing. */
      readonly wasDuplicate: boolean;
      /** Another instance serves its address, or the copy has moved to another service. */
      readonly wasReplaced?: boolean;
    };
