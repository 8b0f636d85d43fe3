// Write events with only the fields that identify the copy.

import type { InstanceRef } from '../../registry/driver.ts';
import type { WriteEvent } from './write-event.ts';

type Ids = Pick<InstanceRef, 'serviceId' | 'instanceId'>;

export const put = (ref: Ids, hash = 0) => ({ type: 'put', ref, hash }) as WriteEvent;
export const restored = (ref: Ids) => ({ type: 'restored', ref }) as WriteEvent;
export const removed = (ref: Ids) => ({ type: 'removed', ref }) as WriteEvent;
