// The parts of a running daemon that the control API and moves work with.

import type { ReplicaGuide } from '../ha/guide/guide.ts';
import type { ClusterOperations } from '../ha/operations.ts';
import type { AdminParts, MeshParts } from './start-mesh.ts';
import type { Stores } from './start-site.ts';

export interface ControlParts extends MeshParts, AdminParts, Stores {
  readonly replicas: ClusterOperations | undefined;
  readonly guide: ReplicaGuide;
}
