// A directory whose sources a test plays.

import { Emitter } from '../../../proto/system/emitter.ts';
import { systemClock } from '../../support/clock.ts';
import { silentLogger } from '../../support/logger.ts';
import type { PoolEvent, PoolMember } from '../gossip/pool.ts';
import type { ClosedPool } from '../trust/closed-pool.ts';
import { Directory, type DirectoryOptions } from './directory.ts';
import type { ImportPath, RoutingStatus } from './types.ts';

export interface Sources extends Partial<DirectoryOptions> {
  readonly members?: () => readonly PoolMember[];
  /** The sites of a closed pool. */
  readonly admitted?: readonly string[] | undefined;
  readonly links?: RoutingStatus | undefined;
  readonly imports?: readonly (ImportPath & { readonly cluster: string })[] | undefined;
}

export function directoryWith({
  members = () => [],
  admitted,
  links,
  imports = [],
  ...options
}: Sources) {
  const { site = 'beijing' } = options;
  const [events, changes] = [new Emitter<[PoolEvent]>(), new Emitter<[unknown]>()];
  const has = (name: string) => admitted?.includes(name);
  const roster = {
    isClosed: true,
    siteNames: admitted,
    rootIds: [],
    expelled: new Map(),
    has,
    identities: new Map(),
    successions: () => new Map(),
  };
  const closedPool = admitted && ({ site, roster, onChange: changes.on } as unknown as ClosedPool);
  const directory = new Directory({
    site,
    node: 'bj-1',
    closedPool,
    clock: systemClock,
    logger: silentLogger,
    ...options,
  });
  directory.follow({ members, onEvent: events.on });
  if (links !== undefined) directory.reportLinks(links);
  for (const one of imports) directory.reportImport(one.cluster, one);
  const admit = (name: string) => changes.emit({ added: [{ kind: 'admit', site: name }] });
  return { directory, tell: events.emit, admit };
}
